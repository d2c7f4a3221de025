import { callHeaders } from '../../../shared/contract/service-calls.ts';
import { encodeMachine, encodeTarget } from '../call-target.ts';
import { headBytesMax, headersIn, linesOf, packHead, partBytesMax, unpackHead } from '../trunk.ts';
import { openTrunk, type Answered, type CallTrunk } from './call-trunk.ts';
import { callByHttp } from './http-call.ts';
import { reach, unlessAborted, type NodeLink } from './node-link.ts';
import type { CallOptions } from './skein.ts';
import { isWithoutBody } from './web-messages.ts';

/** Asks services over the node. Nothing is sent twice: the node itself asks the next machine where that can do no harm. */
export class ServiceCaller {
  readonly #link: NodeLink;
  #trunk: Promise<CallTrunk | null> | null = null;

  constructor(link: NodeLink) {
    this.#link = link;
    link.closed.addEventListener('abort', () => void this.#trunk?.then((trunk) => trunk?.close()));
  }

  async call(
    service: string,
    { path = '/', method, headers, body = null, timeoutMs, on, policy, signal }: CallOptions = {},
  ): Promise<Response> {
    const url = new URL(encodeTarget(path.replace(/^\/*/, '/')), 'http://localhost');
    const request = new Request(url, {
      method: method ?? (body === null ? 'GET' : 'POST'),
      ...(headers === undefined ? {} : { headers }),
    });
    if (on !== undefined) request.headers.set(callHeaders.on, encodeMachine(on));
    if (policy !== undefined) request.headers.set(callHeaders.policy, policy);
    if (timeoutMs !== undefined) request.headers.set(callHeaders.timeoutMs, String(timeoutMs));
    if (isStream(body)) return callByHttp(this.#link, { service, request, body, signal });
    // One of known length is kept by the node, so that it can be sent elsewhere.
    const { bytes, type } = await encoded(body);
    if (type !== null && !request.headers.has('content-type')) request.headers.set('content-type', type);
    const lines = [encodeURIComponent(service), request.method, `${url.pathname}${url.search}`];
    lines.push(...linesOf(request.headers));
    if (bytes.length > 0) lines.push('content-length', String(bytes.length));
    const head = packHead(lines);
    const isShort = bytes.length <= partBytesMax && head.length <= headBytesMax;
    const trunk = isShort ? await reach(this.#link, signal, () => unlessAborted(this.#open(), signal)) : null;
    if (trunk === null) return callByHttp(this.#link, { service, request, body: bytes, signal });
    return responseOf(await trunk.ask({ service, head, body: bytes, signal }), request.method);
  }

  /** All calls share one trunk. Null where the node knows none. */
  #open(): Promise<CallTrunk | null> {
    this.#trunk ??= this.#dial();
    return this.#trunk;
  }

  async #dial(): Promise<CallTrunk | null> {
    try {
      const trunk = await openTrunk(this.#link.home);
      trunk?.onClose(() => (this.#trunk = null));
      return trunk;
    } catch (error) {
      this.#trunk = null;
      throw error;
    }
  }
}

const isStream = (body: CallOptions['body'] | null): body is AsyncIterable<Uint8Array> =>
  typeof body === 'object' && body !== null && Symbol.asyncIterator in body;

interface Encoded {
  readonly bytes: Buffer;
  /** Of the content, where a body says it by itself. */
  readonly type: string | null;
}

/** What most bodies are takes a tenth of the time that others take. */
async function encoded(body: Exclude<RequestInit['body'], undefined>): Promise<Encoded> {
  if (typeof body === 'string') return { bytes: Buffer.from(body), type: 'text/plain;charset=UTF-8' };
  if (body instanceof Uint8Array) return { bytes: Buffer.from(body), type: null };
  const whole = new Response(body);
  return { bytes: Buffer.from(await whole.arrayBuffer()), type: whole.headers.get('content-type') };
}

function responseOf({ payload, streamed }: Answered, method: string): Response {
  const { lines, body } = unpackHead(payload);
  const status = Number(lines[0]);
  const headers = [...headersIn(lines, 2)];
  return new Response(isWithoutBody(method, status) ? null : (streamed ?? body), {
    ...{ status, statusText: lines[1] ?? '', headers },
  });
}
