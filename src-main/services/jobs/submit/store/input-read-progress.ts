import type { Clock } from '../../../../ports/clock.ts';
import type { TaskTransferProgress } from '../../../files/transfer/transfer-progress.ts';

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

  /** Counts the bytes that are passed to `progress`, until the result is disposed. */
  follow(ticket: string | undefined, total: number): Disposable & { readonly progress: (bytes: number) => void } {
    const state: ReadState = { total, since: this.#clock.now(), bytes: 0 };
    if (ticket !== undefined) this.#byTicket.set(ticket, state);
    return {
      progress: (bytes) => {
        state.bytes = Math.min(total, state.bytes + bytes);
      },
      [Symbol.dispose]: () => {
        this.#byTicket.delete(ticket ?? '');
      },
    };
  }

  of(ticket: string): TaskTransferProgress | null {
    const state = this.#byTicket.get(ticket);
    if (state === undefined) return null;
    const { bytes, total, since } = state;
    const seconds = (this.#clock.now() - since) / 1_000;
    return { bytes, total, bytesPerSecond: seconds > 0 ? bytes / seconds : 0 };
  }
}
