import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { ok, valueOf } from '../../../shared/domain/failure.ts';
import type { ContentHash } from '../../../shared/domain/ids.ts';
import { openContentStore } from '../../../src-main/adapters/disk/file-content-store.ts';
import type { ContentStore } from '../../../src-main/ports/content-store.ts';
import type { Reasons } from '../../../src-main/services/disk/kept-contents.ts';
import { KeptSpace } from '../../../src-main/services/disk/kept-space.ts';
import { ManualClock, silentLogger } from './fakes.ts';

const contentBytes = 100_000;

describe('the contents on a disk', () => {
  let root: string;
  let store: ContentStore;
  let clock: ManualClock;
  let kept: KeptSpace;
  let freeBytes: number;
  let needed: ContentHash[];
  let keepBytes: number | null;

  beforeEach(async () => {
    root = await mkdtemp(join(tmpdir(), 'skein-kept-'));
    clock = new ManualClock();
    freeBytes = 1_024 ** 4;
    needed = [];
    keepBytes = null;
    store = valueOf(await openContentStore(root, (_bytes, contentBytes) => kept.roomFor(contentBytes)));
    const group = () => ({ jobs: 0, contents: new Set<ContentHash>() });
    kept = new KeptSpace({
      folder: root,
      keepBytes: () => keepBytes,
      store,
      reasons: async (): Promise<Reasons> => ({
        unfinished: { jobs: 1, contents: new Set(needed) },
        results: group(),
        messages: new Set(),
        again: group(),
        lists: new Set(),
      }),
      space: async () => ok({ freeBytes, totalBytes: 1_024 ** 4 }),
      clock,
      logger: silentLogger,
    });
  });

  afterEach(async () => {
    kept.stop();
    await rm(root, { recursive: true, force: true, maxRetries: 5 });
  });

  const put = async (letter: string): Promise<ContentHash> =>
    valueOf(await store.putBytes(Buffer.alloc(contentBytes, letter))).hash;

  it('take a quarter of what would be free without them, a minute after the disk has filled up', async () => {
    for (const letter of 'abcd') await put(letter);
    kept.start();
    await clock.advance(0);
    expect(store.bytes).toBe(4 * contentBytes);
    freeBytes = 4 * contentBytes;
    await clock.advance(60_000);
    await kept.keepWithin();
    expect(store.bytes).toBeLessThanOrEqual(2 * contentBytes);
    expect(store.bytes).toBeGreaterThan(0);
  });

  it('make room for those that arrive, but for what is needed', async () => {
    freeBytes = 12 * contentBytes;
    kept.start();
    await clock.advance(0);
    needed = [await put('a')];
    for (const letter of 'bcdefgh') {
      await put(letter);
      expect(store.bytes).toBeLessThanOrEqual(kept.limitBytes);
    }
    expect(await store.has(needed[0] as ContentHash)).toBe(true);
  });

  it('keep to what the owner allows, and say in words what stays all the same', async () => {
    kept.start();
    await clock.advance(0);
    needed = [await put('a'), await put('b')];
    const hold = store.hold();
    hold.keep([await put('c')]);
    await put('d');
    expect(kept.shown).toMatchObject({ bytes: 4 * contentBytes, stays: [] });
    keepBytes = contentBytes;
    await clock.advance(60_000);
    await kept.keepWithin();
    const stays = ['195.3 KiB are needed by 1 unfinished job.', '97.7 KiB are in use right now.'];
    expect(kept.shown).toEqual({ folder: root, bytes: 3 * contentBytes, limitBytes: contentBytes, stays });
    hold.release();
    needed = [];
    await clock.advance(60_000);
    expect(await kept.detail()).toMatchObject({ stays: [] });
    expect(store.bytes).toBeLessThanOrEqual(contentBytes);
  });

  it('go when the owner asks for it, as far as nobody may still want them', async () => {
    needed = [await put('a')];
    await put('b');
    expect(await kept.detail()).toMatchObject({ freeableBytes: contentBytes });
    expect(await kept.freeAll()).toBeGreaterThanOrEqual(contentBytes);
    expect(await kept.detail()).toMatchObject({ bytes: contentBytes, freeableBytes: 0 });
  });
});
