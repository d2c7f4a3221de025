import type { IncomingMessage } from 'node:http';
import { unescape } from 'node:querystring';
import type { Duplex } from 'node:stream';
import {
  callInterruptedFailure,
  serviceCallHeaders,
  truncatedResponseFailure,
} from '../../../shared/contract/service-calls.ts';
import { FailureError, type Failure } from '../../../shared/domain/failure.ts';
import { setLongTimeout } from '../../../shared/domain/long-timer.ts';
import type { ServiceCalls, ServiceEndpoint } from '../../api/service-interfaces.ts';
import { MuxResponseWriter } from '../mux-response-writer.ts';
import {
  bytesGranted,
  callsPerMuxMax,
  muxFrameKinds,
  headersFromLines,
  headersToLines,
  packHead,
  readResponseStatus,
  CallMux,
  muxProtocol,
  unpackHead,
} from '../call-mux.ts';
import { callFailure, parseTimeoutHeader } from './call-failure.ts';
import { callWithFailover, type UpstreamResponse } from './call-failover.ts';
import type { ServiceHttpAgent } from './service-http-agent.ts';
import { sendAndAwaitResponse, openServiceRequest } from './service-http-request.ts';
import type { InstanceMux, InstanceMuxPool } from './instance-mux-pool.ts';
import { headersForService } from './call-headers.ts';

interface Dependencies {
  readonly calls: ServiceCalls;
  readonly agent: ServiceHttpAgent;
  readonly apiToken: string;
  readonly programs: InstanceMuxPool;
}

/** Accepts multiplexed connections from local clients that call services, and proxies their calls. */
export class CallerMuxServer {
  readonly #dependencies: Dependencies;
  readonly #open = new Map<CallMux, ReadonlyMap<number, ProxiedCall>>();

  constructor(dependencies: Dependencies) {
    this.#dependencies = dependencies;
  }

