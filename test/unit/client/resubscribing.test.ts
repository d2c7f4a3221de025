import { expect, it } from 'vitest';
import { ConnectionLostError, resubscribing } from '../../../src-main/hosts/client/node-link.ts';
import { SkeinError } from '../../../src-main/hosts/client/skein-error.ts';

/** A subscription that yields `from` to `to`, then ends or throws `error`. */
async function* numbers(from: number, to: number, error?: Error): AsyncGenerator<number> {
  for (let number = from; number <= to; number++) yield number;
  if (error !== undefined) throw error;
}

const tooSlow = new SkeinError({ code: 'limit-reached', message: 'unread for too long' });
const broken = new ConnectionLostError({ code: 'not-running', message: 'the node stopped' });

it('resumes where it left off after a disconnect, an end or a slow reader, until it is aborted', async () => {
  const leaving = new AbortController();
  const endings = [broken, undefined, tooSlow, undefined];
  let told = 0;
  const subscribe = () => Promise.resolve(numbers(told + 1, told + 2, endings.shift()));
  for await (const number of resubscribing(subscribe, leaving.signal)) {
    expect(number).toBe(told + 1);
    told = number;
    if (number === 8) leaving.abort();
  }
  expect(told).toBe(8);
  expect(endings).toEqual([]);
});

it('rethrows other errors, including a limit reached before any frame arrived', async () => {
  const refused = () => Promise.reject(tooSlow);
  await expect(resubscribing(refused, new AbortController().signal).next()).rejects.toBe(tooSlow);
});
