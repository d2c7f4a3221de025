/**
 * The messages of Bully (Garcia-Molina 1982, section IV), preceded by a pre-vote. They carry no ballot: winning only
 * permits a node to start phase 1; who may lead is decided by a Paxos phase-1 quorum.
 */
export type ElectionMessage =
  /**
   * Asks whether the receiver still hears a coordinator. `attempt` numbers the sender's elections, so that late answers
   * can be ignored.
   */
  | { readonly type: 'pre-vote'; readonly attempt: number }
  | { readonly type: 'pre-vote-answer'; readonly attempt: number; readonly coordinatorAlive: boolean }
  /** Sent to voters of higher rank: the sender will start phase 1 unless one of them does. */
  | { readonly type: 'election'; readonly attempt: number }
  /**
   * `fit`: the sender will take over. `not-fit`: proceed without the sender. `coordinator-alive`: no election is
   * needed.
   */
  | { readonly type: 'answer'; readonly attempt: number; readonly verdict: 'fit' | 'not-fit' | 'coordinator-alive' };
