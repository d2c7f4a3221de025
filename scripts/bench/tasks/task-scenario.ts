import type { SkeinClient } from '../../../shared/contract/client.ts';

export const own = 'Skein';
/** Column name for Skein running the whole job on one machine. */
export const singleMachineName = 'one machine';
/** Column name for the Skein of another clone. */
export const checkoutName = 'checkout';
export const rivalNames = [singleMachineName, checkoutName, 'ssh', 'GNU Parallel', 'xargs', 'Dask'] as const;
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
  /** Submits the jobs that all rounds then find. The row gets a swarm of its own. */
  readonly addJobs?: (api: SkeinClient, cwd: string) => Promise<void>;
  /** What is measured instead of the time; see `measure-turn.ts`. */
  readonly measure?: 'processor' | 'node' | 'memory' | 'arrived';
  /** How many uncounted rounds come first. */
  readonly warmUps?: number;
  readonly aim: ({ readonly most: number } | { readonly least: number }) & { readonly than?: RivalName };
}
