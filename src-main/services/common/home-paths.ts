/** The folders in a node's state directory. */
export interface SwarmHome {
  readonly root: string;
  readonly journal: string;
  readonly content: string;
  readonly attempts: string;
  readonly tails: string;
  readonly submissions: string;
  /** Names of contents that this machine keeps for messages of queues. */
  readonly copies: string;
  /** What people send each other: its record, and files from pages that are still to be read. */
  readonly sending: string;
  /** What programs send each other, until it is read or the other machine has it. */
  readonly mail: string;
  /** Balanced jobs from before feature level 33. */
  readonly legacyJobLog: string;
  /** A folder for each owner. */
  readonly jobLogs: string;
  /** Results of jobs whose submitters are away. */
  readonly keptResults: string;
  /** Jobs that it submits when their time comes. They may name machines of this swarm, and no other should get their files. */
  readonly plans: string;
}
