import type { IncomingMessage, ServerResponse } from 'node:http';
import { unescape } from 'node:querystring';
import { serviceCallHeaders, serviceCallPath } from '../../../shared/contract/service-calls.ts';
import { setLongTimeout } from '../../../shared/domain/long-timer.ts';
import { english } from '../../../shared/language/message.ts';
import type { ServiceCalls } from '../../api/service-interfaces.ts';
import { abortResponse } from '../abort-response.ts';
import { isForwardedHeader } from '../call-mux.ts';
import { callFailure, parseTimeoutHeader } from './call-failure.ts';
import { failureStatus } from './failure-status.ts';
import { callWithFailover } from './call-failover.ts';
import type { ServiceHttpAgent } from './service-http-agent.ts';
import { sendAndAwaitResponse, openServiceRequest, type UpstreamHttpResponse } from './service-http-request.ts';
import { bufferShortBody } from './short-body.ts';
import { sendFailure } from './web-guard.ts';
import { headersForService } from './call-headers.ts';

export type CallRoute = (request: IncomingMessage, response: ServerResponse) => Promise<void>;

/** Proxies an HTTP request to an instance of a service on any machine, streaming in both directions. */
export function createCallRoute(calls: ServiceCalls, agent: ServiceHttpAgent, apiToken: string): CallRoute {
  return async (request, response) => {
    const disconnected = new AbortController();
    response.once('close', () => {
      if (!response.writableFinished) disconnected.abort();
    });
    const timeoutMs = parseTimeoutHeader(request.headers[serviceCallHeaders.timeoutMs]);
    const timedOut = new AbortController();
    const cancelDeadline =
      timeoutMs === null ? null : setLongTimeout(() => timedOut.abort(), timeoutMs, { ref: false });
    const signal = timeoutMs === null ? disconnected.signal : AbortSignal.any([disconnected.signal, timedOut.signal]);
    try {
      const answer = await forwardRequest({ agent, calls, apiToken, request, signal, left: disconnected.signal });
      if (!disconnected.signal.aborted) await forwardResponse(answer, response, readsTrailers(request));
      if (!request.complete) {
        // The response finished before the request, so only the socket can still signal a disconnect.
        const leave = (): void => disconnected.abort();
        request.socket.once('close', leave);
        request.once('end', () => request.socket.off('close', leave));
      }
    } catch (error) {
      if (disconnected.signal.aborted) return;
      const failure = callFailure(error, timedOut.signal.aborted ? timeoutMs : null);
      if (!response.headersSent) response.setHeader(serviceCallHeaders.failure, failure.code);
      request.unpipe();
      sendFailure(response, failureStatus[failure.code], failure.code, english(failure.message), english(failure.hint));
    } finally {
      cancelDeadline?.();
    }
  };
}

interface Call {
  readonly agent: ServiceHttpAgent;
  readonly calls: ServiceCalls;
  readonly apiToken: string;
  readonly request: IncomingMessage;
  readonly signal: AbortSignal;
  /** Aborts when the caller disconnects. */
  readonly left: AbortSignal;
}

async function forwardRequest({ agent, calls, apiToken, request, signal, left }: Call): Promise<IncomingMessage> {
  const url = new URL(request.url ?? '', 'http://localhost');
  const [name = '', ...path] = url.pathname.slice(serviceCallPath.length).split('/');
  const bufferedBody = await bufferShortBody(request);
  const { method = 'GET' } = request;
  const { message } = await callWithFailover<UpstreamHttpResponse>(calls, {
    service: unescape(name),
    headerOf: (header) => headerOf(request, header),
    method,
    isKept: bufferedBody !== null,
    async begin(route, mayWait) {
      const headers = {
        ...Object.fromEntries(headersForService(Object.entries(request.headers), apiToken)),
        ...framing(request, bufferedBody),
      };
      const sent = {
        agent,
        endpoint: route,
        method,
        path: `/${path.join('/')}${url.search}`,
        headers,
        mayWait,
        signal,
      };
      const outgoing = await openServiceRequest(sent);
      return () => sendAndAwaitResponse(outgoing, bufferedBody ?? request);
    },
    hasLeft: () => left.aborted,
    isOver: () => signal.aborted,
  });
  return message;
}

const readsTrailers = (request: IncomingMessage): boolean => /\btrailers\b/i.test(headerOf(request, 'te') ?? '');

function forwardResponse(answer: IncomingMessage, response: ServerResponse, isTrailerRead: boolean): Promise<void> {
  return new Promise((resolve, reject) => {
    // Cork the socket so that a short response, which has already arrived in full, goes out in one write.
    const { socket } = response;
    socket?.cork();
    setImmediate(() => socket?.uncork());
    response.writeHead(answer.statusCode ?? 502, forwardedHeaders(answer.headers));
    response.flushHeaders();
    answer.on('end', () => {
      response.addTrailers(answer.trailers);
      // Most clients ignore trailers and would mistake a failed command's output for success, so abort the response for
      // them.
      if (isTrailerRead || (answer.trailers[serviceCallHeaders.exitCode] ?? '0') === '0') response.end();
      else abortResponse(response);
      resolve();
    });
    // A truncated response must not look complete.
    answer.on('error', reject);
    answer.on('close', () => {
      if (!answer.complete) abortResponse(response);
      resolve();
    });
    answer.pipe(response, { end: false });
  });
}

/** The header that delimits the body. Node does not add one by itself for GET or DELETE. */
function framing(request: IncomingMessage, bufferedBody: Buffer | null): IncomingMessage['headers'] {
  if (request.headers['transfer-encoding'] === undefined) return {};
  return bufferedBody === null ? { 'transfer-encoding': 'chunked' } : { 'content-length': String(bufferedBody.length) };
}

const forwardedHeaders = (headers: IncomingMessage['headers']): IncomingMessage['headers'] =>
  Object.fromEntries(Object.entries(headers).filter(([name]) => isForwardedHeader(name)));

function headerOf(request: IncomingMessage, name: string): string | undefined {
  const value = request.headers[name];
  return typeof value === 'string' && value !== '' ? value : undefined;
}
