import type { Clock } from '../../../ports/clock.ts';
import type { TaskTransferProgress } from '../../files/transfer/transfer-progress.ts';

interface ReadState {
  readonly total: number;
  readonly since: number;
  bytes: number;
}

/** Tracks how much of each submission's input has been read, keyed by the waiting client's ticket. */
export class InputReadProgress {
  readonly #clock: Clock;
  readonly #byTicket = new Map<string, ReadState>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Runs `work`, which reports bytes through its callback as it reads them. */
  async follow<Value>(
    ticket: string | undefined,
    total: number,
    work: (progress: (bytes: number) => void) => Promise<Value>,
  ): Promise<Value> {
    if (ticket === undefined) return work(() => undefined);
    const state: ReadState = { total, since: this.#clock.now(), bytes: 0 };
    this.#byTicket.set(ticket, state);
    try {
      return await work((bytes) => {
        state.bytes = Math.min(total, state.bytes + bytes);
      });
    } finally {
      this.#byTicket.delete(ticket);
    }
  }

  of(ticket: string): TaskTransferProgress | null {
    const state = this.#byTicket.get(ticket);
    if (state === undefined) return null;
    const { bytes, total, since } = state;
    const seconds = (this.#clock.now() - since) / 1_000;
    return { bytes, total, bytesPerSecond: seconds > 0 ? bytes / seconds : 0 };
  }
}
