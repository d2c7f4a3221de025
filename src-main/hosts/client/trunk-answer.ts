import { STATUS_CODES } from 'node:http';
import type { Duplex } from 'node:stream';
import { callHeaders } from '../../../shared/contract/service-calls.ts';
import { Reply } from '../trunk-reply.ts';
import { bytesGranted, frameKinds, headersIn, linesOf, Trunk, unpackHead, type FrameKind } from '../trunk.ts';
import { isAboutLeaving, refusals, type Answering } from './answering.ts';

interface Call {
  readonly gone: AbortController;
  readonly reply: Reply;
}

/** Answers the calls on a connection that a node has asked for by `CONNECT`. */
export function answerTrunk(socket: Duplex, head: Buffer, answering: Answering): void {
  const calls = new Map<number, Call>();
  const leave = ({ gone, reply }: Call): void => {
    gone.abort();
    reply.leave();
  };
  const take = (number: number, kind: FrameKind, payload: Buffer): void => {
    const call = calls.get(number);
    if (kind === frameKinds.more) call?.reply.more(bytesGranted(payload));
    else if (kind === frameKinds.leave && call !== undefined) leave(call);
    else if (kind === frameKinds.ask && call === undefined) {
      const begun = { gone: new AbortController(), reply: new Reply(trunk, number) };
      calls.set(number, begun);
      void answerInSlot(payload, begun, answering).then(() => calls.delete(number));
    }
  };
  const trunk = new Trunk(socket, head, take);
  trunk.onClose(() => {
    for (const call of calls.values()) leave(call);
  });
  socket.write('HTTP/1.1 200 OK\r\n\r\n');
}

async function answerInSlot(question: Buffer, call: Call, answering: Answering): Promise<void> {
  const mayWait = !unpackHead(question).lines.includes(callHeaders.noWait, 3);
  const hasRun = await answering.slots.run({ signal: call.gone.signal, mayWait }, () =>
    answer(question, call, answering),
  );
  if (!hasRun) await refuse(call.reply, refusals.busy);
}

async function answer(question: Buffer, { gone, reply }: Call, { handler, onError }: Answering): Promise<void> {
  const { signal } = gone;
  try {
    const response = await handler(requestOf(question, signal));
    if (signal.aborted) return await response.body?.cancel();
    const head = [String(response.status), response.statusText, ...linesOf(response.headers)];
    await reply.send(head, partsOf(response));
  } catch (error) {
    if (signal.aborted && isAboutLeaving(error)) return;
    onError(error);
    // An answer that has begun must not look like a whole one.
    if (reply.hasBegun) reply.fail();
    else await refuse(reply, refusals.failed);
  }
}

function requestOf(question: Buffer, signal: AbortSignal): Request {
  const { lines, body } = unpackHead(question);
  const [, method = 'GET', path = '/'] = lines;
  return new Request(`http://localhost${path}`, {
    method,
    headers: [...headersIn(lines, 3)],
    body: method === 'GET' || method === 'HEAD' ? null : body,
    signal,
  });
}

/** Unlike the iterator of a stream, its reader can leave while it waits. */
function partsOf({ body }: Response): AsyncIterator<Uint8Array> {
  const reader = body?.getReader();
  return {
    next: async () => (await reader?.read()) ?? { done: true, value: undefined },
    return: async () => {
      await reader?.cancel();
      return { done: true, value: undefined };
    },
  };
}

const refuse = (reply: Reply, { status, headers, text }: (typeof refusals)[keyof typeof refusals]): Promise<void> =>
  reply.send(
    [String(status), STATUS_CODES[status] ?? '', ...linesOf(Object.entries(headers))],
    partsOf(new Response(text)),
  );
