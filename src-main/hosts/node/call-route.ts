import type { IncomingMessage, ServerResponse } from 'node:http';
import { unescape } from 'node:querystring';
import { callHeaders, callPath } from '../../../shared/contract/service-calls.ts';
import { setLongTimeout } from '../../../shared/domain/long-timer.ts';
import type { ServiceCalls } from '../../api/services.ts';
import { abortResponse } from '../abort-response.ts';
import { isPassedOn } from '../trunk.ts';
import { callFailure, timeoutIn } from './call-failure.ts';
import { failureStatus } from './failure-status.ts';
import { firstAnswer } from './first-answer.ts';
import type { LineAgent } from './line-agent.ts';
import { answerTo, beginRequest, type HttpAnswer } from './line-request.ts';
import { shortBody } from './short-body.ts';
import { sendFailure } from './web-guard.ts';

export type CallRoute = (request: IncomingMessage, response: ServerResponse) => Promise<void>;

/** Passes on an HTTP request to a program behind a service, wherever it runs, and its answer back, both as they come. */
export function createCallRoute(calls: ServiceCalls, agent: LineAgent): CallRoute {
  return async (request, response) => {
    const gone = new AbortController();
    response.once('close', () => {
      if (!response.writableFinished) gone.abort();
    });
    const timeoutMs = timeoutIn(request.headers[callHeaders.timeoutMs]);
    const late = new AbortController();
    const cancelDeadline = timeoutMs === null ? null : setLongTimeout(() => late.abort(), timeoutMs, { ref: false });
    const signal = timeoutMs === null ? gone.signal : AbortSignal.any([gone.signal, late.signal]);
    try {
      const answer = await answerOf({ agent, calls, request, signal, left: gone.signal });
      if (!gone.signal.aborted) await passBack(answer, response, readsTrailers(request));
      if (!request.complete) {
        // Answered before the request has ended: only the connection still tells when its caller leaves.
        const leave = (): void => gone.abort();
        request.socket.once('close', leave);
        request.once('end', () => request.socket.off('close', leave));
      }
    } catch (error) {
      if (gone.signal.aborted) return;
      const failure = callFailure(error, late.signal.aborted ? timeoutMs : null);
      if (!response.headersSent) response.setHeader(callHeaders.failure, failure.code);
      request.unpipe();
      sendFailure(response, failureStatus[failure.code], failure.code, failure.message, failure.hint);
    } finally {
      cancelDeadline?.();
    }
  };
}

interface Call {
  readonly agent: LineAgent;
  readonly calls: ServiceCalls;
  readonly request: IncomingMessage;
  readonly signal: AbortSignal;
  /** Whoever called has gone. */
  readonly left: AbortSignal;
}

async function answerOf({ agent, calls, request, signal, left }: Call): Promise<IncomingMessage> {
  const url = new URL(request.url ?? '', 'http://localhost');
  const [name = '', ...path] = url.pathname.slice(callPath.length).split('/');
  const kept = await shortBody(request);
  const { method = 'GET' } = request;
  const { message } = await firstAnswer<HttpAnswer>(calls, {
    service: unescape(name),
    headerOf: (header) => headerOf(request, header),
    method,
    isKept: kept !== null,
    async begin(line, mayWait) {
      const headers = { ...passedOn(request.headers), ...framing(request, kept) };
      const sent = { agent, line, method, path: `/${path.join('/')}${url.search}`, headers, mayWait, signal };
      const outgoing = await beginRequest(sent);
      return () => answerTo(outgoing, kept ?? request);
    },
    hasLeft: () => left.aborted,
    isOver: () => signal.aborted,
  });
  return message;
}

const readsTrailers = (request: IncomingMessage): boolean => /\btrailers\b/i.test(headerOf(request, 'te') ?? '');

function passBack(answer: IncomingMessage, response: ServerResponse, isTrailerRead: boolean): Promise<void> {
  return new Promise((resolve, reject) => {
    // A short answer is here as a whole, and goes in one write when it ends.
    const { socket } = response;
    socket?.cork();
    setImmediate(() => socket?.uncork());
    response.writeHead(answer.statusCode ?? 502, passedOn(answer.headers));
    response.flushHeaders();
    answer.on('end', () => {
      response.addTrailers(answer.trailers);
      // Most clients ignore trailers, and would take the output of a failed command for a success.
      if (isTrailerRead || (answer.trailers[callHeaders.exitCode] ?? '0') === '0') response.end();
      else abortResponse(response);
      resolve();
    });
    // An answer that broke off must not look like a whole one.
    answer.on('error', reject);
    answer.on('close', () => {
      if (!answer.complete) abortResponse(response);
      resolve();
    });
    answer.pipe(response, { end: false });
  });
}

/** Says how the body is delimited. By itself Node sends none of that with GET or DELETE. */
function framing(request: IncomingMessage, kept: Buffer | null): IncomingMessage['headers'] {
  if (request.headers['transfer-encoding'] === undefined) return {};
  return kept === null ? { 'transfer-encoding': 'chunked' } : { 'content-length': String(kept.length) };
}

const passedOn = (headers: IncomingMessage['headers']): IncomingMessage['headers'] =>
  Object.fromEntries(Object.entries(headers).filter(([name]) => isPassedOn(name)));

function headerOf(request: IncomingMessage, name: string): string | undefined {
  const value = request.headers[name];
  return typeof value === 'string' && value !== '' ? value : undefined;
}
