import type { Clock } from '../../ports/clock.ts';
import type { InboxMessage } from './mail-state.ts';

const graceMs = 10 * 60_000;

/**
 * Finds messages that have been past their age limit for ten minutes. With this grace period a briefly wrong clock
 * drops nothing, and a machine waking from a long sleep can still deliver its outbox.
 */
export class OverdueMessages {
  readonly #clock: Clock;
  readonly #ageMsMax: number;
  #since: ReadonlyMap<number, number> = new Map();

  constructor(clock: Clock, ageMsMax: number) {
    this.#clock = clock;
    this.#ageMsMax = ageMsMax;
  }

  /**
   * Returns the overdue messages. Pass all messages on every call, because the grace period restarts for any that is
   * left out.
   */
  find<Item extends Pick<InboxMessage, 'id' | 'at'>>(letters: readonly Item[]): readonly Item[] {
    const now = this.#clock.now();
    const oldest = this.#clock.wall() - this.#ageMsMax;
    const old = letters.filter(({ at }) => at < oldest);
    const since = new Map(old.map(({ id }) => [id, this.#since.get(id) ?? now]));
    this.#since = since;
    return old.filter(({ id }) => now >= (since.get(id) ?? now) + graceMs);
  }
}
