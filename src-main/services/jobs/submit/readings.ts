import type { Clock } from '../../../ports/clock.ts';
import type { Transfer } from '../../files/transfers.ts';

interface Reading {
  readonly total: number;
  readonly since: number;
  bytes: number;
}

/** Submissions whose input is being read, by the ticket of whoever waits for them. */
export class Readings {
  readonly #clock: Clock;
  readonly #readings = new Map<string, Reading>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Does `work`, which tells of bytes as it reads them. */
  async follow<Value>(
    ticket: string | undefined,
    total: number,
    work: (progress: (bytes: number) => void) => Promise<Value>,
  ): Promise<Value> {
    if (ticket === undefined) return work(() => undefined);
    const reading: Reading = { total, since: this.#clock.now(), bytes: 0 };
    this.#readings.set(ticket, reading);
    try {
      return await work((bytes) => {
        reading.bytes = Math.min(total, reading.bytes + bytes);
      });
    } finally {
      this.#readings.delete(ticket);
    }
  }

  of(ticket: string): Transfer | null {
    const reading = this.#readings.get(ticket);
    if (reading === undefined) return null;
    const { bytes, total, since } = reading;
    const seconds = (this.#clock.now() - since) / 1_000;
    return { bytes, total, bytesPerSecond: seconds > 0 ? bytes / seconds : 0 };
  }
}
