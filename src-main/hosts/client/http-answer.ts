import type { IncomingMessage, ServerResponse } from 'node:http';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';

import { callHeaders } from '../../../shared/contract/service-calls.ts';
import { isAboutLeaving, refusals, type Answering } from './answering.ts';
import { bodyOf, headersOf } from './web-messages.ts';

/** Must be said of a body that is a stream; not all types know it. */
const streamed = { duplex: 'half' } as const;

export async function answerByHttp(
  incoming: IncomingMessage,
  outgoing: ServerResponse,
  answering: Answering,
): Promise<void> {
  const gone = new AbortController();
  outgoing.once('close', () => {
    if (!outgoing.writableFinished) gone.abort();
  });
  const slot = {
    signal: gone.signal,
    mayWait: incoming.headers[callHeaders.noWait] === undefined,
    timeoutMs: Number(incoming.headers[callHeaders.timeoutMs]),
  };
  if (await answering.slots.run(slot, () => answer(incoming, outgoing, gone.signal, answering))) return;
  const { status, headers, text } = refusals.busy;
  outgoing.writeHead(status, { ...headers, connection: 'close' }).end(text);
}

async function answer(
  incoming: IncomingMessage,
  outgoing: ServerResponse,
  gone: AbortSignal,
  { handler, onError }: Answering,
): Promise<void> {
  try {
    const response = await handler(requestOf(incoming, gone));
    if (gone.aborted) return await response.body?.cancel();
    outgoing.setHeaders(response.headers);
    outgoing.setHeader(callHeaders.trunk, '1');
    outgoing.writeHead(response.status, response.statusText);
    if (response.body === null) outgoing.end();
    else await pipeline(Readable.from(response.body), outgoing);
  } catch (error) {
    if (gone.aborted && isAboutLeaving(error)) return;
    onError(error);
    // An answer that has begun must not look like a whole one.
    if (outgoing.headersSent) outgoing.destroy();
    else outgoing.writeHead(refusals.failed.status).end(refusals.failed.text);
  }
}

function requestOf(incoming: IncomingMessage, signal: AbortSignal): Request {
  const { method = 'GET', url = '/' } = incoming;
  return new Request(`http://localhost${url}`, {
    method,
    headers: headersOf(incoming),
    body: method === 'GET' || method === 'HEAD' ? null : bodyOf(incoming),
    ...streamed,
    signal,
  });
}
