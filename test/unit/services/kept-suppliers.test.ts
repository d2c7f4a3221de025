import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { ok, valueOf } from '../../../shared/domain/failure.ts';
import { nodeId, type ContentHash } from '../../../shared/domain/ids.ts';
import { openContentStore } from '../../../src-main/adapters/disk/file-content-store.ts';
import { supportedLevel } from '../../../src-main/core/levels/feature-levels.ts';
import type { ContentStore } from '../../../src-main/ports/content-store.ts';
import type { Line } from '../../../src-main/ports/lines.ts';
import { ContentExchange } from '../../../src-main/services/files/content-exchange.ts';
import { ManualClock, silentLogger } from './fakes.ts';
import { StreamSwitch } from './paired-streams.ts';

const [submitter, worker] = [nodeId('submitter'), nodeId('worker')];
const network = new StreamSwitch();
const clock = new ManualClock();
/** That the worker opened. */
const lines: Line[] = [];
let root: string;
let from: ContentStore;
let to: ContentExchange;

beforeAll(async () => {
  root = await mkdtemp(join(tmpdir(), 'skein-kept-'));
  const machine = async (self: typeof submitter): Promise<[ContentStore, ContentExchange]> => {
    const store = valueOf(await openContentStore(join(root, self)));
    const ownLines = network.linesOf(self);
    const exchange = new ContentExchange({
      store,
      lines: {
        ...ownLines,
        open: async (...asked) => {
          const line = await ownLines.open(...asked);
          lines.push(line);
          return line;
        },
      },
      streams: network.of(self),
      clock,
      logger: silentLogger,
      level: () => supportedLevel,
      jobs: () => [],
      table: { provide: () => Promise.resolve(ok(null)), providers: () => Promise.resolve([]) },
      ping: () => Promise.resolve(ok(1)),
    });
    return [store, exchange];
  };
  [from] = await machine(submitter);
  [, to] = await machine(worker);
});
afterAll(() => rm(root, { recursive: true, force: true }));

const fetchNew = async (text: string, isLittle = true): Promise<boolean> => {
  const { hash }: { hash: ContentHash } = valueOf(await from.putBytes(Buffer.from(text)));
  const signal = AbortSignal.timeout(10_000);
  return (await to.fetch([hash], { sources: () => [submitter], signal, isLittle })).ok;
};

it('keeps a line for the next documents, until nobody wants any or it has broken', async () => {
  expect([await fetchNew('one'), await fetchNew('two')]).toEqual([true, true]);
  expect(lines).toHaveLength(1);
  lines[0]?.close();
  expect([await fetchNew('three'), await fetchNew('four')]).toEqual([true, true]);
  expect(lines).toHaveLength(2);
  await clock.advance(60_000);
  expect(await fetchNew('five')).toBe(true);
  expect(lines).toHaveLength(3);
});

it('keeps as many lines for files as were used at once, for a moment', async () => {
  const before = lines.length;
  const fetchAll = (...texts: string[]): Promise<boolean[]> => Promise.all(texts.map((text) => fetchNew(text, false)));
  const fetched = [];
  for (const round of 'abcde') fetched.push(...(await fetchAll(`${round}1`, `${round}2`)));
  expect(fetched).toEqual(Array.from({ length: 10 }, () => true));
  expect(lines.length - before).toBeLessThanOrEqual(2);
  await clock.advance(1_000);
  for (const line of lines.slice(before)) await expect(line.read(new Uint8Array(1))).rejects.toThrow();
  expect(await fetchAll('later')).toEqual([true]);
});
