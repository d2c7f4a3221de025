import type { ClientContext, ClientLink } from '@orpc/client';
import type { SkeinClient } from '../../../shared/contract/client.ts';
import { Cancellation } from './cancellation.ts';
import { createCursor, type Cursor } from './cursors.ts';
import type { Connection, Reconnector } from './reconnector.ts';

interface Request {
  readonly path: readonly string[];
  readonly input: unknown;
  readonly signal: AbortSignal | undefined;
}

/**
 * A link whose subscriptions follow the rule for outages, and go on from where they were. `hasBegun` is for those that
 * are a later step of an operation, such as waiting for a job after submitting it.
 */
export const createResumingLink = (reconnector: Reconnector, hasBegun = false): ClientLink<ClientContext> => ({
  async call(path, input, { signal }) {
    const request = { path, input, signal };
    const cursor = createCursor(path.join('.'), input);
    if (cursor !== null) return subscribe(reconnector, request, cursor, hasBegun);
    return send((await reconnector.access.connect(signal)).client, request);
  },
});

/** Waits until the node knows all that the swarm has decided, as every read of values does. */
export const catchUp = (client: SkeinClient, signal: AbortSignal): Promise<unknown> =>
  client.kv.range({ limit: 1, keysOnly: true }, { signal });

function send(client: SkeinClient, { path: [area = '', name = ''], input, signal }: Request): Promise<unknown> {
  type Procedure = (input: unknown, options: object) => Promise<unknown>;
  return Promise.resolve(
    (client as unknown as Record<string, Record<string, Procedure>>)[area]?.[name]?.(input, { signal }),
  );
}

/** Like any link, resolves when the first frame has arrived. */
async function subscribe(
  reconnector: Reconnector,
  request: Request,
  cursor: Cursor,
  hasBegun: boolean,
): Promise<AsyncIterableIterator<unknown>> {
  const subscription = new Cancellation(request.signal);
  const { signal } = subscription;
  const frames = reconnector.follow(signal, readerOf(reconnector, { ...request, signal }, cursor), { hasBegun });
  const read = () =>
    frames.next().catch((error: unknown) => {
      subscription.end();
      throw error;
    });
  const unread = [await read()];
  if (unread[0]?.done === true) signal.throwIfAborted();
  const iterator: AsyncIterableIterator<unknown> = {
    next: async () => unread.pop() ?? read(),
    return() {
      // A generator would first wait for the frame that is being read.
      subscription.end();
      return frames.return();
    },
    [Symbol.asyncIterator]: () => iterator,
  };
  return iterator;
}

function readerOf(reconnector: Reconnector, request: Request & { readonly signal: AbortSignal }, cursor: Cursor) {
  let isResumed = false;
  return async function* ({ client }: Connection): AsyncGenerator {
    const input = isResumed && request.input ? { ...request.input, ...cursor.position() } : request.input;
    const frames = await send(client, { ...request, input }).catch(async (error: unknown) => {
      if (!isResumed || !reconnector.hasCode(error, 'not-found')) throw error;
      // A node that was killed may have lost the end of its log.
      await catchUp(client, request.signal);
      return send(client, { ...request, input });
    });
    try {
      for await (const frame of frames as AsyncIterable<unknown>) {
        isResumed = true;
        if (cursor.advance(frame)) yield frame;
      }
    } catch (error) {
      // A reader that has fallen too far behind subscribes again.
      if (!reconnector.hasCode(error, 'limit-reached') || cursor.mayRepeat === true) throw error;
    }
  };
}
