import { execFileSync } from 'node:child_process';
import { chmod, mkdir, rm, stat, symlink, utimes, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { unwrapResult } from '../../../../../shared/domain/failure.ts';
import { jobId, nodeId } from '../../../../../shared/domain/ids.ts';
import type { StagedEntry } from '../../../../../shared/domain/task.ts';
import { english } from '../../../../../shared/language/message.ts';
import { openContentStore } from '../../../../../src-main/adapters/disk/file-content-store.ts';
import { fitsInResultList, stagedFile } from '../../../../../src-main/formats/staged-entries.ts';
import { makeTemporaryFolder } from '../../../../../src-main/os/own-folders.ts';
import type { ContentStore } from '../../../../../src-main/ports/content-store.ts';
import { attemptFolder } from '../../../../../src-main/services/files/task-folders/attempt-folder.ts';
import { changesInNewFolder } from '../../../../../src-main/services/files/task-changes/new-folder-changes.ts';
import type { OutputRequest } from '../../../../../src-main/services/files/task-changes/output-patterns.ts';
import { storeResults, type ResultRules } from '../../../../../src-main/services/files/task-changes/store-results.ts';
import { WorkFolders } from '../../../../../src-main/services/files/task-folders/work-folders.ts';
import { ManualClock, silentLogger } from '../../fakes.ts';

let root: string;
let store: ContentStore;

beforeEach(async () => {
  root = await makeTemporaryFolder('changed');
  store = unwrapResult(await openContentStore(join(root, 'store')));
});
afterEach(() => rm(root, { recursive: true, force: true }));

async function taskWith(inputPaths: readonly string[]) {
  const folder = attemptFolder(root, { job: jobId(1), index: 0, attempt: 1 });
  const inputs: StagedEntry[] = [];
  for (const path of inputPaths) {
    const content = unwrapResult(await store.putBytes(Buffer.from(path)));
    inputs.push(stagedFile({ path, mode: 0o644, modifiedMs: 1_000 }, content));
  }
  const folders = new WorkFolders({ store, clock: new ManualClock(), logger: silentLogger });
  await folders.prepare(folder, { submitter: nodeId('ada'), shared: inputs, own: [] });
  const startedAt = Date.now();
  const at = (path: string): string => join(folder.work, path);
  const write = async (path: string): Promise<void> => {
    await mkdir(dirname(at(path)), { recursive: true });
    await writeFile(at(path), path.toUpperCase());
  };
  const results = async (request: Partial<OutputRequest & ResultRules>) => {
    const outputs = { patterns: [], ifUnmatched: 'fail', followsLinksOutside: true, ...request } as const;
    const rules = { alsoReturns: 'nothing', listsAbsent: false, mayMove: false, ...request } as const;
    const changes = await changesInNewFolder(folder.work, { inputs, outputs, startedAt, store });
    const { entries, unreturnable } = await storeResults(changes, rules, { store, hold: store.hold() });
    return { entries, names: entries.map(({ type, path }) => `${type} ${path}`), unreturnable: english(unreturnable) };
  };
  return { at, write, results };
}

it('returns the matches that a task created or changed, and those requested by exact name', async () => {
  const { at, write, results } = await taskWith(['same', 'named', 'edited', 'made-runnable', 'd/same']);
  await write('edited');
  await write('new/one');
  await chmod(at('made-runnable'), 0o755);
  expect((await results({ patterns: ['*', 'named'] })).names).toEqual([
    'file edited',
    'file made-runnable',
    'file named',
    'folder new',
    'file new/one',
  ]);
  expect((await results({ patterns: ['same*', 'd'] })).names).toEqual([]);
  await expect(results({ patterns: ['missing'] })).rejects.toMatchObject({ failure: { code: 'not-found' } });
  expect((await results({ patterns: ['missing', 'edited'], ifUnmatched: 'ignore' })).names).toEqual(['file edited']);
});

it('returns every change but caches, or names those that it leaves out', async () => {
  const { at, write, results } = await taskWith(['same', 'edited', 'gone', 'touched']);
  for (const path of ['edited', 'new', '__pycache__/a.pyc', '.ruff/CACHEDIR.TAG']) await write(path);
  await rm(at('gone'));
  await utimes(at('touched'), 9, 9);
  const names = async (alsoReturns: ResultRules['alsoReturns']) =>
    (await results({ alsoReturns, listsAbsent: true })).names;
  expect(await names('everything')).toEqual(['file edited', 'file new', 'file touched', 'deleted gone']);
  expect(await names('edits')).toEqual(['file edited', 'file touched', 'deleted gone', 'withheld new']);
  expect(await names('nothing')).toEqual(['deleted gone', 'withheld edited', 'withheld new']);
});

it.skipIf(process.platform === 'win32')('makes links portable, and names a pipe that it cannot return', async () => {
  const { at, results } = await taskWith(['d/a']);
  await symlink(at('d/a'), at('d/latest'));
  execFileSync('mkfifo', [at('pipe')]);
  expect(await results({ alsoReturns: 'everything' })).toMatchObject({
    entries: [{ type: 'link', path: 'd/latest', target: 'a' }],
    unreturnable: ['pipe is not a regular file or folder and is left out.'],
  });
  expect((await results({ patterns: ['d/a'] })).unreturnable).toEqual([]);
});

it('restores access to folders that a task made unreadable, and returns the other files where that fails', async () => {
  const { at, write, results } = await taskWith(['barred/input']);
  for (const path of ['closed/inside', 'open']) await write(path);
  await chmod(at('closed'), 0o000);
  // Simulates the permission errors, because these tests may run as root, which can read every folder.
  const listAll = store.statReader.listAll.bind(store.statReader);
  vi.spyOn(store.statReader, 'listAll').mockImplementation(async (paths) => {
    for (const path of paths)
      if (((await stat(path)).mode & 0o700) === 0 || path.endsWith('barred'))
        throw Object.assign(new Error('closed'), { code: 'EACCES', path });
    return listAll(paths);
  });
  expect(await results({ alsoReturns: 'everything', listsAbsent: true })).toMatchObject({
    entries: [{ path: 'closed', mode: 0 }, { path: 'closed/inside' }, { path: 'open' }],
    unreturnable: ['The folder barred could not be read.'],
  });
});

it('takes as many results as fit into the list that the submitter accepts', () => {
  const frames = (count: number, folder: string) => Array.from({ length: count }, (_, at) => ({ path: folder + at }));
  expect(fitsInResultList(frames(250_000, 'frames/'))).toBe(true);
  expect(fitsInResultList(frames(300_001, ''))).toBe(false);
  expect(fitsInResultList(frames(100_000, 'long/'.repeat(100)))).toBe(false);
});
