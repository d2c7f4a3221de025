import type { Clock } from '../ports/clock.ts';
import type { StoredRecord } from './record.ts';

/** Numbers are reserved this far ahead, so that the record is written about once a minute at most. */
const reservedAhead = 60_000;

/**
 * Numbers that put events in order, also across restarts and when the clock is set back. As in a hybrid logical clock (Kulkarni et al.,
 * "Logical Physical Clocks", section 3), each is at least the wall time. So they can be compared with the times by which releases up to 0.8
 * ordered the same events, and they keep growing if the record is lost.
 */
export class Ordinals {
  readonly #record: StoredRecord<{ reserved: number }>;
  readonly #clock: Pick<Clock, 'wall'>;
  #loaded: Promise<void> | undefined;
  #written: Promise<void> | undefined;
  #last = 0;
  #reserved = 0;

  /** The record must be a hint, so that a full disk only risks the order. */
  constructor(record: StoredRecord<{ reserved: number }>, clock: Pick<Clock, 'wall'>) {
    this.#record = record;
    this.#clock = clock;
  }

  /** A number that is higher than all earlier ones. */
  async next(): Promise<number> {
    await this.#load();
    const ordinal = Math.max(this.#last + 1, this.#clock.wall());
    this.#last = ordinal;
    if (ordinal > this.#reserved) {
      this.#reserved = ordinal + reservedAhead;
      this.#written = this.#record.write({ reserved: this.#reserved });
    }
    await this.#written;
    return ordinal;
  }

  /** No number that has been given out is higher than this. */
  async latest(): Promise<number> {
    await this.#load();
    return Math.max(this.#last, this.#clock.wall());
  }

  #load(): Promise<void> {
    const load = async (): Promise<void> => {
      this.#reserved = (await this.#record.read())?.reserved ?? 0;
      this.#last = this.#reserved;
    };
    return (this.#loaded ??= load());
  }
}