  /** Takes over a connection whose client requested the upgrade. */
  serve(socket: Duplex, head: Buffer): void {
    const calls = new Map<number, ProxiedCall>();
    const mux = new CallMux(socket, head, (callId, kind, payload) => {
      const call = calls.get(callId);
      if (kind === muxFrameKinds.more) call?.grantCredit(payload);
      else if (kind === muxFrameKinds.leave) call?.leave();
      else if (kind !== muxFrameKinds.ask || call !== undefined) mux.close();
      else if (calls.size >= callsPerMuxMax) sendFailure(mux, callId, tooMany);
      else {
        const proxied = new ProxiedCall(this.#dependencies, mux, callId, payload);
        calls.set(callId, proxied);
        void proxied.run().finally(() => calls.delete(callId));
      }
    });
    this.#open.set(mux, calls);
    mux.onClose(() => {
      this.#open.delete(mux);
      for (const call of calls.values()) call.leave();
    });
    socket.write(`HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: ${muxProtocol}\r\n\r\n`);
  }

  /** Gracefully ends the connections with no open calls. Returns a function that closes the rest. */
  end(): () => void {
    for (const [mux, calls] of this.#open) if (calls.size === 0) mux.end();
    return () => {
      for (const mux of this.#open.keys()) mux.close();
    };
  }
}

interface ParsedRequest {
  readonly service: string;
  readonly method: string;
  readonly path: string;
  readonly headers: ReadonlyMap<string, string>;
  readonly body: Buffer;
}

interface ForwardableResponse extends UpstreamResponse {
  /** Forwards the response to the caller, and resolves when all of it has been sent. */
  forward(): Promise<void>;
}

/** One call being proxied from a local client to a service instance. */
class ProxiedCall {
  readonly #dependencies: Dependencies;
  readonly #mux: CallMux;
  readonly #callId: number;
  readonly #request: Buffer;
  #isCancelled = false;
  #isTimedOut = false;
  /** Handlers for the caller's flow-control credit and for cancellation, set by the current attempt. */
  #onCredit: (payload: Buffer) => void = () => undefined;
  #abort: () => void = () => undefined;

  constructor(dependencies: Dependencies, mux: CallMux, callId: number, request: Buffer) {
    this.#dependencies = dependencies;
    this.#mux = mux;
    this.#callId = callId;
    this.#request = withServiceHeaders(request, dependencies.apiToken);
  }

  grantCredit(payload: Buffer): void {
    this.#onCredit(payload);
  }

  leave(): void {
    this.#isCancelled = true;
    this.#abort();
  }

  async run(): Promise<void> {
    const { lines, body } = unpackHead(this.#request);
    const [name = '', method = '', path = ''] = lines;
    const headers = new Map(headersFromLines(lines, 3));
    const timeoutMs = parseTimeoutHeader(headers.get(serviceCallHeaders.timeoutMs));
    const cancelDeadline = timeoutMs === null ? null : setLongTimeout(() => this.#expire(), timeoutMs);
    let isAnswered = false;
    try {
      const service = unescape(name);
      const parsed: ParsedRequest = { service, method, path, headers, body };
      const answer = await callWithFailover<ForwardableResponse>(this.#dependencies.calls, {
        service,
        method,
        isKept: true,
        headerOf: (name) => headers.get(name),
        begin: (route, mayWait) => this.#connect(route, parsed, mayWait),
        hasLeft: () => this.#isCancelled,
        isOver: () => this.#isCancelled || this.#isTimedOut,
      });
      isAnswered = true;
      await answer.forward();
    } catch (error) {
      if (this.#isCancelled) return;
      const isBroken = isAnswered && !this.#isTimedOut && !(error instanceof CommandFailedError);
      const failure = isBroken ? callInterruptedFailure(name) : callFailure(error, this.#isTimedOut ? timeoutMs : null);
      sendFailure(this.#mux, this.#callId, failure);
    } finally {
      cancelDeadline?.();
    }
  }

  #expire(): void {
    this.#isTimedOut = true;
    this.#abort();
  }

  async #connect(
    route: ServiceEndpoint,
    parsed: ParsedRequest,
    mayWait: boolean,
  ): Promise<() => Promise<ForwardableResponse>> {
    const instanceMux = this.#dependencies.programs.get(route);
    if (instanceMux === null) return this.#connectOverHttp(route, parsed, mayWait);
    return () => this.#sendOverMux(instanceMux, mayWait ? this.#request : withoutWaiting(this.#request));
  }

  #sendOverMux(instanceMux: InstanceMux, request: Buffer): Promise<ForwardableResponse> {
    return new Promise((resolve, reject) => {
      let end: (isComplete: boolean) => void = () => undefined;
      const ended = new Promise<boolean>((done) => (end = done));
      const call = instanceMux.sendRequest(request, (kind, payload) => {
        if (kind === muxFrameKinds.part) return this.#mux.send(this.#callId, kind, payload);
        if (kind === muxFrameKinds.whole || kind === muxFrameKinds.first)
          resolve({
            status: readResponseStatus(payload),
            isBusy: readResponseStatus(payload) === 503 && unpackHead(payload).lines.includes(serviceCallHeaders.busy),
            ended,
            drop: leave,
            forward: async () => {
              this.#mux.send(this.#callId, kind, payload);
              if (!(await ended)) throw new Error('the response was cut off');
              if (kind === muxFrameKinds.first) this.#mux.send(this.#callId, muxFrameKinds.end);
            },
          });
        if (kind === muxFrameKinds.first) return;
        end(kind !== muxFrameKinds.failed);
        if (kind === muxFrameKinds.failed) reject(new Error('the program has closed the connection'));
      });
      const leave = (): void => {
        instanceMux.cancel(call);
        end(false);
      };
      this.#onCredit = (payload) => instanceMux.grantCredit(call, payload);
      this.#abort = () => {
        leave();
        reject(new Error('given up'));
      };
    });
  }

  async #connectOverHttp(
    route: ServiceEndpoint,
    parsed: ParsedRequest,
    mayWait: boolean,
  ): Promise<() => Promise<ForwardableResponse>> {
    const { agent, programs } = this.#dependencies;
    const { service, method, path, body } = parsed;
    const gone = new AbortController();
    const reply = new MuxResponseWriter(this.#mux, this.#callId);
    this.#onCredit = (payload) => reply.grantCredit(bytesGranted(payload));
    this.#abort = () => {
      gone.abort();
      reply.cancel();
    };
    const headers = Object.fromEntries(parsed.headers);
    const outgoing = await openServiceRequest({
      agent,
      endpoint: route,
      method,
      path,
      headers,
      mayWait,
      signal: gone.signal,
    });
    return async () => {
      const answer = await sendAndAwaitResponse(outgoing, body);
      programs.openIfSupported(route, answer.message);
      return { ...answer, forward: () => reply.send(headOf(answer.message), wholeBody(answer.message, service)) };
    };
  }
}

function withoutWaiting(request: Buffer): Buffer {
  const { lines, body } = unpackHead(request);
  return Buffer.concat([packHead([...lines, serviceCallHeaders.noWait, '1']), body]);
}

const headOf = ({ statusCode, statusMessage, rawHeaders }: IncomingMessage): string[] => [
  String(statusCode),
  statusMessage ?? '',
  ...headersToLines(headersFromLines(rawHeaders, 0)),
];

/** Any other error during a response, such as that of a lost connection, leaves the outcome open. */
class CommandFailedError extends FailureError {}

/** Yields the response body, then throws if the trailer shows that the service's command failed after starting to write. */
async function* wholeBody(message: IncomingMessage, service: string): AsyncGenerator<Uint8Array, void> {
  yield* message as AsyncIterable<Uint8Array>;
  const exitCode = message.trailers[serviceCallHeaders.exitCode] ?? '0';
  if (exitCode !== '0') throw new CommandFailedError(truncatedResponseFailure(service, exitCode));
}

const sendFailure = (mux: CallMux, call: number, failure: Failure): void =>
  mux.send(call, muxFrameKinds.failed, Buffer.from(JSON.stringify(failure)));

const tooMany: Failure = {
  code: 'limit-reached',
  message: `this program already has ${callsPerMuxMax} calls open`,
  hint: 'Wait for some of them first.',
};

/** Most requests need no change, and are not copied. */
function withServiceHeaders(request: Buffer, apiToken: string): Buffer {
  const { lines, body } = unpackHead(request);
  if (!lines.some((line) => line === serviceCallHeaders.authorization || line.includes(apiToken))) return request;
  const headers = headersForService(headersFromLines(lines, 3), apiToken);
  return Buffer.concat([packHead([...lines.slice(0, 3), ...headersToLines(headers)]), body]);
}
