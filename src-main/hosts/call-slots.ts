import { setLongTimeout } from '../../shared/domain/long-timer.ts';

/** Below the 256 connections that a machine accepts from another, since each waiting call may hold one. */
export const waitingCallsMax = 200;

/**
 * How much of a waiting request is read ahead. A caller's disconnect can only be detected once the whole request has
 * been read.
 */
export const readAheadBytes = 1_048_576;

export interface SlotRequest {
  /** Aborts when the caller disconnects. */
  readonly signal: AbortSignal;
  /** False if the caller would rather try another machine than wait. */
  readonly mayWait: boolean;
  /** The caller's timeout, if it gave one. */
  readonly timeoutMs?: number;
}

/** Limits how many calls a service runs at a time. The others wait in a bounded FIFO queue. */
export class CallSlots {
  #free: number;
  readonly #waiting = new Set<() => void>();

  constructor(slots: number) {
    this.#free = slots;
  }

  /**
   * Runs `call` once a slot is free. Returns false if it was not run, because it could not wait or its caller left the
   * queue.
   */
  async run(request: SlotRequest, call: () => Promise<void>): Promise<boolean> {
    if (this.#free > 0) this.#free -= 1;
    else if (!(await this.#wait(request))) return false;
    try {
      if (request.signal.aborted) return false;
      await call();
      return true;
    } finally {
      this.#release();
    }
  }

  async #wait({ signal, mayWait, timeoutMs = 0 }: SlotRequest): Promise<boolean> {
    if (!mayWait || signal.aborted || this.#waiting.size >= waitingCallsMax) return false;
    return new Promise((resolve) => {
      const settle = (hasSlot: boolean): void => {
        this.#waiting.delete(admit);
        cancelDeadline?.();
        signal.removeEventListener('abort', leave);
        resolve(hasSlot);
      };
      const admit = (): void => settle(true);
      const leave = (): void => settle(false);
      const cancelDeadline = timeoutMs > 0 ? setLongTimeout(leave, timeoutMs) : undefined;
      this.#waiting.add(admit);
      signal.addEventListener('abort', leave);
    });
  }

  /** The slot passes straight to the next in the queue, so that a new call cannot overtake it. */
  #release(): void {
    const [admit] = this.#waiting;
    if (admit === undefined) this.#free += 1;
    else admit();
  }
}
