import { createHash, randomBytes } from 'node:crypto';
import { readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { unwrapResult } from '../../../../shared/domain/failure.ts';
import { contentHash, type ContentHash } from '../../../../shared/domain/ids.ts';
import { openContentStore } from '../../../../src-main/adapters/disk/file-content-store.ts';
import type { ContentStore, StoredFile } from '../../../../src-main/ports/content-store.ts';
import { chosenFiles } from '../../services/fakes.ts';
import { makeTemporaryFolder } from '../../../../src-main/os/own-folders.ts';

const bytes = 64 * 1_024 * 1_024 + 3;
const modifiedMs = 1_700_000_000_000;

describe('exporting a large blob to a file', () => {
  let root: string;
  let store: ContentStore;
  let film: StoredFile;
  const content = randomBytes(bytes);
  const keeping = (...hashes: ContentHash[]) => ({
    mode: 0o640,
    modifiedMs,
    retainedBlobs: () => Promise.resolve({ needed: new Set(hashes), useful: new Set<ContentHash>() }),
  });
  const place = async (name: string, options = keeping()) => {
    expect(await store.place(film, join(root, name), options)).toEqual({ ok: true, value: null });
    return stat(join(root, name));
  };
  const isWhole = async (path: string) => content.equals(await readFile(path));

  beforeEach(async () => {
    root = await makeTemporaryFolder('departures');
    store = unwrapResult(await openContentStore(join(root, 'store')));
    await writeFile(join(root, 'made'), content);
    const hold = store.hold();
    const staged = unwrapResult(await store.stage(await chosenFiles(join(root, 'made')), { hold, mayMove: true }));
    film = staged[0] ?? expect.unreachable();
    hold.release();
  });
  afterEach(() => rm(root, { recursive: true, force: true }));

  it('moves the stored file out of the store when nothing else needs the blob', async () => {
    const { ino } = await stat((await store.pathOf(film.hash)) ?? '');
    const file = await place('film');
    expect([file.ino, file.mode & 0o777, file.mtimeMs]).toEqual([ino, 0o640, modifiedMs]);
    expect([await store.has(film.hash), store.bytes]).toEqual([false, 0]);
    store.placed([film.hash]);
    expect([(await stat(join(root, 'film'))).nlink, await readdir(join(root, 'store', 'incoming'))]).toEqual([1, []]);
    expect(await isWhole(join(root, 'film'))).toBe(true);
  });

  it('works without piece hashes, which blobs from earlier versions lack', async () => {
    const hash = contentHash(createHash('sha256').update(content).digest('hex'));
    film = { ...film, ...unwrapResult(await store.putStream({ hash, bytes }, Readable.from([content]))) };
    const { ino } = await stat((await store.pathOf(hash)) ?? '');
    expect((await place('film')).ino).toBe(ino);
    store.placed([hash]);
    expect([await store.has(hash), await readdir(join(root, 'store', 'incoming'))]).toEqual([false, []]);
  });

  it('copies the blob while it is needed or held elsewhere', async () => {
    expect((await place('needed', keeping(film.hash))).nlink).toBe(1);
    const hold = store.hold();
    hold.keep([film.hash]);
    expect((await place('held')).nlink).toBe(1);
    expect(await store.has(film.hash)).toBe(true);
  });

  it('creates two independent files when the blob is exported twice', async () => {
    const one = await place('one');
    const other = await place('other');
    expect(one.ino).not.toBe(other.ino);
    expect(await isWhole(join(root, 'other'))).toBe(true);
  });

  it('returns the blob to the store after a stop before the export was recorded, even if the file was edited', async () => {
    await place('film');
    store = unwrapResult(await openContentStore(join(root, 'store')));
    await writeFile(join(root, 'film'), 'edited', { flag: 'r+' });
    expect(store.bytes).toBe(bytes);
    await place('again');
    expect(await isWhole(join(root, 'again'))).toBe(true);
  });
});
