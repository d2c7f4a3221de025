import { createServer } from 'node:http';
import type { Duplex } from 'node:stream';
import { CallSlots, readAheadBytes } from '../call-slots.ts';
import { listenPrivately, type PrivateSocket } from '../private-socket.ts';
import type { Answering } from './answering.ts';
import type { Contract } from './contract.ts';
import { answerByHttp } from './http-answer.ts';
import { lasting, lastWord, type NodeLink } from './node-link.ts';
import type { Offer, OfferOptions } from './skein.ts';
import { answerTrunk } from './trunk-answer.ts';

const writeError = (error: unknown): void => console.error(error);

/** Answers calls in this program. The offer is made again whenever the node was away, however long. */
export async function offerService(
  api: Contract,
  link: NodeLink,
  name: string,
  handler: Answering['handler'],
  { slots = 256, onError = writeError, ...terms }: OfferOptions = {},
): Promise<Offer> {
  const socket = await listen({ handler, onError, slots: new CallSlots(slots) });
  const closing = new AbortController();
  const signal = link.until(closing.signal);
  const subscribe = async () => {
    await link.open(signal, Infinity);
    return api.services.offer({ ...terms, name, speaks: 'http', target: { path: socket.path } }, { signal });
  };
  const standing = lasting(subscribe, signal);
  try {
    for (let next = await standing.next(); next.done !== true && !next.value.isOffered;) next = await standing.next();
    signal.throwIfAborted();
  } catch (error) {
    await socket.close();
    throw error;
  }
  const ended = untilOver(standing).catch(onError);
  void ended.then(() => socket.close());
  return {
    async close() {
      closing.abort();
      await lastWord(ended);
      await socket.close();
    },
  };
}

/** Takes calls by HTTP, and many at once from a node that asks for a trunk. */
async function listen(answering: Answering): Promise<PrivateSocket> {
  const trunks = new Set<Duplex>();
  const server = createServer(
    { requestTimeout: 0, highWaterMark: readAheadBytes },
    (incoming, outgoing) => void answerByHttp(incoming, outgoing, answering),
  );
  server.on('connect', (_request, trunk, head) => {
    trunks.add(trunk);
    trunk.once('close', () => trunks.delete(trunk));
    answerTrunk(trunk, head, answering);
  });
  const socket = await listenPrivately(server);
  return {
    path: socket.path,
    close() {
      for (const trunk of trunks) trunk.destroy();
      return socket.close();
    },
  };
}

async function untilOver(frames: AsyncIterator<unknown>): Promise<void> {
  for (let next = await frames.next(); next.done !== true;) next = await frames.next();
}
