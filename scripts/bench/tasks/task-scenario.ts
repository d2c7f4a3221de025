export const own = 'Skein';
/** Column name for Skein running the whole job on one machine. */
export const singleMachineName = 'one machine';
export const rivalNames = [singleMachineName, 'ssh', 'GNU Parallel', 'xargs', 'Dask'] as const;
export type RivalName = (typeof rivalNames)[number];

/**
 * One scenario, as a shell command per system. Each command starts in a fresh folder, which holds the input files for
 * `small-files`.
 */
export interface TaskScenario {
  readonly label: string;
  /** Whether this is a short CLI command, which is measured more often. */
  readonly isCommand: boolean;
  /** $1 is the `skein` executable. The environment points it at the first machine's home. */
  readonly skein: string;
  /** Runs in a one-machine swarm, so that Skein has the computer to itself as the competitors do. */
  readonly isSingle?: true;
  /** The same job restricted to one machine. */
  readonly singleMachineName?: string;
  /** The competitors' commands. $1 is the ssh configuration, $2 an empty folder on the other machine. */
  readonly rivals: Partial<Record<RivalName, string>>;
  /** Fills a folder that all rounds then share. A command that times itself writes to the file `seconds` there. */
  readonly prepare?: string;
  /** Run after each command, to verify its result and to get ready for the next. */
  readonly check?: string;
  /** What is measured instead of the time: the processor seconds of the whole computer, or the megabytes of the second machine. */
  readonly measure?: 'processor' | 'memory';
  /** Whether an uncounted round comes first. */
  readonly warmsUp?: boolean;
  readonly aim: { readonly most: number; readonly than?: RivalName };
}
