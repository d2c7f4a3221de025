import { chmod, mkdir, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { unwrapResult } from '../../../../../shared/domain/failure.ts';
import { nodeId } from '../../../../../shared/domain/ids.ts';
import type { StagedEntry } from '../../../../../shared/domain/task.ts';
import { english } from '../../../../../shared/language/message.ts';
import { openContentStore } from '../../../../../src-main/adapters/disk/file-content-store.ts';
import type { ContentStore } from '../../../../../src-main/ports/content-store.ts';
import { attemptFolder, storeOutputs } from '../../../../../src-main/services/files/task-folders/attempt-folder.ts';
import { stagedFile } from '../../../../../src-main/formats/staged-entries.ts';
import { WorkFolders } from '../../../../../src-main/services/files/task-folders/work-folders.ts';
import { testFileStats, ManualClock, silentLogger } from '../../fakes.ts';
import { makeTemporaryFolder } from '../../../../../src-main/os/own-folders.ts';

let root: string;
let store: ContentStore;

beforeEach(async () => {
  root = await makeTemporaryFolder('changed');
  store = unwrapResult(await openContentStore(join(root, 'store')));
});
afterEach(() => rm(root, { recursive: true, force: true }));

it('counts only the files that a task created, not its inputs, against the output limit', async () => {
  const folder = attemptFolder(root, { job: 2, index: 0, attempt: 1 } as Parameters<typeof attemptFolder>[1]);
  const content = unwrapResult(await store.putBytes(Buffer.from('x')));
  const inputs = Array.from({ length: 101 }, (_, at) =>
    stagedFile({ path: `in/${at}`, mode: 0o644, modifiedMs: 1_000 }, content),
  );
  const folders = new WorkFolders({ store, clock: new ManualClock(), logger: silentLogger });
  await folders.prepare(folder, { submitter: nodeId('ada'), shared: inputs, own: [] });
  await writeFile(join(folder.work, 'new'), 'new');
  const options = { store, hold: store.hold(), limit: 100, inputs, needsEveryPattern: true };
  expect(unwrapResult(await storeOutputs(folder, ['*'], options)).entries.map(({ path }) => path)).toEqual(['new']);
  expect(await storeOutputs(folder, ['*'], { ...options, inputs: inputs.slice(0, 1) })).toMatchObject({
    ok: false,
    failure: { code: 'limit-reached' },
  });
});

it('restores access to folders that a task made unreadable, and returns the other outputs where that fails', async () => {
  const folder = attemptFolder(root, { job: 3, index: 0, attempt: 1 } as Parameters<typeof attemptFolder>[1]);
  const closed = new Set(['closed', 'barred'].map((name) => join(folder.work, name)));
  for (const path of closed) {
    await mkdir(path, { recursive: true });
    await writeFile(join(path, 'inside'), 'x');
    await chmod(path, 0o000);
  }
  await writeFile(join(folder.work, 'open'), 'x');
  // Simulates the permission errors, because these tests may run as root, which can read every folder.
  vi.spyOn(store.statReader, 'list').mockImplementation(async (path, most) => {
    const isClosed = closed.has(path) && ((await stat(path)).mode & 0o700) === 0;
    if (isClosed || path.endsWith('barred')) throw Object.assign(new Error('closed'), { code: 'EACCES' });
    return testFileStats.list(path, most);
  });
  const options = { store, hold: store.hold(), inputs: [], needsEveryPattern: true };
  const { entries, remarks } = unwrapResult(await storeOutputs(folder, ['*'], options));
  expect(entries.map(({ path }) => path)).toEqual(['barred', 'closed', 'closed/inside', 'open']);
  expect(english(remarks)).toEqual(['The folder barred could not be read.']);
});

it('returns the files that a task created or changed, and those requested by exact name', async () => {
  const folder = attemptFolder(root, { job: 1, index: 0, attempt: 1 } as Parameters<typeof attemptFolder>[1]);
  const inputs: StagedEntry[] = [];
  for (const path of ['same', 'named', 'edited', 'made-runnable', 'd/same']) {
    const content = unwrapResult(await store.putBytes(Buffer.from(path)));
    inputs.push(stagedFile({ path, mode: 0o644, modifiedMs: 1_000 }, content));
  }
  const folders = new WorkFolders({ store, clock: new ManualClock(), logger: silentLogger });
  await folders.prepare(folder, { submitter: nodeId('ada'), shared: inputs, own: [] });
  await writeFile(join(folder.work, 'edited'), 'EDITED');
  await chmod(join(folder.work, 'made-runnable'), 0o755);
  await mkdir(join(folder.work, 'new'));
  await writeFile(join(folder.work, 'new', 'one'), 'new');
  const options = { store, hold: store.hold(), inputs };
  const paths = async (patterns: string[], needsEveryPattern: boolean) =>
    unwrapResult(await storeOutputs(folder, patterns, { ...options, needsEveryPattern })).entries.map(
      ({ type, path }) => `${type} ${path}`,
    );
  expect((await paths(['*', 'named'], true)).filter((entry) => entry.startsWith('file'))).toEqual([
    'file edited',
    'file made-runnable',
    'file named',
    'file new/one',
  ]);
  expect(await paths(['same*', 'd'], true)).toEqual([]);
  expect(await storeOutputs(folder, ['missing'], { ...options, needsEveryPattern: true })).toMatchObject({ ok: false });
  expect(await paths(['missing', 'edited'], false)).toEqual(['file edited']);
});
