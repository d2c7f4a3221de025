import { failureError } from '../domain/failure.ts';
import { msg } from '../language/msg.ts';
import type { SkeinClient } from './client.ts';
import type { Policy } from './peers.ts';

export const restartPauseMinutes = 5;
const forMs = restartPauseMinutes * 60_000;
/** Rare, because the machine records each renewal as a change by an admin. */
const renewAfterMs = forMs / 2;

/** The pause that drains a machine for a restart. It is a lease, so it ends even if the caller is killed or its window is closed. */
export class RestartPause {
  readonly #connect: () => Promise<SkeinClient>;
  /** The pause that somebody else has set. */
  #theirs: Policy['paused'] = null;
  #ours: Policy['paused'] = null;
  #renewedAt: number | null = null;

  constructor(connect: () => Promise<SkeinClient>) {
    this.#connect = connect;
  }

  /** Whether the machine may be paused for longer than it would be without the restart. */
  get isHeld(): boolean {
    return this.#ours !== null && this.#ours.until !== this.#theirs?.until;
  }

  /** Starts or renews the pause. Throws `precondition-failed` if the machine has been resumed. */
  async hold(): Promise<void> {
    const { policy } = await this.#connect();
    const { paused } = await policy.get();
    if (paused === null && this.#renewedAt !== null)
      throw failureError('precondition-failed', msg('restart.resumedMeanwhile'));
    if (paused?.until !== this.#ours?.until) this.#theirs = paused;
    else if (Date.now() - (this.#renewedAt ?? -Infinity) < renewAfterMs) return;
    this.#renewedAt = Date.now();
    this.#ours = (await policy.drain({ forMs })).paused;
    if (this.#ours?.until === null) this.#theirs = this.#ours;
  }

  /** Restores the earlier pause, or none, unless somebody has changed it meanwhile. Returns the pause that stays. */
  async release(): Promise<Policy['paused']> {
    const { policy } = await this.#connect();
    let { paused } = await policy.get();
    if (this.isHeld && paused?.until === this.#ours?.until) {
      const until = this.#theirs?.until ?? null;
      ({ paused } = await (until === null ? policy.resume() : policy.pause({ until, forMs: this.#theirMsLeft() })));
    }
    this.#ours = null;
    return paused;
  }

  #theirMsLeft(): number {
    return Math.max(1_000, (this.#theirs?.until ?? 0) - Date.now());
  }
}
