import { setTimeout as sleep } from 'node:timers/promises';

/** How long a subscription's HTTP status is held back while waiting for its first frame or a failure. */
const refusalWithinMs = 250;

/**
 * Throws if a subscription fails before its first frame; the failure would otherwise arrive as an event after status
 * 200. Any other output is returned intact.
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
