import { compareText, type NodeId } from '../../../shared/domain/ids.ts';

/** The side with the larger id waits this long for the other to dial, so that a pair makes one connection. */
const tieBreakDelayMs = 400;
const intervalMs = { first: 200, recent: 1_500, longGone: 5_000, perMissingPeer: 400, max: 10_000 };
/** The number of attempts during which a peer counts as recently lost: about five minutes' worth. */
const recentAttempts = 200;

export interface DialScheduleOptions {
  readonly self: NodeId;
  /** The delay before the first attempt. */
  readonly delayMs: (peer: NodeId) => number;
  readonly isNeeded: (peer: NodeId) => boolean;
  /** Whether this machine has no connection at all. */
  readonly isIsolated: () => boolean;
  readonly attempt: (peer: NodeId) => void;
}

interface Target {
  attempts: number;
  /** `attemptedAt` and `dueAt` are on the monotonic clock. */
  attemptedAt: number;
  dueAt: number;
  timer?: NodeJS.Timeout;
}

/**
 * Schedules dial attempts per peer, with backoff. Unlike libp2p's reconnection, it never gives up. An attempt does not
 * wait for the previous one, which may be stuck on an address that drops packets.
 */
export class DialSchedule {
  readonly #options: DialScheduleOptions;
  readonly #targets = new Map<NodeId, Target>();

  constructor(options: DialScheduleOptions) {
    this.#options = options;
  }

  /**
   * Starts dialling a peer, or resets its backoff. Pass `skipTieBreak` if the peer has no reason to dial at the same
   * moment.
   */
  restart(peer: NodeId, skipTieBreak = false): void {
    const { self, delayMs, isNeeded } = this.#options;
    if (!isNeeded(peer)) return this.#forget(peer);
    const target = this.#targets.get(peer) ?? { attempts: 0, attemptedAt: -Infinity, dueAt: Infinity };
    this.#targets.set(peer, target);
    target.attempts = 0;
    const wantedAt =
      performance.now() + delayMs(peer) + (skipTieBreak || compareText(self, peer) < 0 ? 0 : tieBreakDelayMs);
    this.#arm(peer, target, Math.min(target.dueAt, Math.max(wantedAt, target.attemptedAt + intervalMs.first)));
  }

  stop(): void {
    for (const peer of this.#targets.keys()) this.#forget(peer);
  }

  #forget(peer: NodeId): void {
    clearTimeout(this.#targets.get(peer)?.timer);
    this.#targets.delete(peer);
  }

  #arm(peer: NodeId, target: Target, dueAt: number): void {
    clearTimeout(target.timer);
    target.dueAt = dueAt;
    target.timer = setTimeout(() => this.#attempt(peer, target), Math.max(0, dueAt - performance.now()));
  }

  #attempt(peer: NodeId, target: Target): void {
    const { isNeeded, isIsolated, attempt } = this.#options;
    if (!isNeeded(peer)) return this.#forget(peer);
    // After a long outage, only the isolated machine needs to keep retrying often.
    const baseMs = target.attempts < recentAttempts || isIsolated() ? intervalMs.recent : intervalMs.longGone;
    const capMs = Math.min(intervalMs.max, Math.max(baseMs, this.#targets.size * intervalMs.perMissingPeer));
    const waitMs = Math.min(capMs, intervalMs.first * this.#targets.size * 3 ** target.attempts);
    target.attempts += 1;
    target.attemptedAt = performance.now();
    // Jitter keeps machines that lost power together from retrying in lockstep.
    this.#arm(peer, target, target.attemptedAt + waitMs * (0.8 + Math.random() * 0.4));
    attempt(peer);
  }
}
