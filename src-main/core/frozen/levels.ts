/**
 * This folder has the rules by which the log entries of earlier releases are applied. A journal may hold its swarm's whole history,
 * and every replica must compute the same digests from it, so these rules never change. Nothing writes such entries any more.
 */

/** The levels at which the meaning of an entry changed. */
export const levelOf = {
  /** The first level of the job logs that Skein 0.2 to 0.8 have created. */
  jobLogs: 19,
  deepPrefetch: 32,
  roles: 32,
  /** Attempts outlive sessions. */
  resilientJobs: 34,
  lockQueues: 36,
  acceptedResults: 40,
  jobControl: 40,
} as const;

/** Whether entries state the role of their requester. Earlier releases cannot read such an entry. */
export const logsRoles = (level: number): boolean => level >= levelOf.roles;

/** Whether the log refuses a member's request to control another member's job. */
export const guardsJobs = (level: number): boolean => level >= levelOf.jobControl;
