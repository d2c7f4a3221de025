import { STATUS_CODES } from 'node:http';
import type { Duplex } from 'node:stream';
import { serviceCallHeaders } from '../../../shared/contract/service-calls.ts';
import { MuxResponseWriter } from '../mux-response-writer.ts';
import {
  bytesGranted,
  muxFrameKinds,
  headersFromLines,
  headersToLines,
  CallMux,
  unpackHead,
  type MuxFrameKind,
} from '../call-mux.ts';
import { isCallerDisconnect, errorResponses, type ServiceHandlerConfig } from './service-handler.ts';
import { HandlerScope } from './unchecked-failures.ts';

interface Call {
  readonly gone: AbortController;
  readonly reply: MuxResponseWriter;
}

/** Handles the service calls on a multiplexed connection that the node opened with `CONNECT`. */
export function handleMuxCalls(socket: Duplex, head: Buffer, config: ServiceHandlerConfig): void {
  const calls = new Map<number, Call>();
  const cancelCall = ({ gone, reply }: Call): void => {
    gone.abort();
    reply.cancel();
  };
  const onFrame = (number: number, kind: MuxFrameKind, payload: Buffer): void => {
    const call = calls.get(number);
    if (kind === muxFrameKinds.more) call?.reply.grantCredit(bytesGranted(payload));
    else if (kind === muxFrameKinds.leave && call !== undefined) cancelCall(call);
    else if (kind === muxFrameKinds.ask && call === undefined) {
      const started = { gone: new AbortController(), reply: new MuxResponseWriter(mux, number) };
      calls.set(number, started);
      void handleInSlot(payload, started, config).then(() => calls.delete(number));
    }
  };
  const mux = new CallMux(socket, head, onFrame);
  mux.onClose(() => {
    for (const call of calls.values()) cancelCall(call);
  });
  socket.write('HTTP/1.1 200 OK\r\n\r\n');
}

async function handleInSlot(payload: Buffer, call: Call, config: ServiceHandlerConfig): Promise<void> {
  const mayWait = !unpackHead(payload).lines.includes(serviceCallHeaders.noWait, 3);
  const hasRun = await config.slots.run({ signal: call.gone.signal, mayWait }, () => runHandler(payload, call, config));
  if (!hasRun) await refuse(call.reply, errorResponses.busy);
}

async function runHandler(
  payload: Buffer,
  { gone, reply }: Call,
  { handler, onError }: ServiceHandlerConfig,
): Promise<void> {
  const { signal } = gone;
  try {
    const response = await HandlerScope.run(() => handler(requestOf(payload, signal)));
    if (signal.aborted) return await response.body?.cancel();
    const head = [String(response.status), response.statusText, ...headersToLines(response.headers)];
    await reply.send(head, bodyChunks(response));
  } catch (error) {
    if (signal.aborted && isCallerDisconnect(error)) return;
    onError(error);
    // A response that has already started must not look complete.
    if (reply.isHeadSent) reply.fail();
    else await refuse(reply, errorResponses.failed);
  }
}

function requestOf(payload: Buffer, signal: AbortSignal): Request {
  const { lines, body } = unpackHead(payload);
  const [, method = 'GET', path = '/'] = lines;
  return new Request(`http://localhost${path}`, {
    method,
    headers: [...headersFromLines(lines, 3)],
    body: method === 'GET' || method === 'HEAD' ? null : body,
    signal,
  });
}

/** Iterates over a response body. Unlike a stream's own iterator, this one can be cancelled while a read is pending. */
function bodyChunks({ body }: Response): AsyncIterator<Uint8Array> {
  const reader = body?.getReader();
  return {
    next: async () => (await reader?.read()) ?? { done: true, value: undefined },
    return: async () => {
      await reader?.cancel();
      return { done: true, value: undefined };
    },
  };
}

const refuse = (
  reply: MuxResponseWriter,
  { status, headers, text }: (typeof errorResponses)[keyof typeof errorResponses],
): Promise<void> =>
  reply.send(
    [String(status), STATUS_CODES[status] ?? '', ...headersToLines(Object.entries(headers))],
    bodyChunks(new Response(text)),
  );
