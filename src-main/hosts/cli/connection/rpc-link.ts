import { ORPCError, type ClientContext, type ClientLink } from '@orpc/client';
import { assert } from '../../../../shared/assert.ts';
import type { Failure } from '../../../../shared/domain/failure.ts';
import {
  responseKinds,
  warningId,
  type ResponseFrame,
  type CallFrame,
} from '../../../../shared/contract/rpc-frames.ts';
import { english } from '../../../../shared/language/message.ts';
import { ended } from '../../operations/cancellation.ts';

/** How long a call that was aborted, as by a timeout, waits for its final frame. */
const abortTimeoutMs = 250;

/** An open channel for text messages, independent of the underlying transport. */
export interface RpcTransport {
  send(message: string): void;
  onMessage(handler: (message: string) => void): void;
  onClose(handler: () => void): void;
}

export interface RpcLinkOptions {
  /** How long ending a subscription waits for the final frame, which a hung node never sends. By default, forever. */
  readonly endTimeoutMs?: number;
  readonly onWarning?: ((warning: string) => void) | undefined;
  /** A subscription with more unread frames than this ends with `limit-reached`. */
  readonly framesMax?: number;
  /** Called with true when the first call starts and with false when the last one finishes. */
  readonly onBusy?: (isBusy: boolean) => void;
}

interface PendingCall {
  answer(kind: ResponseFrame[1], value: unknown): void;
  broken(error: Error): void;
}

/**
 * The client side of the lightweight RPC protocol, for `createSkeinClient`. Calls made in the same tick are batched
 * into one message. Failures are thrown as on any other link. When the transport closes, pending calls fail with a
 * plain error because their outcome is unknown.
 */
export class RpcLink implements ClientLink<ClientContext> {
  readonly #transport: RpcTransport;
  readonly #options: RpcLinkOptions;
  readonly #pending = new Map<number, PendingCall>();
  #lastId = 0;
  #outbox: CallFrame[] = [];
  #closed = false;

  constructor(transport: RpcTransport, options: RpcLinkOptions = {}) {
    this.#transport = transport;
    this.#options = options;
    transport.onMessage((message) => this.#onMessage(message));
    transport.onClose(() => {
      this.#closed = true;
      for (const call of this.#pending.values()) call.broken(new Error('the connection to the node closed'));
      this.#pending.clear();
    });
  }

  call(path: readonly string[], input: unknown, { signal }: { readonly signal?: AbortSignal | undefined }) {
    if (this.#closed) return Promise.reject(new Error('the connection to the node is closed'));
    if (signal?.aborted === true) return Promise.reject(abortError(signal));
    const { endTimeoutMs, framesMax = Infinity, onBusy } = this.#options;
    const id = ++this.#lastId;
    return new Promise<unknown>((resolve, reject) => {
      let frames: FrameQueue | null = null;
      let endTimer: NodeJS.Timeout | undefined;
      const end = (error: Error | null, timeoutMs = endTimeoutMs): void => {
        if (!this.#pending.has(id)) return;
        this.#push([id]);
        const giveUp = (): void => {
          settled();
          frames?.end(error);
        };
        if (timeoutMs === 0) giveUp();
        else if (timeoutMs !== undefined) endTimer ??= setTimeout(giveUp, timeoutMs);
      };
      const cancel = (): void => {
        const error = abortError(signal);
        end(error, error === ended ? endTimeoutMs : endTimeoutMs && abortTimeoutMs);
        if (frames === null) reject(error);
      };
      const settled = (): void => {
        clearTimeout(endTimer);
        this.#pending.delete(id);
        if (this.#pending.size === 0) onBusy?.(false);
        signal?.removeEventListener('abort', cancel);
      };
      const beginFrames = (): FrameQueue => {
        frames ??= new FrameQueue(() => end(null));
        resolve(frames);
        return frames;
      };
      signal?.addEventListener('abort', cancel, { once: true });
      if (this.#pending.size === 0) onBusy?.(true);
      this.#pending.set(id, {
        answer: (kind, value) => {
          if (kind === responseKinds.frame) {
            const waiting = beginFrames().push(value);
            if (waiting <= framesMax) return;
            this.#push([id]);
            settled();
            frames?.end(toRpcError(tooSlow));
            return;
          }
          settled();
          if (kind === responseKinds.result) resolve(value);
          else if (kind === responseKinds.end) beginFrames().end(null);
          else if (frames === null) reject(toRpcError(value as Failure));
          else frames.end(toRpcError(value as Failure));
        },
        broken: (error) => {
          settled();
          if (frames === null) reject(error);
          else frames.end(error);
        },
      });
      this.#push(input === undefined ? [id, path.join('.')] : [id, path.join('.'), input]);
    });
  }

  #push(frame: CallFrame): void {
    if (this.#closed) return;
    if (this.#outbox.length === 0) process.nextTick(() => this.#flush());
    this.#outbox.push(frame);
  }

  #flush(): void {
    const frames = this.#outbox;
    this.#outbox = [];
    if (!this.#closed) this.#transport.send(JSON.stringify(frames));
  }

  #onMessage(message: string): void {
    const answers = JSON.parse(message) as readonly ResponseFrame[];
    for (const [id, kind, value] of answers) {
      if (id === warningId) this.#options.onWarning?.(String(value));
      else this.#pending.get(id)?.answer(kind, value);
    }
  }
}

const tooSlow: Failure = {
  code: 'limit-reached',
  message: 'the events of this subscription arrived faster than they were read',
  hint: 'Subscribe again, and keep reading while you process events.',
};

const toRpcError = (failure: Failure): Error =>
  new ORPCError('FAILURE', { defined: true, message: english(failure.message), data: failure });

const abortError = (signal: AbortSignal | undefined): Error =>
  signal?.reason instanceof Error ? signal.reason : new Error('the call was cancelled');

/** Buffers a subscription's frames for its reader. Ending it early cancels the call and waits for the final frame. */
class FrameQueue implements AsyncGenerator<unknown, undefined, undefined> {
  readonly #cancel: () => void;
  readonly #waiting: unknown[] = [];
  #ended: { readonly error: Error | null } | null = null;
  #wake: (() => void) | null = null;

  constructor(cancel: () => void) {
    this.#cancel = cancel;
  }

  /** Returns the number of unread frames. */
  push(frame: unknown): number {
    assert(this.#ended === null, 'a frame after the end of its subscription');
    const waiting = this.#waiting.push(frame);
    this.#wake?.();
    return waiting;
  }

  end(error: Error | null): void {
    this.#ended ??= { error };
    this.#wake?.();
  }

  async next(): Promise<IteratorResult<unknown, undefined>> {
    while (this.#waiting.length === 0 && this.#ended === null) await this.#waitForChange();
    if (this.#waiting.length > 0) return { done: false, value: this.#waiting.shift() };
    if (this.#ended !== null && this.#ended.error !== null) {
      const { error } = this.#ended;
      this.#ended = { error: null };
      throw error;
    }
    return { done: true, value: undefined };
  }

  async return(): Promise<IteratorResult<unknown, undefined>> {
    this.#cancel();
    while (this.#ended === null) await this.#waitForChange();
    this.#waiting.length = 0;
    return { done: true, value: undefined };
  }

  async throw(error: unknown): Promise<IteratorResult<unknown, undefined>> {
    await this.return();
    throw error;
  }

  #waitForChange(): Promise<void> {
    return new Promise((resolve) => (this.#wake = resolve));
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.return();
  }
}
