import { uptime } from 'node:os';
import type { LeaseOrder } from './spawn-messages.ts';

/** A machine that slept is noticed within this time. */
const lookMs = 1_000;
/** This process may have been stopped itself: what its owner said meanwhile is read before anything ends. */
const readingMs = 50;

/**
 * Milliseconds since this machine started, its sleep included, whatever people do to its time of day: one clock for all its
 * processes. Linux counts them in hundredths of a second, Windows in 16 ms, macOS in whole seconds.
 */
export const machineMs = (): number => uptime() * 1_000;

/** Watches a lease that another process renews, and says when it may be over because that one hangs. */
export class LeaseGuard {
  readonly #onOver: (lease: LeaseOrder) => void;
  readonly #nowMs: () => number;
  #lease: LeaseOrder | null = null;
  #timer: NodeJS.Timeout | undefined;

  constructor(onOver: (lease: LeaseOrder) => void, nowMs = machineMs) {
    this.#onOver = onOver;
    this.#nowMs = nowMs;
  }

  renew(lease: LeaseOrder): void {
    const isWatched = this.#lease?.untilMs === lease.untilMs;
    this.#lease = lease;
    if (!isWatched) this.#look(false);
  }

  #look(hasRead: boolean): void {
    clearTimeout(this.#timer);
    if (this.#lease === null) return;
    const leftMs = this.#lease.untilMs - this.#nowMs();
    if (leftMs > 0) this.#timer = setTimeout(() => this.#look(false), Math.min(leftMs, lookMs));
    else if (!hasRead) this.#timer = setTimeout(() => this.#look(true), readingMs);
    else {
      const lease = this.#lease;
      this.#lease = null;
      this.#onOver(lease);
    }
  }
}
