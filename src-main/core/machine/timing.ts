/** Timers of a node, in milliseconds, for a LAN. Tests and the command line may shorten them. */
export interface NodeTiming {
  /** Interval between a coordinator's heartbeats. */
  readonly heartbeatMs: number;
  /** How long a coordinator may be silent before it is suspected to have failed. */
  readonly suspectMs: number;
  /** How long a candidate waits for answers in each step of the election. */
  readonly answerMs: number;
  /** How long phase 1 may take before the candidate starts over. */
  readonly tryMs: number;
  /** A coordinator that no quorum has answered for this long steps down. */
  readonly quorumMs: number;
  /**
   * Longest delay before nodes with no pending request are told that entries are chosen, unless the next entries tell
   * them sooner.
   */
  readonly commitNoticeMs: number;
  /** Like `commitNoticeMs`, for the learners of a large swarm. */
  readonly learnerBatchMs: number;
  /** Number of connected machines from which learners receive entries that do not concern them in batches. */
  readonly largeSwarmFrom: number;
  /** The retry interval for unanswered requests. */
  readonly retryMs: number;
  /** The interval between reviews of the voters, their ranks and the feature level. */
  readonly placementMs: number;
  /** Interval between checks for expired sessions. */
  readonly sessionsMs: number;
  /** A learner that has answered for this long without a gap may fill a vacant voter seat. */
  readonly voterSettleMs: number;
  /** A voter that is silent for this long is replaced if one more silent voter would lose the quorum. */
  readonly voterSilentMs: number;
  /** Used instead of `voterSettleMs` for replacing a voter that is merely silent, and for growing to five voters. */
  readonly voterStableMs: number;
}

export const lanTiming: NodeTiming = {
  heartbeatMs: 300,
  suspectMs: 1_500,
  answerMs: 400,
  tryMs: 1_000,
  quorumMs: 1_800,
  commitNoticeMs: 10,
  learnerBatchMs: 100,
  largeSwarmFrom: 9,
  retryMs: 1_000,
  placementMs: 1_000,
  sessionsMs: 500,
  voterSettleMs: 900,
  voterSilentMs: 10_000,
  voterStableMs: 600_000,
};
