import { setMaxListeners } from 'node:events';
import { setTimeout as pause } from 'node:timers/promises';
import { createORPCClient, ORPCError, type ClientContext, type ClientLink } from '@orpc/client';
import { failureOf } from '../../../shared/contract/client.ts';
import { isWrite } from '../../../shared/contract/writes.ts';
import { FailureError, toFailure, type Failure } from '../../../shared/domain/failure.ts';
import { notRunning } from '../cli/connection/control-socket-path.ts';
import { openNodeChannel } from '../cli/connection/node-channel.ts';
import type { NodeChannel } from '../cli/connection/text-channel.ts';
import { anySignal, unlessAborted } from '../operations/cancellation.ts';
import { Reconnector, type Connection } from '../operations/reconnector.ts';
import type { Cancellable } from './contract.ts';
import { SkeinError } from './skein-error.ts';
import type { ConnectOptions } from './skein.ts';
import { createCursor } from '../operations/cursors.ts';
import { createResumingLink } from '../operations/resuming-link.ts';
import { sendFenced } from './lock-scope.ts';

const framesMax = 1_000;
const redialMs = 100;
const waitMsDefault = 30_000;
const endTimeoutMs = 5_000;
/** A watch may wait through an outage, but the writes behind it must fail in time. */
const watchStartMsMax = 30_000;
/** The maximum number of tries for an idempotent call that loses its connection. */
const idempotentTriesMax = 5;

interface Channel extends NodeChannel, Connection {}

/** A link to a home's node that survives node restarts: each call reconnects if necessary. */
export class NodeLink implements ClientLink<ClientContext> {
  readonly home: string;
  readonly reconnector: Reconnector;
  readonly warn: (warning: string) => void;
  readonly #warnOnce: (warning: string) => void;
  readonly #waitMs: number;
  readonly #closing = new AbortController();
  readonly #resuming: ClientLink<ClientContext>;
  readonly #startingWatches = new Set<Promise<unknown>>();
  #channel: Promise<Channel> | null = null;

  constructor(home: string, { waitMs = waitMsDefault, onStatus, onWarning = emitWarning }: ConnectOptions) {
    this.home = home;
    this.warn = onWarning;
    this.#warnOnce = once(onWarning);
    this.#waitMs = waitMs;
    this.reconnector = new Reconnector({
      connect: (signal) => this.open(signal),
      failureOf: failureOfError,
      toError: (failure) => new SkeinError(failure),
      onStatus: onStatus && ((status) => onStatus(status)),
    });
    this.#resuming = createResumingLink(this.reconnector);
    setMaxListeners(0, this.closed);
  }

  /** Aborts when the client closes the link. */
  get closed(): AbortSignal {
    return this.#closing.signal;
  }

  /** Returns a signal that aborts when `signal` aborts or the link is closed. */
  withCloseSignal(signal: AbortSignal | undefined): AbortSignal {
    return anySignal(this.closed, signal);
  }

  /** Warns of the options that a method neither uses nor passes on to the node, which would warn of them itself. */
  warnOfUnused(method: string, options: object): void {
    // A held lock may be passed for its signal.
    const lockFields = 'token' in options ? ['name', 'token'] : [];
    for (const [name, value] of Object.entries(options))
      if (value !== undefined && !lockFields.includes(name))
        this.#warnOnce(`${method}() ignores the option “${name}”.`);
  }

  /** Returns the signal of a method that has no other option, and warns of any others. */
  signalOf(method: string, { signal, ...unused }: Cancellable = {}): AbortSignal | undefined {
    this.warnOfUnused(method, unused);
    return signal;
  }

  /** Resolves when the connection is closed and its pending calls have ended. */
  async close(): Promise<void> {
    this.#closing.abort(closed);
    const channel = await this.#channel?.catch(() => null);
    channel?.close();
    await channel?.closed;
  }

