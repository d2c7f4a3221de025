import { PassThrough, Readable } from 'node:stream';
import { expect, it } from 'vitest';
import { ReplayableInput } from '../../../../src-main/services/jobs/run/admit/replayable-input.ts';

it('gives a second reader what the first has taken, and what it was waiting for', async () => {
  const source = new PassThrough({ objectMode: true });
  const input = new ReplayableInput(source);
  const first = input.read();
  source.write(Buffer.from('a'));
  await first.next();
  const waiting = first.next();
  const second = Array.fromAsync(input.read(), String);
  source.write(Buffer.from('b'));
  await waiting;
  source.end(Buffer.from('c'));
  expect(await second).toEqual(['a', 'b', 'c']);
});

it('passes a long stream on whole, without keeping it', async () => {
  const chunks = Array.from({ length: 40 }, (_, at) => Buffer.alloc(65_536, at));
  const input = new ReplayableInput(Readable.from(chunks));
  expect(Buffer.concat(await Array.fromAsync(input.read())).equals(Buffer.concat(chunks))).toBe(true);
  expect(input.isReplayable).toBe(false);
});
