import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { ok, unwrapResult } from '../../../../shared/domain/failure.ts';
import { type ContentHash, jobId } from '../../../../shared/domain/ids.ts';
import { english } from '../../../../shared/language/message.ts';
import { openContentStore } from '../../../../src-main/adapters/disk/file-content-store.ts';
import { systemClock } from '../../../../src-main/adapters/system/system-clock.ts';
import type { ContentStore } from '../../../../src-main/ports/content-store.ts';
import type { RetentionReasons } from '../../../../src-main/services/disk/retained-blobs.ts';
import { BlobQuota } from '../../../../src-main/services/disk/blob-quota.ts';
import { ManualClock, silentLogger, undoStoreIn } from '../fakes.ts';
import { Workspaces } from '../../../../src-main/services/files/workspaces/workspaces.ts';

const contentBytes = 100_000;

describe('the blobs on a disk', () => {
  let root: string;
  let store: ContentStore;
  let clock: ManualClock;
  let kept: BlobQuota;
  let undo: ReturnType<typeof undoStoreIn>;
  let freeBytes: number;
  let needed: ContentHash[];
  let keepBytes: number | null;

  beforeEach(async () => {
    root = await mkdtemp(join(tmpdir(), 'skein-kept-'));
    clock = new ManualClock();
    freeBytes = 1_024 ** 4;
    needed = [];
    keepBytes = null;
    store = unwrapResult(await openContentStore(root, (_bytes, contentBytes) => kept.ensureSpaceFor(contentBytes)));
    const group = () => ({ jobs: 0, contents: new Set<ContentHash>() });
    undo = undoStoreIn(root, store);
    kept = new BlobQuota({
      undo,
      workspaces: new Workspaces('unused', store, systemClock, silentLogger, () => 2),
      copies: { all: () => [] },
      folder: root,
      keepBytes: () => keepBytes,
      store,
      reasons: async (): Promise<RetentionReasons> => ({
        unfinished: { jobs: 1, contents: new Set(needed) },
        results: group(),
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
    unwrapResult(await store.putBytes(Buffer.alloc(contentBytes, letter))).hash;

  it('shrink to a quarter of the space that would be free without them, a minute after the disk fills up', async () => {
    for (const letter of 'abcd') await put(letter);
    kept.start();
    await clock.advance(0);
    expect(store.bytes).toBe(4 * contentBytes);
    freeBytes = 4 * contentBytes;
    await clock.advance(60_000);
    await kept.enforce();
    expect(store.bytes).toBeLessThanOrEqual(2 * contentBytes);
    expect(store.bytes).toBeGreaterThan(0);
  });

  it('share their quota with the copies for undo only if the user has set it', async () => {
    await put('a');
    freeBytes = 8 * contentBytes;
    await undo.logOf(jobId(1), await put('b'), root).copies.reserve(100 * contentBytes, 0);
    kept.start();
    await clock.advance(0);
    await kept.enforce();
    expect([store.bytes, kept.summary.stays]).toEqual([2 * contentBytes, []]);
    keepBytes = 100 * contentBytes;
    await kept.enforce();
    expect(store.bytes).toBe(0);
  });

  it('are evicted for new blobs unless they are needed', async () => {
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

  it('stay within the limit set by the owner, with an explanation for those that cannot be evicted', async () => {
    kept.start();
    await clock.advance(0);
    needed = [await put('a'), await put('b')];
    const hold = store.hold();
    hold.keep([await put('c')]);
    await put('d');
    expect(english(kept.summary)).toMatchObject({ bytes: 4 * contentBytes, stays: [] });
    keepBytes = contentBytes;
    await clock.advance(60_000);
    await kept.enforce();
    const stays = ['195.3 KiB are needed by 1 unfinished job.', '97.7 KiB are in use right now.'];
    expect(english(kept.summary)).toEqual({ folder: root, bytes: 3 * contentBytes, limitBytes: contentBytes, stays });
    hold.release();
    needed = [];
    await clock.advance(60_000);
    expect(await kept.detail()).toMatchObject({ stays: [] });
    expect(store.bytes).toBeLessThanOrEqual(contentBytes);
  });

  it('are deleted when the owner asks, unless they may still be needed', async () => {
    needed = [await put('a')];
    await put('b');
    expect(await kept.detail()).toMatchObject({ freeableBytes: contentBytes });
    expect(await kept.freeAll()).toBe(contentBytes);
    expect(await kept.detail()).toMatchObject({ bytes: contentBytes, freeableBytes: 0 });
  });
});
