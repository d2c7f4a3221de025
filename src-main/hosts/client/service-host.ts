import { createServer } from 'node:http';
import type { Duplex } from 'node:stream';
import { CallSlots, readAheadBytes } from '../call-slots.ts';
import { listenPrivately, type PrivateSocket } from '../private-socket.ts';
import { Cancellation } from '../operations/cancellation.ts';
import type { ServiceHandlerConfig } from './service-handler.ts';
import type { Contract } from './contract.ts';
import { handleHttpCall } from './http-handler.ts';
import { framesOf, type NodeLink } from './node-link.ts';
import type { Offer, OfferOptions } from './skein.ts';
import { handleMuxCalls } from './mux-handler.ts';

const writeError = (error: unknown): void => console.error(error);

/**
 * Registers a service whose calls are handled in this process. The registration is renewed after every node restart,
 * however long it takes.
 */
export async function offerService(
  api: Contract,
  link: NodeLink,
  name: string,
  handler: ServiceHandlerConfig['handler'],
  { slots = 256, onError = writeError, signal: cancelled, ...terms }: OfferOptions = {},
): Promise<Offer> {
  const socket = await listen({ handler, onError, slots: new CallSlots(slots) });
  const closing = new Cancellation(cancelled);
  const signal = link.withCloseSignal(closing.signal);
  const subscribe = async () => {
    await link.open(signal, Infinity);
    return api.services.offer(
      { ...terms, name, speaks: 'http', isCommand: false, target: { path: socket.path } },
      { signal },
    );
  };
  const registration = framesOf(subscribe, signal);
  try {
    for (let next = await registration.next(); next.done !== true && !next.value.isOffered;)
      next = await registration.next();
    signal.throwIfAborted();
  } catch (error) {
    await socket.close();
    throw error;
  } finally {
    closing.detach();
  }
  const registered = drain(registration);
  let isAwaited = false;
  const ended = registered.catch((error: unknown) => {
    if (isAwaited) return;
    onError(error);
    // A server that has nothing else to do would now exit as if all were well.
    if (onError === writeError) process.exitCode ??= 1;
  });
  void ended.then(() => socket.close());
  return {
    wait() {
      isAwaited = true;
      return registered;
    },
    async close() {
      closing.end();
      await ended;
      await socket.close();
    },
  };
}

/** Listens for calls over HTTP, and over multiplexed connections if the node requests one. */
async function listen(config: ServiceHandlerConfig): Promise<PrivateSocket> {
  const muxSockets = new Set<Duplex>();
  const server = createServer(
    { requestTimeout: 0, highWaterMark: readAheadBytes },
    (incoming, outgoing) => void handleHttpCall(incoming, outgoing, config),
  );
  server.on('connect', (_request, muxSocket, head) => {
    muxSockets.add(muxSocket);
    muxSocket.once('close', () => muxSockets.delete(muxSocket));
    handleMuxCalls(muxSocket, head, config);
  });
  const socket = await listenPrivately(server);
  return {
    path: socket.path,
    close() {
      for (const muxSocket of muxSockets) muxSocket.destroy();
      return socket.close();
    },
  };
}

async function drain(frames: AsyncIterator<unknown>): Promise<void> {
  for (let next = await frames.next(); next.done !== true;) next = await frames.next();
}
