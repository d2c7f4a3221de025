import { mkdir, mkdtemp, readdir, readFile, rm, utimes, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { unwrapResult } from '../../../../../shared/domain/failure.ts';
import { contentHash, jobId } from '../../../../../shared/domain/ids.ts';
import { openContentStore } from '../../../../../src-main/adapters/disk/file-content-store.ts';
import type { Version } from '../../../../../src-main/formats/change-log.ts';
import type { ContentStore } from '../../../../../src-main/ports/content-store.ts';
import { KeyedMutex } from '../../../../../src-main/services/common/concurrency.ts';
import { applyChanges } from '../../../../../src-main/services/files/changes/apply-changes.ts';
import { ChangeRun } from '../../../../../src-main/services/files/changes/change-run.ts';
import { FolderHistory } from '../../../../../src-main/services/files/history/folder-history.ts';
import { undoChanges } from '../../../../../src-main/services/files/changes/undo-changes.ts';
import { readPaths } from '../../../../../src-main/services/files/history/read-paths.ts';
import { describeText } from '../../../../../src-main/services/files/history/versions.ts';
import { FolderWriter } from '../../../../../src-main/services/files/writer/folder-writer.ts';
import { undoStoreIn } from '../../fakes.ts';

/** Counts the operations that change a disk. From the `crashAt`th on they fail, as if the process had died. */
const disk = { writes: 0, crashAt: Infinity };

function crashWhenTold({ userFiles }: ContentStore): void {
  const perform = userFiles.perform.bind(userFiles);
  vi.spyOn(userFiles, 'perform').mockImplementation(async (operations) => {
    const results = [];
    for (const operation of operations) {
      if (++disk.writes >= disk.crashAt) throw new Error('crash');
      results.push(...(await perform([operation])));
    }
    return results;
  });
}

const before = { 'edited.txt': 'old', 'gone/a.txt': 'a', 'log.txt': 'one\n', 'held.txt': 'given' };
const delivered = {
  ...before,
  'edited.txt': 'new',
  'made/a.txt': 'a',
  'log.txt': 'one\ntwo\n',
  'held (from job 7).txt': 'edit',
};
const applied = { 'edited.txt': 'new', 'made/a.txt': 'a', 'log.txt': 'one\ntwo\n', 'held.txt': 'edit' };
const manifest = contentHash('7'.repeat(64));

let root: string;
let store: ContentStore;
let copies = 0;

beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'skein-undo-'));
  store = unwrapResult(await openContentStore(join(root, 'store')));
  crashWhenTold(store);
});

afterEach(() => rm(root, { recursive: true, force: true }));

