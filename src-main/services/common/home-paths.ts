/** The folders in a node's state directory. */
export interface SwarmHome {
  readonly root: string;
  /** The path of a folder, which differs from its usual name if the user has taken that. */
  readonly folder: (name: string) => string;
  readonly journal: string;
  readonly content: string;
  readonly attempts: string;
  readonly tails: string;
  readonly submissions: string;
  /** Transfers between users: their records, and browser uploads that have not been stored yet. */
  readonly sending: string;
  /** The mail journal: messages until they are read or delivered. */
  readonly mail: string;
  /** The second job log of Skein 0.2, with its balanced jobs. */
  readonly balancedJobLog: string;
  /** Job logs, in one folder per owner. */
  readonly jobLogs: string;
  /** Schedules, watched folders and workflows. */
  readonly plans: string;
  /** End-of-job commands and webhooks that are still due. */
  readonly hooks: string;
  /** Scratch space for cutting and joining files. */
  readonly pieces: string;
  /** Copies of projects, with their builds and set-ups. */
  readonly workspaces: string;
}
