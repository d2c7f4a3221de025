/** Rows of the comparison: whole commands, and jobs of many short tasks. */
export const taskRowNames = [
  'version',
  'status',
  'run',
  'balanced',
  'by-itself',
  'one-machine',
  'three-machines',
  'small-files',
] as const;
export type TaskRow = (typeof taskRowNames)[number];

export interface TasksOptions {
  readonly rows: readonly TaskRow[];
  readonly rivals: boolean;
  /** Turns of each job; commands have more, as they are short. */
  readonly rounds: number;
  /** How long one job may take. */
  readonly limitMs: number;
  /** Of a core, for each machine; null for whatever it can get. */
  readonly sharePercent: number | null;
}
