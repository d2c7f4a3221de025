import { readdir, utimes, writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { describe, expect, it, vi } from 'vitest';
import { contentHash, jobId } from '../../../../../shared/domain/ids.ts';
import { english } from '../../../../../shared/language/message.ts';
import { systemClock } from '../../../../../src-main/adapters/system/system-clock.ts';
import { FolderHistory } from '../../../../../src-main/services/files/history/folder-history.ts';
import { UndoStore } from '../../../../../src-main/services/files/history/undo-store.ts';
import { removeTree } from '../../../../../src-main/os/own-folders.ts';
import { describeText, digestOfText } from '../../../../../src-main/services/files/history/versions.ts';
import { silentLogger, undoStoreIn } from '../../fakes.ts';
import { temporaryStore } from '../../temporary-store.ts';

vi.mock('../../../../../src-main/os/own-folders.ts', { spy: true });

const dayMs = 24 * 3_600_000;

async function setAge(path: string, days: number): Promise<void> {
  const then = new Date(Date.now() - days * dayMs);
  await utimes(path, then, then);
}

async function home() {
  const { root, store } = await temporaryStore();
  const open = (limitBytes?: number) => undoStoreIn(root, store, limitBytes);
  return {
    open,
    /** Gives a job ten bytes of copies. Returns the path of its log, which a crash may have kept from being written. */
    async keepCopy(job: number, ageDays: number, { hasLog = true, changesFolder = false } = {}): Promise<string> {
      const log = open().logOf(jobId(job), contentHash('7'.repeat(64)), root);
      await log.copies.reserve(10, 10);
      await writeFile(join(log.copies.path, 'copy'), '0123456789');
      if (hasLog) await log.add([{ kind: 'succeeded' }]);
      if (changesFolder) await log.add([{ kind: 'placed', task: 0, path: 'a', before: null, after: null }]);
      const path = join(dirname(log.copies.path), basename(log.copies.path, '.copies'));
      await setAge(hasLog ? path : log.copies.path, ageDays);
      return path;
    },
    async jobsWithCopies(): Promise<number[]> {
      const names = await readdir(join(root, '.skein-undo'));
      return names.flatMap((name) => (name.endsWith('.copies') ? Number.parseInt(name) : [])).sort();
    },
  };
}

describe('the copies for undo', () => {
  it('give way to a lower limit job by job, the oldest first', async () => {
    const { open, keepCopy, jobsWithCopies } = await home();
    await keepCopy(1, 1);
    await keepCopy(2, 3);
    await keepCopy(3, 2, { hasLog: false });
    await open(30).tidy();
    expect(await jobsWithCopies()).toEqual([1, 2, 3]);
    await open(29).tidy();
    expect(await jobsWithCopies()).toEqual([1, 3]);
    const undo = open(10);
    await undo.tidy();
    expect([await jobsWithCopies(), undo.bytes]).toEqual([[1], 10]);
  });

  it('give way in the order of the changes, although the clock was set back between them', async () => {
    const { open, keepCopy, jobsWithCopies } = await home();
    await keepCopy(1, 1, { changesFolder: true });
    await keepCopy(2, 3, { changesFolder: true });
    await open(10).tidy();
    expect(await jobsWithCopies()).toEqual([2]);
  });

  it.each([
    ['expire', 8, Infinity],
    ['give way to a lower limit', 1, 0],
  ])('%s although an older job has a copy that cannot be deleted', async (_, ageDays, limitBytes) => {
    const { open, keepCopy, jobsWithCopies } = await home();
    await keepCopy(1, ageDays + 1);
    await keepCopy(2, ageDays);
    vi.mocked(removeTree).mockRejectedValueOnce(Object.assign(new Error('EPERM'), { code: 'EPERM' }));
    await open(limitBytes).tidy();
    expect(await jobsWithCopies()).toEqual([1]);
    await open(0).tidy();
    expect(await jobsWithCopies()).toEqual([]);
  });

  it('give way to a full disk only if that frees enough', async () => {
    const { open, keepCopy, jobsWithCopies } = await home();
    await keepCopy(1, 2);
    await keepCopy(2, 1);
    expect([await open().freeSpace(21), await jobsWithCopies()]).toEqual([0, [1, 2]]);
    expect([await open().freeSpace(5), await jobsWithCopies()]).toEqual([10, [2]]);
  });

  it('are reported with the cause if they end early, also after a restart, but not if they expire', async () => {
    const { open, keepCopy } = await home();
    await keepCopy(1, 8);
    await keepCopy(2, 3);
    await keepCopy(3, 2);
    await open().tidy();
    await open().freeSpace(5);
    await open(0).tidy();
    const undo = open();
    await undo.tidy();
    expect(english(undo.lostCopies)).toEqual([
      expect.stringMatching(/^The disk was full.*: 2$/),
      expect.stringMatching(/exceeded the disk limit.*: 3$/),
    ]);
    const logs = (await undo.list()).toSorted((one, other) => one.job - other.job);
    const histories = await Promise.all(logs.map(({ log }) => FolderHistory.read(log)));
    expect(histories.map(({ evictionCause }) => evictionCause)).toEqual([undefined, 'disk-full', 'limit']);
  });

  it('do not fill the disk if they need space, whereas hard links always fit', async () => {
    const { root, store } = await temporaryStore();
    let freeBytes = 100;
    const { copies } = new UndoStore({
      home: root,
      store,
      limitBytes: () => Infinity,
      makeRoom: (bytes) => Promise.resolve(bytes <= freeBytes),
      clock: systemClock,
      logger: silentLogger,
    }).logOf(jobId(1), contentHash('7'.repeat(64)), root);
    while (await copies.reserve(10, 10)) freeBytes -= 10;
    expect([freeBytes, await copies.reserve(1_000, 0)]).toEqual([50, true]);
  });

  it('are outlived by their log for a week', async () => {
    const { open, keepCopy, jobsWithCopies } = await home();
    const log = await keepCopy(1, 7.1);
    await open().tidy();
    await open().tidy();
    expect([await jobsWithCopies(), (await open().list()).length]).toEqual([[], 1]);
    await setAge(log, 7.1);
    await open().tidy();
    expect(await open().list()).toEqual([]);
  });
});

it('describes appended text by its first line, however long that is', async () => {
  const { root } = await temporaryStore();
  const path = join(root, 'list');
  const head = `${'a'.repeat(100_000)}\n`;
  const text = head + 'b\n'.repeat(100_000);
  await writeFile(path, `old\n${text}`);
  expect(await describeText({ path, at: 4, bytes: text.length })).toEqual({
    bytes: text.length,
    digest: digestOfText(Buffer.from(text)),
    head: digestOfText(Buffer.from(head)),
    isLines: true,
  });
});
