import { callTimedOutFailure, serviceCallHeaders } from '../../../shared/contract/service-calls.ts';
import { setLongTimeout } from '../../../shared/domain/long-timer.ts';
import { encodeMachine, encodeTarget } from '../call-target.ts';
import { headBytesMax, headersFromLines, headersToLines, packHead, partBytesMax, unpackHead } from '../call-mux.ts';
import { openMuxClient, type MuxResponse, type MuxClient } from './mux-client.ts';
import { callByHttp } from './http-call.ts';
import { connectWithRetry, type NodeLink } from './node-link.ts';
import type { CallOptions } from './skein.ts';
import { isWithoutBody } from './fetch-conversion.ts';
import { SkeinError } from './skein-error.ts';
import { answerMs, anySignal, unlessAborted } from '../operations/cancellation.ts';

/**
 * Calls services through the node. It never resends a request: the node itself fails over to another machine when that
 * is safe.
 */
export class ServiceCaller {
  readonly #link: NodeLink;
  #mux: Promise<MuxClient> | null = null;

  constructor(link: NodeLink) {
    this.#link = link;
    link.closed.addEventListener('abort', () => void this.#mux?.then((mux) => mux.close()).catch(() => undefined));
  }

  call(service: string, options: CallOptions = {}): Promise<Response> {
    const { timeoutMs = 0, signal } = options;
    if (!(timeoutMs > 0)) return this.#send(service, options);
    const deadline = new AbortController();
    const timeOut = (): void => deadline.abort(new SkeinError(callTimedOutFailure(timeoutMs)));
    // The timer outlasts this method if the body of the response is still on its way.
    const clearDeadline = setLongTimeout(timeOut, timeoutMs + answerMs, { ref: false });
    return this.#send(service, { ...options, signal: anySignal(deadline.signal, signal) }, clearDeadline);
  }

  async #send(
    service: string,
    { path = '/', method, headers, body = null, timeoutMs, on, policy, signal, ...unused }: CallOptions,
    onWholeResponse?: () => void,
  ): Promise<Response> {
    this.#link.warnOfUnused('call', unused);
    const url = new URL(encodeTarget(path.replace(/^\/*/, '/')), 'http://localhost');
    const request = new Request(url, {
      method: method ?? (body === null ? 'GET' : 'POST'),
      ...(headers === undefined ? {} : { headers }),
    });
    if (on !== undefined) request.headers.set(serviceCallHeaders.on, encodeMachine(on));
    if (policy !== undefined) request.headers.set(serviceCallHeaders.policy, policy);
    if (timeoutMs !== undefined) request.headers.set(serviceCallHeaders.timeoutMs, String(timeoutMs));
    await this.#link.awaitWatches(signal);
    if (isStream(body)) return callByHttp(this.#link, { service, request, body, signal });
    // The node buffers a body of known length, so that it can resend it to another machine.
    const { bytes, type } = await encodeBody(body);
    if (type !== null && !request.headers.has('content-type')) request.headers.set('content-type', type);
    const lines = [encodeURIComponent(service), request.method, `${url.pathname}${url.search}`];
    lines.push(...headersToLines(request.headers));
    if (bytes.length > 0) lines.push('content-length', String(bytes.length));
    const head = packHead(lines);
    const isShort = bytes.length <= partBytesMax && head.length <= headBytesMax;
    if (!isShort) return callByHttp(this.#link, { service, request, body: bytes, signal });
    const mux = await connectWithRetry(this.#link, signal, () => unlessAborted(this.#open(), signal));
    const response = await mux.request({ service, head, body: bytes, signal });
    if (response.streamed === null) onWholeResponse?.();
    return responseOf(response, request.method);
  }

  /** The multiplexed connection shared by all calls. */
  #open(): Promise<MuxClient> {
    this.#mux ??= this.#dial();
    return this.#mux;
  }

  async #dial(): Promise<MuxClient> {
    try {
      const mux = await openMuxClient(this.#link.home, this.#link.closed);
      mux.onClose(() => (this.#mux = null));
      return mux;
    } catch (error) {
      this.#mux = null;
      throw error;
    }
  }
}

const isStream = (body: CallOptions['body'] | null): body is AsyncIterable<Uint8Array> =>
  typeof body === 'object' && body !== null && Symbol.asyncIterator in body;

interface Encoded {
  readonly bytes: Buffer;
  /** The content type, if the body implies one. */
  readonly type: string | null;
}

/** Strings and byte arrays, the common cases, take a fast path that needs a tenth of the time. */
async function encodeBody(body: Exclude<RequestInit['body'], undefined>): Promise<Encoded> {
  if (typeof body === 'string') return { bytes: Buffer.from(body), type: 'text/plain;charset=UTF-8' };
  if (body instanceof Uint8Array) return { bytes: Buffer.from(body), type: null };
  const whole = new Response(body);
  return { bytes: Buffer.from(await whole.arrayBuffer()), type: whole.headers.get('content-type') };
}

function responseOf({ payload, streamed }: MuxResponse, method: string): Response {
  const { lines, body } = unpackHead(payload);
  const status = Number(lines[0]);
  const headers = [...headersFromLines(lines, 2)];
  return new Response(isWithoutBody(method, status) ? null : (streamed ?? body), {
    status,
    statusText: lines[1] ?? '',
    headers,
  });
}