/** A folder to which a job's results have been delivered, with the job's log. */
async function deliveredJob() {
  const home = join(root, String(copies++));
  const folder = join(home, 'work');
  const put = async (name: string, text: string): Promise<Version> => {
    const path = join(folder, name);
    await mkdir(dirname(path), { recursive: true });
    await rm(path, { force: true });
    await writeFile(path, text);
    return (await readPaths(store.userFiles, [path]))[0]!.version!;
  };
  const given: Record<string, Version> = {};
  for (const [name, text] of Object.entries(before)) given[name] = await put(name, text);
  const log = undoStoreIn(home, store).logOf(jobId(7), manifest, folder);
  await new FolderWriter(log, store).copies.compose([{ path: join(folder, 'edited.txt'), at: 0, bytes: 3 }], 0o644);
  const made = await put('made/a.txt', 'a');
  const edit = await put('held (from job 7).txt', 'edit');
  const task = 0;
  await put('log.txt', 'one\ntwo\n');
  const { isLines: _, ...text } = await describeText({ path: join(folder, 'log.txt'), at: 4, bytes: 4 });
  const deleted = (path: string, version: Version) => ({ path, given: version, isFromHere: true, isShared: false });
  await log.add([
    { kind: 'placed', task, path: 'edited.txt', before: given['edited.txt']!, after: await put('edited.txt', 'new') },
    { kind: 'placed', task, path: 'made', before: null, after: { type: 'folder', mode: 0o755 } },
    { kind: 'placed', task, path: 'made/a.txt', before: null, after: made },
    { kind: 'appended', task, path: 'log.txt', offset: 4, text, before: given['log.txt'] },
    {
      kind: 'edited',
      task,
      path: 'held.txt',
      given: given['held.txt']!,
      after: edit,
      beside: 'held (from job 7).txt',
      isAppend: false,
    },
    { kind: 'placed', task, path: 'held (from job 7).txt', before: null, after: edit },
    {
      kind: 'deleted',
      task,
      withheld: [],
      hasFailed: false,
      files: [deleted('gone/a.txt', given['gone/a.txt']!), deleted('gone', { type: 'folder', mode: 0o755 })],
      results: [{ path: 'made/a.txt', version: made }],
    },
  ]);
  return {
    home,
    /** Opens everything anew, as after a restart. */
    async run(action: 'apply' | 'undo') {
      const opened = undoStoreIn(home, store).logOf(jobId(7), manifest, folder);
      const run = new ChangeRun(opened, await FolderHistory.read(opened), {
        store,
        mutex: new KeyedMutex(),
        isPreview: false,
      });
      await (action === 'undo'
        ? undoChanges(run)
        : applyChanges(run, { hasJobSucceeded: async () => true, isRequested: true }));
      return run.report;
    },
    async files() {
      const entries = (await readdir(folder, { recursive: true, withFileTypes: true })).filter((entry) =>
        entry.isFile(),
      );
      const paths = entries.map(({ parentPath, name }) => join(parentPath, name));
      return Object.fromEntries(
        await Promise.all(paths.map(async (path) => [log.nameOf(path), await readFile(path, 'utf8')])),
      );
    },
  };
}

describe('apply and undo', () => {
  it.each([
    [[], 'apply'],
    [[], 'undo'],
    [['apply'], 'undo'],
    [['apply', 'undo'], 'apply'],
  ] as const)('lose nothing after %j if %s crashes at any write', { timeout: 120_000 }, async (earlier, action) => {
    for (let crashAt = 1, hasCrashed = true; hasCrashed; crashAt++) {
      const job = await deliveredJob();
      expect(await job.files()).toEqual(delivered);
      for (const each of earlier) await job.run(each);
      Object.assign(disk, { writes: 0, crashAt });
      await job.run(action).catch(() => undefined);
      hasCrashed = disk.writes >= crashAt;
      disk.crashAt = Infinity;
      // Either way must work from where the crash has left the folder.
      for (const next of crashAt % 2 === 0 ? (['apply', 'undo'] as const) : (['undo', 'apply'] as const)) {
        const { left } = await job.run(next);
        expect({ left, files: await job.files() }, `${next} after write ${crashAt}`).toEqual({
          left: [],
          files: next === 'undo' ? before : applied,
        });
      }
    }
  });

  it('name what has expired after seven days, and then keep the results that replaced it', async () => {
    const job = await deliveredJob();
    await job.run('apply');
    const [log] = (await readdir(join(job.home, '.skein-undo'))).sort();
    const age = async (days: number) => {
      const then = new Date(Date.now() - days * 24 * 3_600_000);
      await utimes(join(job.home, '.skein-undo', log!), then, then);
      const undo = undoStoreIn(job.home, store);
      await undo.tidy();
      return undo.bytes;
    };
    expect(await age(6.9)).toBeGreaterThan(0);
    expect(await age(7.1)).toBe(0);
    const { left } = await job.run('undo');
    expect(left.map(({ name, reason }) => `${name} ${reason}`)).toEqual([
      'edited.txt expired',
      'gone/a.txt expired',
      'held.txt expired',
      'made/a.txt source-gone',
    ]);
    expect(await job.files()).toEqual({ ...applied, 'log.txt': 'one\n' });
  });
});
