import type { Instant } from '../machine/time.ts';
import type { Command } from '../state-machine/command.ts';

/** A delay that started at a log slot. The command `end` is proposed when it has elapsed. */
export interface SlotTimer {
  readonly key: string;
  readonly delayMs: number;
  readonly end: Command;
}

interface Watched {
  /**
   * When this coordinator first saw the timer, or started its term. The delay counts from here, so it errs on the late
   * side.
   */
  readonly since: Instant;
  endProposedAt: Instant | null;
}

/** An `end` command that has not been applied after this long is proposed again. */
const repeatMs = 2_000;

/**
 * The coordinator's clock for delays that started in the log. Like a session expiry, the end of a delay is a
 * conditional proposal.
 */
export class SlotTimers {
  readonly #watched = new Map<string, Watched>();

  /** A new coordinator restarts every timer. */
  beginTerm(): void {
    this.#watched.clear();
  }

  /** Returns the `end` commands of the timers that have elapsed on this clock. `timers` must list all running timers. */
  overdue(now: Instant, timers: readonly SlotTimer[]): readonly Command[] {
    const ends: Command[] = [];
    for (const { key, delayMs, end } of timers) {
      const watched = this.#watch(now, key);
      const mayPropose = watched.endProposedAt === null || now - watched.endProposedAt > repeatMs;
      if (now - watched.since <= delayMs || !mayPropose) continue;
      watched.endProposedAt = now;
      ends.push(end);
    }
    const activeKeys = new Set(timers.map(({ key }) => key));
    for (const key of this.#watched.keys()) if (!activeKeys.has(key)) this.#watched.delete(key);
    return ends;
  }

  /** Milliseconds left; null for a timer that this coordinator has not seen yet. */
  leftMs(now: Instant, key: string, delayMs: number): number | null {
    const watched = this.#watched.get(key);
    return watched === undefined ? null : Math.max(0, delayMs - (now - watched.since));
  }

  #watch(now: Instant, key: string): Watched {
    const known = this.#watched.get(key);
    if (known !== undefined) return known;
    const fresh = { since: now, endProposedAt: null };
    this.#watched.set(key, fresh);
    return fresh;
  }
}
