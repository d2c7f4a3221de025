import type { NodeId } from '../../../shared/domain/ids.ts';
import type { NodeTiming } from '../machine/timing.ts';
import { findVoter, type VoterConfig } from '../paxos/voters.ts';

/** Heartbeat interval while the log is idle, in multiples of `heartbeatMs`. */
const beatsWhenIdle = 2;
/**
 * The idle interval in a large swarm, where the coordinator also serves many learners. With five, a silent coordinator
 * is replaced too late.
 */
const beatsWhenIdleAndLarge = 4;
/** Heartbeat interval for batched learners, idle or not, in multiples of `heartbeatMs`. */
const beatsForLearners = 14;

export interface HeartbeatAudienceOptions {
  readonly timing: Pick<NodeTiming, 'heartbeatMs' | 'largeSwarmFrom'>;
  readonly connected: ReadonlySet<NodeId>;
  readonly config: () => VoterConfig | null;
  /** Whether the swarm is below the base level. */
  readonly isBelowBase: () => boolean;
  /** Whether no client is waiting for the latest entries. */
  readonly isIdle: () => boolean;
}

/**
 * Decides which machines get each heartbeat, and how often. In a small swarm all machines get everything at once. In a
 * large one most machines are learners that few entries concern. They are updated in batches, to keep the idle load on
 * them and the coordinator low.
 */
export class HeartbeatAudience {
  readonly #options: HeartbeatAudienceOptions;
  /** Interval until the next heartbeat, in multiples of `heartbeatMs`. */
  #beats = 1;
  #sinceLearnerBeat = 0;
  /** The batched learners that have been told of their longer interval. */
  #informed: ReadonlySet<NodeId> = new Set();

  constructor(options: HeartbeatAudienceOptions) {
    this.#options = options;
  }

  get isLarge(): boolean {
    return this.#options.connected.size >= this.#options.timing.largeSwarmFrom;
  }

  get batchedLearners(): ReadonlySet<NodeId> {
    const voters = this.#options.config()?.voters;
    if (voters === undefined || !this.#hasSeveralVoters || !this.isLarge) return noNodes;
    const batchedLearners = new Set(this.#options.connected);
    for (const { node } of voters) batchedLearners.delete(node);
    return batchedLearners;
  }

  isBatchedLearner(node: NodeId): boolean {
    const { connected, config } = this.#options;
    const voters = config();
    if (voters === null || !this.#hasSeveralVoters || !this.isLarge) return false;
    return connected.has(node) && findVoter(voters, node) === undefined;
  }

  /** With a sole voter no learner is batched, because any of them may be the one that stores the second copy. */
  get #hasSeveralVoters(): boolean {
    return (this.#options.config()?.voters.length ?? 0) >= 3;
  }

  /** The longest gap between heartbeats to this machine when idle; 0 if it gets them at the normal interval. */
  pauseMs(node: NodeId): number {
    const beats = this.#mayExtendInterval && this.isBatchedLearner(node) ? beatsForLearners : this.#beats;
    return beats === 1 ? 0 : beats * this.#options.timing.heartbeatMs;
  }

  /** Milliseconds until the next heartbeat. */
  get beatMs(): number {
    return this.#beats * this.#options.timing.heartbeatMs;
  }

  /** Returns the recipients of the heartbeat that is due, and advances the schedule. */
  nextRecipients(): readonly NodeId[] {
    const { connected } = this.#options;
    const isForAll = this.#sinceLearnerBeat + this.#beats >= beatsForLearners;
    this.#sinceLearnerBeat = isForAll ? 0 : this.#sinceLearnerBeat + this.#beats;
    this.#beats = this.#nextBeats();
    const seldom = this.#mayExtendInterval ? this.batchedLearners : noNodes;
    const informed = this.#informed;
    this.#informed = seldom;
    return [...connected].filter((node) => isForAll || !seldom.has(node) || !informed.has(node));
  }

  #nextBeats(): number {
    if (!this.#mayExtendInterval || !this.#hasSeveralVoters || !this.#options.isIdle()) return 1;
    return this.#pacesVotersWithLearners
      ? Math.min(beatsWhenIdleAndLarge, beatsForLearners - this.#sinceLearnerBeat)
      : beatsWhenIdle;
  }

  /** Whether the learners' next heartbeat, which triggers their session renewals, comes later than the one now due. */
  get awaitsLearners(): boolean {
    return this.#pacesVotersWithLearners && this.#options.isIdle() && this.#sinceLearnerBeat > 0;
  }

  /** How long this machine's session renewal may take, given the heartbeat interval that its coordinator announced. */
  renewalMs(pauseMs: number): number {
    return pauseMs > 0 && this.#pacesVotersWithLearners ? beatsForLearners * this.#options.timing.heartbeatMs : pauseMs;
  }

  /** Whether idle voters follow the learners' pace. */
  get #pacesVotersWithLearners(): boolean {
    return this.isLarge && this.#hasSeveralVoters && this.#mayExtendInterval;
  }

  /** Sends the next heartbeat to these learners too, because they are about to be needed. */
  includeInNextBeat(nodes: readonly NodeId[]): void {
    this.#informed = new Set([...this.#informed].filter((node) => !nodes.includes(node)));
  }

  /** Returns to the normal heartbeat interval, because a client is waiting again. */
  endIdle(): void {
    this.#beats = 1;
  }

  /** Resets for a new term, in which no learner has been told its interval. */
  startTerm(): void {
    this.#beats = 1;
    this.#informed = noNodes;
  }

  /** A machine that has yet to be updated may take a longer interval for a failed coordinator. */
  get #mayExtendInterval(): boolean {
    return !this.#options.isBelowBase();
  }
}

const noNodes: ReadonlySet<NodeId> = new Set();