  /** Resolves with an open channel, waiting up to `waitMs` for a node that is not running. Nothing is sent until then. */
  async open(signal?: AbortSignal, waitMs = this.#waitMs): Promise<Channel> {
    const giveUpAt = performance.now() + waitMs;
    for (;;) {
      this.closed.throwIfAborted();
      this.#channel ??= this.#dial();
      try {
        return await unlessAborted(this.#channel, signal);
      } catch (error) {
        const isNotRunning = error instanceof SkeinError && error.code === 'not-running';
        if (!isNotRunning || performance.now() + redialMs > giveUpAt) throw error;
      }
      await pause(redialMs);
    }
  }

  async call(path: readonly string[], input: unknown, { signal }: Cancellable): Promise<unknown> {
    const procedure = path.join('.');
    if (createCursor(procedure, input) !== null)
      return this.#resuming.call(path, input, { context: {}, signal: this.withCloseSignal(signal) });
    if (!isWrite(path, input)) return callOn(await this.open(signal), path, input, signal);
    return sendFenced(path, input, async (fenced) => {
      await this.awaitWatches(signal);
      const answer = callOn(await this.open(signal), path, fenced, signal);
      return signal === undefined ? answer : answer.catch(unconfirmed(procedure));
    });
  }

  /** Makes this client's later writes wait until a watch has begun, so that it sees them even if nobody awaits it. */
  holdWritesUntil(begun: Promise<unknown>): void {
    const settled = Promise.race([begun.catch(() => undefined), pause(watchStartMsMax, undefined, { ref: false })]);
    this.#startingWatches.add(settled);
    void settled.then(() => this.#startingWatches.delete(settled));
  }

  async awaitWatches(signal: AbortSignal | undefined): Promise<void> {
    if (this.#startingWatches.size > 0) await unlessAborted(Promise.all(this.#startingWatches), signal);
  }

  /** Makes one connection attempt, shared by all calls that wait for a channel. */
  async #dial(): Promise<Channel> {
    try {
      const channel = await openChannel(this.home, once(this.warn), this.closed);
      const lost = new AbortController();
      setMaxListeners(0, lost.signal);
      void channel.closed.then(() => {
        this.#channel = null;
        lost.abort();
      });
      const link: ClientLink<ClientContext> = {
        call: (path, input, { signal }) => sendFenced(path, input, (fenced) => callOn(channel, path, fenced, signal)),
      };
      return { ...channel, client: createORPCClient(link), lost: lost.signal };
    } catch (error) {
      this.#channel = null;
      throw error;
    }
  }
}

export const failureOfError = (error: unknown): Failure =>
  error instanceof SkeinError ? { code: error.code, message: error.message } : toFailure(error);

const emitWarning = (warning: string): void => process.emitWarning(warning, 'SkeinWarning');

function once(warn: (warning: string) => void): (warning: string) => void {
  const given = new Set<string>();
  return (warning) => {
    if (!given.has(warning)) warn(warning);
    given.add(warning);
  };
}

async function callOn({ link }: NodeChannel, path: readonly string[], input: unknown, signal: AbortSignal | undefined) {
  try {
    const answer = await link.call(path, input, { context: {}, ...(signal === undefined ? {} : { signal }) });
    return isFrames(answer)
      ? new Frames(answer, (error) => errorOf(error, subscriptionInterrupted(path), signal))
      : answer;
  } catch (error) {
    throw errorOf(error, callInterrupted(path), signal);
  }
}

const isTimeout = (error: unknown): error is Error => error instanceof Error && error.name === 'TimeoutError';

/**
 * Returns a catch handler for a write that has been sent, whose outcome is unknown after a timeout. The error keeps the name
 * `TimeoutError`, by which programs recognize their signal.
 */
export const unconfirmed =
  (procedure: string) =>
  (cause: unknown): never => {
    if (!isTimeout(cause)) throw cause;
    const message = `${procedure} timed out, and may still take effect`;
    throw Object.assign(new SkeinError({ ...callInterrupted([procedure]), message }, { cause }), { name: cause.name });
  };

async function openChannel(
  home: string,
  onWarning: (warning: string) => void,
  signal: AbortSignal,
): Promise<NodeChannel> {
  try {
    return await openNodeChannel(home, { letsExit: true, framesMax, endTimeoutMs, onWarning, signal });
  } catch (error) {
    signal.throwIfAborted();
    throw new SkeinError(failureOf(error), { cause: error });
  }
}

/** Wraps a subscription's frames, converting errors to the client library's error types. */
class Frames implements AsyncIterableIterator<unknown> {
  readonly #frames: AsyncIterator<unknown>;
  readonly #errorOf: (error: unknown) => Error;

  constructor(frames: AsyncIterator<unknown>, toError: (error: unknown) => Error) {
    this.#frames = frames;
    this.#errorOf = toError;
  }

  async next(): Promise<IteratorResult<unknown>> {
    try {
      return await this.#frames.next();
    } catch (error) {
      throw this.#errorOf(error);
    }
  }

  async return(): Promise<IteratorResult<unknown>> {
    await this.#frames.return?.();
    return { done: true, value: undefined };
  }

  [Symbol.asyncIterator](): this {
    return this;
  }
}

const isFrames = (answer: unknown): answer is AsyncIterableIterator<unknown> =>
  typeof answer === 'object' && answer !== null && Symbol.asyncIterator in answer;

function errorOf(error: unknown, broken: Failure, signal: AbortSignal | undefined): Error {
  if (signal?.aborted === true && signal.reason instanceof Error) return signal.reason;
  if (error instanceof ORPCError || error instanceof FailureError) return new SkeinError(failureOf(error));
  return new SkeinError(broken, { cause: error });
}

const callInterrupted = (path: readonly string[]): Failure => ({
  code: 'unknown-outcome',
  message: `the node stopped while it was asked for ${path.join('.')}, which may have taken effect`,
  hint: 'Look whether it has before you ask again.',
});

const subscriptionInterrupted = (path: readonly string[]): Failure => ({
  code: 'not-running',
  message: `the node stopped, and ${path.join('.')} with it`,
  hint: 'Subscribe again: the next call waits until the node is back.',
});

const closed = new SkeinError({
  code: 'cancelled',
  message: 'this program has closed its connection',
  hint: 'Connect again.',
});

const connectTriesMax = 5;

/**
 * Opens a further connection to the node, waiting for a restarting node. Retrying is safe because nothing has been sent
 * yet.
 */
export async function connectWithRetry<Connection>(
  link: NodeLink,
  signal: AbortSignal | undefined,
  connect: () => Promise<Connection>,
): Promise<Connection> {
  for (let tries = 1; ; tries++) {
    await link.open(signal);
    try {
      return await connect();
    } catch (error) {
      signal?.throwIfAborted();
      if (tries === connectTriesMax) throw new SkeinError(notRunning(link.home, error).failure, { cause: error });
    }
  }
}

/** Retries an idempotent call whose outcome is unknown, as when the node stopped during it. */
export async function retryIdempotent<Answer>(call: () => Promise<Answer>): Promise<Answer> {
  let interruption: Error | undefined;
  for (let tries = 1; ; tries++) {
    try {
      return await call();
    } catch (error) {
      // A node that stays away, or has lost its disk, does not undo an earlier try.
      if (error instanceof SkeinError && ['not-running', 'disk-full', 'disk-failed'].includes(error.code))
        throw interruption ?? error;
      const isInterrupted = error instanceof SkeinError && error.code === 'unknown-outcome';
      if (!isInterrupted || isTimeout(error) || tries === idempotentTriesMax) throw error;
      interruption = error;
    }
  }
}

/** Subscribes when the first frame is asked for, and ends without an error when `signal` aborts. */
export async function* framesOf<Frame>(
  subscribe: () => Promise<AsyncIterable<Frame>>,
  signal: AbortSignal,
): AsyncGenerator<Frame, void, void> {
  try {
    yield* await subscribe();
  } catch (error) {
    if (!signal.aborted) throw error;
  }
}
