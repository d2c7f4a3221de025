import { once } from 'node:events';
import { request as httpRequest, type IncomingMessage } from 'node:http';
import { connect, type Socket } from 'node:net';
import { Readable } from 'node:stream';
import { json } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { brokeOff, callHeaders, callPath, notWhole, timedOut } from '../../../shared/contract/service-calls.ts';
import { isFailure } from '../../../shared/domain/failure.ts';
import { controlPath } from '../cli/control-path.ts';
import type { Failure } from './contract.ts';
import { reach, type NodeLink } from './node-link.ts';
import { SkeinError } from './skein-error.ts';
import { bodyOf, headersOf, isWithoutBody } from './web-messages.ts';

interface Call {
  readonly service: string;
  /** Without its body. */
  readonly request: Request;
  readonly signal: AbortSignal | undefined;
}

/** Calls a service by a request of its own: a long one, one whose body comes bit by bit, or where the node knows no trunks. */
export async function callByHttp(
  link: NodeLink,
  { body, ...call }: Call & { readonly body: Buffer | AsyncIterable<Uint8Array> },
): Promise<Response> {
  const { service, request, signal } = call;
  const { pathname, search } = new URL(request.url);
  const socket = await reach(link, signal, () => connectTo(link.home, signal));
  const sentAt = performance.now();
  const outgoing = httpRequest({
    createConnection: () => socket,
    method: request.method,
    path: `${callPath}${encodeURIComponent(service)}${pathname}${search}`,
    headers: { ...Object.fromEntries(request.headers), host: 'localhost', connection: 'close', te: 'trailers' },
    signal,
  });
  const answer = await new Promise<IncomingMessage>((resolve, reject) => {
    outgoing.once('response', resolve);
    outgoing.on('error', (cause) =>
      reject(signal?.aborted === true ? (signal.reason as Error) : new SkeinError(brokeOff(service), { cause })),
    );
    if (Buffer.isBuffer(body)) outgoing.end(body);
    // A program may answer without having read everything; before that, what the body throws is the caller's.
    else {
      outgoing.flushHeaders();
      pipeline(Readable.from(body), outgoing).catch(reject);
    }
  });
  if (answer.headers[callHeaders.failure] !== undefined) throw new SkeinError(await failureIn(answer, service));
  return responseOf(answer, call, sentAt);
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

function responseOf(answer: IncomingMessage, call: Call, sentAt: number): Response {
  const { statusCode: status = 0, statusMessage: statusText = '' } = answer;
  const isEmpty = isWithoutBody(call.request.method, status);
  if (isEmpty) answer.resume();
  const body = isEmpty ? null : bodyOf(answer, wholeAnswer(answer, call, sentAt));
  return new Response(body, { status, statusText, headers: headersOf(answer) });
}

/** An answer that broke off, or whose command failed after it had begun, must not look like a whole one. */
async function* wholeAnswer(
  answer: IncomingMessage,
  { service, request, signal }: Call,
  sentAt: number,
): AsyncGenerator<Uint8Array, void, void> {
  try {
    yield* answer as AsyncIterable<Uint8Array>;
  } catch (cause) {
    signal?.throwIfAborted();
    const timeoutMs = Number(request.headers.get(callHeaders.timeoutMs));
    const isLate = timeoutMs > 0 && performance.now() - sentAt >= timeoutMs;
    throw new SkeinError(isLate ? timedOut(timeoutMs) : brokeOff(service), { cause });
  }
  const exitCode = answer.trailers[callHeaders.exitCode] ?? '0';
  if (exitCode !== '0') throw new SkeinError(notWhole(service, exitCode));
}

async function failureIn(answer: IncomingMessage, service: string): Promise<Failure> {
  const said: unknown = await json(answer).catch(() => null);
  const failure = typeof said === 'object' && said !== null && 'error' in said ? said.error : null;
  return isFailure(failure) ? failure : brokeOff(service);
}
