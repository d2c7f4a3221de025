import type { NodeId, Slot } from '../../../shared/domain/ids.ts';
import type { Instant } from '../machine/time.ts';

interface PeerLiveness {
  /** The last slot that the machine has on disk. */
  readonly committed: Slot;
  /** Identifies the machine's state directory. A new incarnation resets `since`. */
  readonly incarnation: string;
  /** Start of the current unbroken run of acks. */
  readonly since: Instant;
  readonly heardAt: Instant;
  readonly connected: boolean;
  /** The machine's extended heartbeat interval, during which no ack is expected. */
  readonly pauseMs: number;
}

export interface LiveNode {
  readonly node: NodeId;
  readonly committed: Slot;
  readonly incarnation: string;
  readonly steadyMs: number;
}

/**
 * Tracks which machines acknowledge this coordinator's heartbeats, since when, and their log progress. It starts empty
 * with each term, so it underestimates how long a machine has been steady or absent.
 */
export class LivenessTracker {
  readonly #gapMs: number;
  readonly #peers = new Map<NodeId, PeerLiveness>();
  #termStartedAt: Instant | null = null;

  /** A silence longer than `gapMs` resets a machine's steady time. */
  constructor(gapMs: number) {
    this.#gapMs = gapMs;
  }

  startTerm(now: Instant): void {
    this.#peers.clear();
    this.#termStartedAt = now;
  }

  /**
   * Returns whether the machine is back after a gap in this term. `pauseMs` is how long its next heartbeat may be
   * delayed.
   */
  recordAck(
    now: Instant,
    node: NodeId,
    answer: { readonly committed: Slot; readonly incarnation: string },
    pauseMs = 0,
  ): boolean {
    const { committed, incarnation } = answer;
    const known = this.#peers.get(node);
    const steady = known !== undefined && this.#isLive(now, known) && known.incarnation === incarnation;
    const since = steady ? known.since : now;
    this.#peers.set(node, { committed, incarnation, since, heardAt: now, connected: true, pauseMs });
    return known !== undefined && !steady;
  }

  /**
   * Whether the machine has been silent for longer than `gapMs`, even if its extended heartbeat interval still makes it
   * count as live.
   */
  isOverdue(now: Instant, node: NodeId): boolean {
    const known = this.#peers.get(node);
    return known !== undefined && now - known.heardAt > this.#gapMs;
  }

  /** A closed connection counts as a gap, however soon the machine answers again. */
  markDisconnected(node: NodeId): void {
    const known = this.#peers.get(node);
    if (known !== undefined) this.#peers.set(node, { ...known, connected: false });
  }

  /** Milliseconds from the first to the latest ack of the current unbroken run; null if the machine is not live. */
  steadyMs(now: Instant, node: NodeId): number | null {
    const known = this.#peers.get(node);
    return known !== undefined && this.#isLive(now, known) ? steadyMs(known) : null;
  }

  /** Milliseconds without an ack, counted from the start of this term at the earliest; 0 while the machine is live. */
  absentMs(now: Instant, node: NodeId): number {
    if (this.steadyMs(now, node) !== null) return 0;
    return now - (this.#peers.get(node)?.heardAt ?? this.#termStartedAt ?? now);
  }

  liveNodes(now: Instant): readonly LiveNode[] {
    return [...this.#peers]
      .filter(([, presence]) => this.#isLive(now, presence))
      .map(([node, presence]) => ({
        node,
        committed: presence.committed,
        incarnation: presence.incarnation,
        steadyMs: steadyMs(presence),
      }));
  }

  /** The committed slot of each connected machine. */
  get progress(): ReadonlyMap<NodeId, Slot> {
    const connected = [...this.#peers].filter(([, presence]) => presence.connected);
    return new Map(connected.map(([node, { committed }]) => [node, committed]));
  }

  #isLive(now: Instant, presence: PeerLiveness): boolean {
    return presence.connected && now - presence.heardAt <= this.#gapMs + presence.pauseMs;
  }
}

/**
 * Measured to the latest ack, not to now: otherwise a machine that answered once and went to sleep would count as
 * settled before it is missed.
 */
const steadyMs = ({ since, heardAt }: PeerLiveness): number => heardAt - since;
