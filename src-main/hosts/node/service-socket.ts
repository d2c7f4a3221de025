import { Duplex } from 'node:stream';
import type { ServiceEndpoint } from '../../api/service-interfaces.ts';

type ServiceStream = Awaited<ReturnType<ServiceEndpoint['open']>>;

/** Adapts a stream to a service instance to the socket interface that Node's HTTP client expects. */
export class ServiceSocket extends Duplex {
  readonly #stream: ServiceStream;
  readonly #chunks: AsyncIterator<Uint8Array>;
  #idleTimer: NodeJS.Timeout | undefined;

  constructor(stream: ServiceStream) {
    // As with the HTTP client's own sockets, a connection that the peer has ended takes no further requests.
    super({ allowHalfOpen: false });
    this.#stream = stream;
    this.#chunks = stream.chunks[Symbol.asyncIterator]();
  }

  override _read(): void {
    this.#chunks.next().then(
      (next) => {
        this.#idleTimer?.refresh();
        this.push(next.done === true ? null : next.value);
      },
      (error: unknown) => this.destroy(asError(error)),
    );
  }

  /** Joins the headers and a short body into one write, so that they travel in one packet. */
  override _writev(parts: readonly { readonly chunk: Buffer }[], done: (error?: Error) => void): void {
    this._write(Buffer.concat(parts.map(({ chunk }) => chunk)), '', done);
  }

  override _write(bytes: Buffer, _encoding: string, done: (error?: Error) => void): void {
    this.#idleTimer?.refresh();
    this.#stream.write(bytes).then(
      () => done(),
      (error: unknown) => done(asError(error)),
    );
  }

  override _final(done: (error?: Error) => void): void {
    this.#stream.closeWrite().then(
      () => done(),
      (error: unknown) => done(asError(error)),
    );
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    clearTimeout(this.#idleTimer);
    this.#stream.abort(error?.message ?? 'no longer wanted');
    done(error);
  }

  /**
   * Like `net.Socket.setTimeout`: emits `timeout` after `ms` of inactivity. 0 disables the timeout and removes the
   * listener.
   */
  setTimeout(ms: number, listener?: () => void): this {
    clearTimeout(this.#idleTimer);
    this.#idleTimer = ms > 0 ? setTimeout(() => this.emit('timeout'), ms).unref() : undefined;
    if (listener !== undefined && ms > 0) this.once('timeout', listener);
    else if (listener !== undefined) this.off('timeout', listener);
    return this;
  }

  setKeepAlive(): this {
    return this;
  }

  setNoDelay(): this {
    return this;
  }

  ref(): this {
    return this;
  }

  unref(): this {
    return this;
  }
}

const asError = (error: unknown): Error => (error instanceof Error ? error : new Error(String(error)));
