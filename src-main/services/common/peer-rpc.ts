import * as z from 'zod/mini';
import { fallbackOnFailure, FailureError, failureError } from '../../../shared/domain/failure.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import type { Role } from '../../../shared/domain/member.ts';
import { msg } from '../../../shared/language/msg.ts';
import { message, type RequestType } from '../../formats/request-type.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Logger } from '../../ports/logger.ts';
import type { ByteStreams, ByteStream } from '../../ports/streams.ts';
import { withBackoff } from './backoff.ts';
import { KeyedLimiter } from './concurrency.ts';
import { Exchange, malformed } from './exchange.ts';

const openTimeoutMs = 5_000;
const once = { firstMs: 0, longestMs: 0, triesMax: 1 };

export interface PeerRpcOptions {
  readonly streams: ByteStreams;
  readonly roleOf: (node: NodeId) => Role | null;
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * Returns the response, or undefined after sending its own on the exchange. Null refuses the request by aborting the stream,
 * as does an exception. `signal` aborts when a request with `keepsAlive` has lost its sender.
 */
export type PeerHandler<Request, Response> = (
  request: Request,
  exchange: Exchange,
  signal: AbortSignal,
) => Response | null | undefined | Promise<Response | null | undefined | void>;

interface Route {
  readonly type: RequestType<unknown, unknown>;
  readonly handler: PeerHandler<unknown, unknown>;
}

/** Sends and serves the requests that `formats/requests.ts` declares. Each has a stream of its own. */
export class PeerRpc {
  readonly #options: PeerRpcOptions;
  readonly #routes = new Map<string, Route[]>();

  constructor(options: PeerRpcOptions) {
    this.#options = options;
  }

  /** For requests that use another kind of connection. */
  over(streams: ByteStreams): PeerRpc {
    return new PeerRpc({ ...this.#options, streams });
  }

  serve<Request, Response>(
    type: RequestType<Request, Response>,
    handler: NoInfer<PeerHandler<Request, Response>>,
  ): void {
    const others = (this.#routes.get(type.service) ?? []).filter((route) => route.type !== type);
    this.#routes.set(type.service, [...others, { type, handler } as Route]);
    const limiter = type.perPeerMax === undefined ? null : new KeyedLimiter(type.perPeerMax);
    const dispatch = (stream: ByteStream): Promise<void> => this.#dispatch(type.service, stream);
    this.#options.streams.handle(
      type.service,
      (stream) => limiter?.run(stream.peer, () => dispatch(stream)) ?? dispatch(stream),
    );
  }

  /** Throws a FailureError: `peer-unreachable`, `timed-out` or `malformed`. */
  ask<Request, Response>(
    type: RequestType<Request, Response>,
    node: NodeId,
    request: NoInfer<Request>,
    signal?: AbortSignal,
  ): Promise<Response> {
    return this.exchange(type, node, request, signal, async (exchange) => {
      await exchange.closeWrite();
      return exchange.read(type.response);
    });
  }

  /** Asks several machines at once. Those that are offline, slow, too old or unwilling are left out. */
  async askAll<Request, Response>(
    type: RequestType<Request, Response>,
    nodes: readonly NodeId[],
    request: NoInfer<Request>,
  ): Promise<Map<NodeId, Response>> {
    const answers = await Promise.all(
      nodes.map(async (node) => [node, await this.ask(type, node, request).catch(fallbackOnFailure(null))] as const),
    );
    return new Map(answers.flatMap(([node, response]) => (response === null ? [] : [[node, response]])));
  }

  /** Sends a request for which more than one response follows. The stream is aborted if `use` throws or time runs out. */
  async exchange<Request, Value>(
    type: RequestType<Request, unknown>,
    node: NodeId,
    request: NoInfer<Request>,
    given: AbortSignal | undefined,
    use: (exchange: Exchange) => Promise<Value>,
  ): Promise<Value> {
    const timeout = type.timeoutMs === undefined ? undefined : AbortSignal.timeout(type.timeoutMs);
    const signal = given && timeout ? AbortSignal.any([given, timeout]) : (given ?? timeout);
    let exchange: Exchange | undefined;
    const abort = (): void => exchange?.abort('the request was abandoned');
    signal?.addEventListener('abort', abort);
    try {
      const stream = await this.#options.streams.open(node, type.service, {
        ...(signal && { signal }),
        timeoutMs: openTimeoutMs,
      });
      exchange = new Exchange(stream, type.service);
      if (signal?.aborted === true) abort();
      // If the other side refuses before it has read the request, `use` finds the stream broken.
      await exchange.send(type.request, request).catch(abort);
      return await use(exchange);
    } catch (error) {
      abort();
      throw timeout?.aborted === true ? failureError('timed-out', msg('node.peerTimedOut')) : error;
    } finally {
      signal?.removeEventListener('abort', abort);
    }
  }

  /** Repeats `attempt` as the request's type says, until it returns a value. Null if the tries run out or `signal` aborts. */
  retry<Value>(
    { retry = once }: RequestType<unknown, unknown>,
    signal: AbortSignal,
    attempt: () => Promise<Value | null>,
  ): Promise<Value | null> {
    return withBackoff(this.#options.clock, retry, signal, attempt);
  }

  async #dispatch(service: string, stream: ByteStream): Promise<void> {
    const exchange = new Exchange(stream, service);
    const routes = this.#routes.get(service) ?? [];
    try {
      const bytesMax = Math.max(...routes.map(({ type }) => type.request.bytesMax));
      const document = await exchange.read(message(bytesMax, z.unknown()));
      for (const route of routes) {
        const { success, data } = route.type.request.schema.safeParse(document);
        if (success) return await this.#respond(route, data, exchange);
      }
      throw malformed(`an invalid “${service}” request`);
    } catch (error) {
      const { logger } = this.#options;
      const fields = { service, peer: stream.peer, reason: String(error) };
      if (error instanceof FailureError) logger.debug('could not answer a request', fields);
      else logger.warn('could not answer a request', fields);
      stream.abort('the request failed');
    }
  }

  async #respond({ type, handler }: Route, request: unknown, exchange: Exchange): Promise<void> {
    const { roleOf, clock } = this.#options;
    const forbidden = type.who(roleOf(exchange.peer) ?? 'observer');
    const handle = (signal: AbortSignal): unknown =>
      forbidden === null ? handler(request, exchange, signal) : (type.refusal?.(forbidden, request) ?? null);
    const response = await (type.keepsAlive
      ? exchange.keepAliveDuring(clock, handle)
      : handle(new AbortController().signal));
    if (response === null) return exchange.abort('the request was refused');
    if (response !== undefined) await exchange.send(type.response, response);
    await exchange.closeWrite();
  }
}
