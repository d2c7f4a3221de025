import { createHash, randomBytes } from 'node:crypto';
import { appendFile, readdir, readFile, rm, stat, utimes, writeFile } from 'node:fs/promises';
import { writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { unwrapResult } from '../../../../shared/domain/failure.ts';
import type { StagedEntry } from '../../../../shared/domain/task.ts';
import { openContentStore } from '../../../../src-main/adapters/disk/file-content-store.ts';
import { hasReliableCtime } from '../../../../src-main/adapters/disk/blobs/change-marks.ts';
import { pieceBytes } from '../../../../src-main/core/machine/limits.ts';
import type { ContentStore, FileToStore, StoredFile } from '../../../../src-main/ports/content-store.ts';
import { chosenFiles, nothingRetained } from '../../services/fakes.ts';
import { makeTemporaryFolder } from '../../../../src-main/os/own-folders.ts';

describe('files stored as multi-piece or shared blobs', () => {
  let root: string;
  let store: ContentStore;
  beforeEach(async () => {
    root = await makeTemporaryFolder('pieces');
    store = unwrapResult(await openContentStore(join(root, 'store')));
  });
  afterEach(() => rm(root, { recursive: true, force: true }));

  /** Writes files with an old modification time, so that they count as settled. */
  async function files(...contents: readonly Uint8Array[]): Promise<readonly FileToStore[]> {
    const long = new Date(Date.now() - 60_000);
    const paths = contents.map((_, index) => join(root, `file ${String(index)}`));
    for (const [index, path] of paths.entries()) {
      await writeFile(path, contents[index] ?? '');
      await utimes(path, long, long);
    }
    return chosenFiles(...paths);
  }
  const stage = async (list: readonly FileToStore[], mayMove = false) =>
    unwrapResult(await store.stage(list, { hold: store.hold(), mayMove }));
  const asEntry = (file: StoredFile, path: string): StagedEntry => ({
    ...file,
    type: 'file',
    path,
    mode: 0o640,
    modifiedMs: 1_700_000_000_000,
  });

  it('are unpacked unchanged, and small ones share one blob', async () => {
    const contents = [randomBytes(2 * pieceBytes + 7), ...Array.from({ length: 30 }, (_, at) => randomBytes(at * 100))];
    const staged = await stage(await files(...contents));
    expect(new Set(staged.map((file) => file.hash)).size).toBe(2);
    await store.unpack(
      [
        ...staged.map((file, index) => asEntry(file, `deep/${String(index)}`)),
        { type: 'link', path: 'deep/link', target: '0' },
        { type: 'folder', path: 'empty', mode: 0o500, modifiedMs: 1_600_000_000_000 },
      ],
      join(root, 'store', '..'),
    );
    for (const [index, content] of contents.entries())
      expect(content.equals(await readFile(join(root, 'deep', String(index))))).toBe(true);
    const first = await stat(join(root, 'deep', 'link'));
    expect([first.size, first.mode & 0o777, first.mtimeMs]).toEqual([2 * pieceBytes + 7, 0o640, 1_700_000_000_000]);
    const empty = await stat(join(root, 'empty'));
    expect([empty.mode & 0o777, empty.mtimeMs]).toEqual([0o500, 1_600_000_000_000]);
    const placed = await store.place(staged[3] ?? never(), join(root, 'one'), { mode: 0o600, modifiedMs: null });
    expect(placed.ok && contents[3]?.equals(await readFile(join(root, 'one')))).toBe(true);
  });

  it.each([
    ['overwritten', 100, 100],
    ['inserted', 0, 777],
    ['deleted', 777, 0],
  ])('need only the piece in which bytes were %s, when an earlier version is stored', async (_, removed, added) => {
    const before = randomBytes(4 * pieceBytes + 9_999);
    const at = pieceBytes + 5;
    const after = Buffer.concat([before.subarray(0, at), randomBytes(added), before.subarray(at + removed)]);
    const receiver = unwrapResult(await openContentStore(join(root, 'receiver')));
    const first = await files(before);
    await Promise.all([stage(first), receiver.stage(first, { hold: receiver.hold() })]);
    const [blob = never()] = await stage(await files(after));
    const source = (await store.pieced(blob.hash)) ?? never();

    const incoming = unwrapResult(await receiver.receive(blob, source.digests));
    expect([0, 1, 2, 3, 4].filter((index) => !incoming.has(index))).toEqual([1]);
    const piece = new Uint8Array(new SharedArrayBuffer(pieceBytes));
    await source.read(1, piece);
    expect(await incoming.put(1, piece)).toBe(true);
    unwrapResult(await incoming.finish());
    expect(after.equals(await readFile((await receiver.pathOf(blob.hash)) ?? never()))).toBe(true);
  });

  it.each([
    ['that is flushed at once', true],
    ['that flushes each file', false],
  ])('are placed unchanged by the hundred, on a system %s', async (_, atOnce) => {
    const flushed: string[] = [];
    const flushAll = async (path: string): Promise<boolean> => flushed.push(path) > 0 && atOnce;
    store = unwrapResult(await openContentStore(join(root, 'other'), undefined, flushAll));
    const contents = Array.from({ length: 200 }, (_, at) => randomBytes(at));
    const staged = await stage(await files(...contents));
    const parts = staged.map(({ at, bytes }, nth) => {
      const to = join(root, 'out', String(nth % 3), String(nth));
      return { at, bytes, to, mode: nth % 2 === 0 ? 0o640 : 0o400, modifiedMs: 1_700_000_000_000 + nth * 1_000 };
    });
    expect(await store.placeTogether(staged[0]?.hash ?? never(), parts)).toEqual({ ok: true, value: null });
    for (const [nth, { to, mode, modifiedMs }] of parts.entries()) {
      const found = await stat(to);
      expect([found.mode & 0o777, found.mtimeMs]).toEqual([mode, modifiedMs]);
      expect(contents[nth]?.equals(await readFile(to))).toBe(true);
    }
    expect(await readdir(join(root, 'out'), { recursive: true })).toHaveLength(3 + contents.length);
    expect(flushed).toEqual([join(root, 'out', '0')]);
  });

  it('are not read again while the file is unchanged', async () => {
    const list = await files(randomBytes(pieceBytes + 1), Buffer.from('small'));
    const [before, small] = await stage(list);
    const [large] = list;
    if (large === undefined || before === undefined) throw new Error('two files');
    expect(await stage(list)).toEqual([before, small]);
    await appendFile(large.absolute, 'x');
    const [after] = await stage(await chosenFiles(large.absolute));
    expect(after?.hash).not.toBe(before.hash);
    await store.prune(Number.MAX_SAFE_INTEGER, nothingRetained);
    expect((await stage(list))[1]).toEqual(small);
  });

  it.runIf(hasReliableCtime(tmpdir()))('are recognised as unchanged even when they were just created', async () => {
    const path = join(root, 'new');
    await writeFile(path, randomBytes(pieceBytes + 1));
    await sleep(50);
    const list = await chosenFiles(path);
    const read: number[] = [];
    const options = { hold: store.hold(), progress: (bytes: number) => void read.push(bytes) };
    const before = unwrapResult(await store.stage(list, options));
    read.splice(0);
    expect(unwrapResult(await store.stage(list, options))).toEqual(before);
    // Progress is reported in one step, not piece by piece.
    expect(read).toEqual([pieceBytes + 1]);
  });

  it('are read again if modified during the read, and reported if they keep changing', async () => {
    const [file] = await files(randomBytes(3 * pieceBytes));
    if (file === undefined) throw new Error('one file');
    const told: string[] = [];
    let writes = 1;
    const write = (): void => {
      if (writes-- > 0) writeFileSync(file.absolute, Buffer.alloc(1, writes), { flag: 'r+' });
    };
    const options = { hold: store.hold(), progress: write, onUnstableFile: (path: string) => void told.push(path) };
    const [once] = unwrapResult(await store.stage([file], options));
    expect(told).toEqual([]);
    const path = (await store.pathOf(once?.hash ?? never())) ?? '';
    expect((await readFile(path)).equals(await readFile(file.absolute))).toBe(true);
    writes = Number.MAX_SAFE_INTEGER;
    await store.stage([file], options);
    expect(told).toEqual([file.absolute]);
  });

  it('are received piece by piece, and resume from the intact pieces after a restart', async () => {
    const content = randomBytes(2 * pieceBytes + 100);
    const [file] = await stage(await files(content));
    const pieced = file === undefined ? null : await store.pieced(file.hash);
    if (file === undefined || pieced === null) throw new Error('it goes in pieces');
    const other = (): Promise<ContentStore> => openContentStore(join(root, 'other')).then(unwrapResult);
    const piece = (index: number) => {
      const part = content.subarray(index * pieceBytes, (index + 1) * pieceBytes);
      const shared = new Uint8Array(new SharedArrayBuffer(part.length));
      shared.set(part);
      return shared;
    };
    const taking = await other();
    const first = unwrapResult(await taking.receive(file, pieced.digests));
    expect(await first.put(0, piece(0))).toBe(true);
    const lacking = await taking.missingBytes([file]);
    expect(lacking).toBeGreaterThanOrEqual(pieceBytes);
    expect(lacking).toBeLessThan(file.bytes);
    expect(await store.missingBytes([file])).toBe(0);
    expect(await first.put(1, piece(0))).toBe(false);
    expect(await first.put(2, piece(2))).toBe(true);
    await first.close();
    // Simulates a crash that left a piece partly written.
    const [part = ''] = await readdir(join(root, 'other', 'incoming'));
    const damaged = await readFile(join(root, 'other', 'incoming', part));
    await writeFile(join(root, 'other', 'incoming', part), damaged.fill(0, 2 * pieceBytes));
    const again = await other();
    const second = unwrapResult(await again.receive(file, pieced.digests));
    expect([second.has(0), second.has(1), second.has(2)]).toEqual([true, false, false]);
    const seen = await again.pieced(file.hash);
    expect(await seen?.read(0, new Uint8Array(pieceBytes))).toBe(true);
    expect(await seen?.read(1, new Uint8Array(pieceBytes))).toBe(false);
    await second.put(1, piece(1));
    await second.put(2, piece(2));
    expect(unwrapResult(await second.finish())).toMatchObject({ hash: file.hash });
    expect(content.equals(await readFile((await again.pathOf(file.hash)) ?? ''))).toBe(true);
    expect(await readdir(join(root, 'other', 'incoming'))).toEqual([]);
  });

  it('reject piece hashes that do not match the blob', async () => {
    const [file] = await stage(await files(randomBytes(pieceBytes + 1)));
    const wrong = await store.receive(file ?? never(), createHash('sha512').update('x').digest());
    expect(wrong).toMatchObject({ failure: { code: 'corrupt' } });
  });

  it('are moved into the store when the original is no longer needed', async () => {
    const [file] = await files(randomBytes(pieceBytes + 1));
    await stage([file ?? never()], true);
    await expect(stat(file?.absolute ?? '')).rejects.toMatchObject({ code: 'ENOENT' });
  });
});

function never(): never {
  throw new Error('it is there');
}
