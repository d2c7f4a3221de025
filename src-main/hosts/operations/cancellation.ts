import { setLongTimeout } from '../../../shared/domain/long-timer.ts';

/** Settles like `result`, or rejects with the signal's reason if it aborts first. */
export function unlessAborted<Result>(result: Promise<Result>, signal: AbortSignal | undefined): Promise<Result> {
  if (signal === undefined) return result;
  return new Promise((resolve, reject) => {
    const onAbort = (): void => reject(signal.reason as Error);
    if (signal.aborted) onAbort();
    signal.addEventListener('abort', onAbort, { once: true });
    void result.then(resolve, reject).finally(() => signal.removeEventListener('abort', onAbort));
  });
}

/** Aborts with its parent or at its deadline, until it is detached from both. */
export class Cancellation extends AbortController {
  readonly #parent: AbortSignal | undefined;
  readonly #onParentAbort = (): void => this.abort(this.#parent?.reason);
  #cancelDeadline: (() => void) | undefined;

  constructor(parent: AbortSignal | undefined) {
    super();
    this.#parent = parent;
    this.attach();
  }

  attach(): void {
    if (this.#parent?.aborted === true) this.#onParentAbort();
    else this.#parent?.addEventListener('abort', this.#onParentAbort);
  }

  abortAfter(ms: number | undefined, reason: () => unknown): void {
    this.#cancelDeadline?.();
    if (ms !== undefined) this.#cancelDeadline = setLongTimeout(() => this.abort(reason()), ms);
  }

  detach(): void {
    this.#parent?.removeEventListener('abort', this.#onParentAbort);
    this.#cancelDeadline?.();
  }

  end(): void {
    this.detach();
    this.abort(ended);
  }
}

/** Shared, because creating an error for each ended call is slow. */
const ended = new Error('the operation has ended');
