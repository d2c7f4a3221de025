import { fail, ok, type Failure, type Result } from '../../shared/domain/failure.ts';
import type { Slot } from '../../shared/domain/ids.ts';
import { msg } from '../../shared/language/msg.ts';
import type { NodeEvent } from '../core/node/messages.ts';

type ReadCallback = (result: Result<Slot>) => void;

/**
 * Matches linearizable reads with their callers. The node limits the number and duration of pending reads, so every
 * promise settles while the node runs, or through `end` when it halts.
 */
export class ReadIndex {
  readonly #submit: (id: number) => void;
  readonly #pending = new Map<number, ReadCallback>();
  #id = 0;
  #ended: Failure | null = null;

  /** `submit` passes a read to the node. */
  constructor(submit: (id: number) => void) {
    this.#submit = submit;
  }

  get pendingCount(): number {
    return this.#pending.size;
  }

  /**
   * Resolves once the local state includes every write that completed before this call, with a slot that it has
   * reached. Fails with `no-coordinator`, `timed-out`, `limit-reached`, `cancelled` (by the signal), or the failure
   * that halted the node.
   */
  readIndex(signal?: AbortSignal): Promise<Result<Slot>> {
    return new Promise((resolve) => {
      if (signal?.aborted === true) {
        resolve(readCancelled);
        return;
      }
      const abort = (): void => this.#settle(id, readCancelled);
      signal?.addEventListener('abort', abort, { once: true });
      const id = this.submit((result) => {
        signal?.removeEventListener('abort', abort);
        resolve(result);
      });
    });
  }

  /** Like `readIndex`, but calls back before anything else can change the state. Returns the read's id. */
  submit(answer: ReadCallback): number {
    const id = ++this.#id;
    if (this.#ended !== null) {
      answer({ ok: false, failure: this.#ended });
      return id;
    }
    this.#pending.set(id, answer);
    this.#submit(id);
    return id;
  }

  /** Must be called with every event of the node. */
  onEvent(event: NodeEvent): void {
    if (event.type === 'read-ready') this.#settle(event.id, ok(event.slot));
    else if (event.type === 'read-failed') this.#settle(event.id, { ok: false, failure: event.failure });
  }

  /** Fails all pending and future reads because the node has halted. */
  end(failure: Failure): void {
    this.#ended = failure;
    for (const id of [...this.#pending.keys()]) this.#settle(id, { ok: false, failure });
  }

  #settle(id: number, result: Result<Slot>): void {
    const answer = this.#pending.get(id);
    this.#pending.delete(id);
    answer?.(result);
  }
}

const readCancelled = fail('cancelled', msg('log.readCancelled'));
