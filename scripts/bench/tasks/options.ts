/** Rows of the task benchmark: CLI commands from start to exit, and jobs of many short tasks. */
export const taskRowNames = [
  'version',
  'status',
  'run',
  'balanced',
  'by-itself',
  'one-machine',
  'three-machines',
  'environment',
  'small-files',
  'in-order',
  'in-order-by-itself',
  'arrived',
  'ps-ended',
  'ps-waiting',
] as const;
export const splitRowNames = ['film', 'pipe'] as const;
const projectRowNames = ['edit-medium', 'edit-large', 'first-medium', 'first-large', 'items', 'items-memory'] as const;
export type ProjectRow = (typeof projectRowNames)[number];
export const hereRowNames = [...projectRowNames, 'full-folder', 'large-folder', 'echo', 'python'] as const;
export type TaskRow = (typeof taskRowNames | typeof splitRowNames | typeof hereRowNames)[number];

export interface TasksOptions {
  readonly rows: readonly TaskRow[];
  readonly rivals: boolean;
  /** Rounds per job. CLI commands are short and get more. */
  readonly rounds: number;
  /** How long one job may take. */
  readonly limitMs: number;
  /** CPU limit of each machine in percent of a core, or null for no limit. */
  readonly sharePercent: number | null;
  /** Folder for CPU profiles of the node processes, or null for no profiling. */
  readonly profiles: string | null;
  /** Another clone, already built, whose Skein takes turns with this one. */
  readonly checkout: string | undefined;
}
