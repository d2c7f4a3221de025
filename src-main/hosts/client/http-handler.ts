import type { IncomingMessage, ServerResponse } from 'node:http';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';

import { serviceCallHeaders } from '../../../shared/contract/service-calls.ts';
import { isCallerDisconnect, errorResponses, type ServiceHandlerConfig } from './service-handler.ts';
import { HandlerScope } from './unchecked-failures.ts';
import { toFetchBody, toFetchHeaders } from './fetch-conversion.ts';

/** `Request` requires this option for a streamed body, but not all type definitions include it. */
const streamed = { duplex: 'half' } as const;

export async function handleHttpCall(
  incoming: IncomingMessage,
  outgoing: ServerResponse,
  config: ServiceHandlerConfig,
): Promise<void> {
  const gone = new AbortController();
  outgoing.once('close', () => {
    if (!outgoing.writableFinished) gone.abort();
  });
  const slot = {
    signal: gone.signal,
    mayWait: incoming.headers[serviceCallHeaders.noWait] === undefined,
    timeoutMs: Number(incoming.headers[serviceCallHeaders.timeoutMs]),
  };
  if (await config.slots.run(slot, () => runHandler(incoming, outgoing, gone.signal, config))) return;
  const { status, headers, text } = errorResponses.busy;
  outgoing.writeHead(status, { ...headers, connection: 'close' }).end(text);
}

async function runHandler(
  incoming: IncomingMessage,
  outgoing: ServerResponse,
  gone: AbortSignal,
  { handler, onError }: ServiceHandlerConfig,
): Promise<void> {
  try {
    const response = await HandlerScope.run(() => handler(requestOf(incoming, gone)));
    if (gone.aborted) return await response.body?.cancel();
    outgoing.setHeaders(response.headers);
    outgoing.setHeader(serviceCallHeaders.trunk, '1');
    outgoing.writeHead(response.status, response.statusText);
    if (response.body === null) outgoing.end();
    else await pipeline(Readable.from(response.body), outgoing);
  } catch (error) {
    if (gone.aborted && isCallerDisconnect(error)) return;
    onError(error);
    // A response that has already started must not look complete.
    if (outgoing.headersSent) outgoing.destroy();
    else outgoing.writeHead(errorResponses.failed.status).end(errorResponses.failed.text);
  }
}

function requestOf(incoming: IncomingMessage, signal: AbortSignal): Request {
  const { method = 'GET', url = '/' } = incoming;
  return new Request(`http://localhost${url}`, {
    method,
    headers: toFetchHeaders(incoming),
    body: method === 'GET' || method === 'HEAD' ? null : toFetchBody(incoming),
    ...streamed,
    signal,
  });
}
