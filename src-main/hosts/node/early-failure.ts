import { setTimeout as sleep } from 'node:timers/promises';

/** How long the status of a subscription is held back while there is neither a frame nor a failure. */
const refusalWithinMs = 250;

/**
 * Throws the failure of a subscription that is refused before its first frame, which would otherwise be an event after the
 * status 200. Every other output is returned with nothing missing.
 */
export async function throwEarlyFailure(output: unknown): Promise<unknown> {
  if (typeof output !== 'object' || output === null || !(Symbol.asyncIterator in output)) return output;
  const frames = (output as AsyncIterable<unknown>)[Symbol.asyncIterator]();
  const peeked = [frames.next()];
  await Promise.race([...peeked, sleep(refusalWithinMs, undefined, { ref: false })]);
  const resumed: AsyncIterableIterator<unknown> = {
    next: () => peeked.pop() ?? frames.next(),
    return: async () => (await frames.return?.()) ?? { done: true, value: undefined },
    [Symbol.asyncIterator]: () => resumed,
  };
  return resumed;
}
