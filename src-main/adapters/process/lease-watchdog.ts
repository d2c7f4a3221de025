import { uptime } from 'node:os';
import type { HelperLeaseCommand } from './spawn-messages.ts';

/** The clock is polled this often, so that an expiry during system sleep is noticed soon after waking. */
const pollMs = 1_000;
/**
 * This process may itself have been paused, so it waits this long to read pending renewals before declaring the lease
 * expired.
 */
const readRenewalMs = 50;

/**
 * Milliseconds since boot, including sleep: a clock shared by all processes and unaffected by changes to the wall
 * clock. Its resolution is 10 ms on Linux, 16 ms on Windows and one second on macOS.
 */
export const uptimeMs = (): number => uptime() * 1_000;

/** Watches a lease that another process renews, and calls back when it expires, as when that process hangs. */
export class LeaseWatchdog {
  readonly #onExpired: (lease: HelperLeaseCommand) => void;
  readonly #nowMs: () => number;
  #lease: HelperLeaseCommand | null = null;
  #timer: NodeJS.Timeout | undefined;

  constructor(onExpired: (lease: HelperLeaseCommand) => void, nowMs = uptimeMs) {
    this.#onExpired = onExpired;
    this.#nowMs = nowMs;
  }

  renew(lease: HelperLeaseCommand): void {
    const isWatched = this.#lease?.untilMs === lease.untilMs;
    this.#lease = lease;
    if (!isWatched) this.#check(false);
  }

  #check(hasRead: boolean): void {
    clearTimeout(this.#timer);
    if (this.#lease === null) return;
    const leftMs = this.#lease.untilMs - this.#nowMs();
    if (leftMs > 0) this.#timer = setTimeout(() => this.#check(false), Math.min(leftMs, pollMs));
    else if (!hasRead) this.#timer = setTimeout(() => this.#check(true), readRenewalMs);
    else {
      const lease = this.#lease;
      this.#lease = null;
      this.#onExpired(lease);
    }
  }
}
