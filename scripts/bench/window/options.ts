/** Rows of the UI benchmark: the job list, one job with many tasks, and a task's live output. */
export const windowRowNames = ['jobs', 'job', 'output'] as const;
export type WindowRow = (typeof windowRowNames)[number];

export interface WindowOptions {
  readonly rows: readonly WindowRow[];
  /** Number of jobs in the list; `tasks` is the size of the one large job. */
  readonly jobs: number;
  readonly tasks: number;
  readonly linesPerSecond: number;
  /** How long frame times are recorded for each row. */
  readonly seconds: number;
  /** Folder for CPU profiles of the page and the node process, or null for no profiling. */
  readonly profiles: string | null;
}
