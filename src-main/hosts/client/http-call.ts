import { once } from 'node:events';
import { request as httpRequest, type IncomingMessage } from 'node:http';
import { connect, type Socket } from 'node:net';
import { Readable } from 'node:stream';
import { json } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import {
  callInterruptedFailure,
  serviceCallHeaders,
  serviceCallPath,
  truncatedResponseFailure,
  callTimedOutFailure,
} from '../../../shared/contract/service-calls.ts';
import { isFailure } from '../../../shared/domain/failure.ts';
import { controlPath } from '../cli/connection/control-socket-path.ts';
import type { Failure } from './contract.ts';
import { connectWithRetry, type NodeLink } from './node-link.ts';
import { SkeinError } from './skein-error.ts';
import { toFetchBody, toFetchHeaders, isWithoutBody } from './fetch-conversion.ts';

interface Call {
  readonly service: string;
  /** The request without its body. */
  readonly request: Request;
  readonly signal: AbortSignal | undefined;
}

/**
 * Calls a service over a dedicated HTTP connection. Used for large or streamed requests, and if the node does not
 * support multiplexing.
 */
export async function callByHttp(
  link: NodeLink,
  { body, ...call }: Call & { readonly body: Buffer | AsyncIterable<Uint8Array> },
): Promise<Response> {
  const { service, request, signal } = call;
  const { pathname, search } = new URL(request.url);
  const socket = await connectWithRetry(link, signal, () => connectTo(link.home, signal));
  const sentAt = performance.now();
  const outgoing = httpRequest({
    createConnection: () => socket,
    method: request.method,
    path: `${serviceCallPath}${encodeURIComponent(service)}${pathname}${search}`,
    headers: { ...Object.fromEntries(request.headers), host: 'localhost', connection: 'close', te: 'trailers' },
    signal,
  });
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    outgoing.once('response', resolve);
    outgoing.on('error', (cause) =>
      reject(
        signal?.aborted === true
          ? (signal.reason as Error)
          : new SkeinError(callInterruptedFailure(service), { cause }),
      ),
    );
    if (Buffer.isBuffer(body)) outgoing.end(body);
    // The service may respond before reading the whole body. Until it responds, errors from the body go to the caller.
    else {
      outgoing.flushHeaders();
      pipeline(Readable.from(body), outgoing).catch(reject);
    }
  });
  if (response.headers[serviceCallHeaders.failure] !== undefined)
    throw new SkeinError(await readFailure(response, service));
  return responseOf(response, call, sentAt);
}

async function connectTo(home: string, signal: AbortSignal | undefined): Promise<Socket> {
  const socket = connect({ path: await controlPath(home) });
  try {
    await once(socket, 'connect', signal === undefined ? {} : { signal });
    return socket;
  } catch (error) {
    socket.destroy();
    throw error;
  }
}

function responseOf(response: IncomingMessage, call: Call, sentAt: number): Response {
  const { statusCode: status = 0, statusMessage: statusText = '' } = response;
  const isEmpty = isWithoutBody(call.request.method, status);
  if (isEmpty) response.resume();
  const body = isEmpty ? null : toFetchBody(response, checkedBody(response, call, sentAt));
  return new Response(body, { status, statusText, headers: toFetchHeaders(response) });
}

/**
 * Yields the response body, and throws if it was cut off or its command failed midway, so that it cannot be mistaken
 * for a complete one.
 */
async function* checkedBody(
  response: IncomingMessage,
  { service, request, signal }: Call,
  sentAt: number,
): AsyncGenerator<Uint8Array, void, void> {
  try {
    yield* response as AsyncIterable<Uint8Array>;
  } catch (cause) {
    signal?.throwIfAborted();
    const timeoutMs = Number(request.headers.get(serviceCallHeaders.timeoutMs));
    const isLate = timeoutMs > 0 && performance.now() - sentAt >= timeoutMs;
    throw new SkeinError(isLate ? callTimedOutFailure(timeoutMs) : callInterruptedFailure(service), { cause });
  }
  const exitCode = response.trailers[serviceCallHeaders.exitCode] ?? '0';
  if (exitCode !== '0') throw new SkeinError(truncatedResponseFailure(service, exitCode));
}

async function readFailure(response: IncomingMessage, service: string): Promise<Failure> {
  const parsed: unknown = await json(response).catch(() => null);
  const failure = typeof parsed === 'object' && parsed !== null && 'error' in parsed ? parsed.error : null;
  return isFailure(failure) ? failure : callInterruptedFailure(service);
}
