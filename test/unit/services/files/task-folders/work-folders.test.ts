import { chmod, mkdir, readdir, readFile, rm, stat, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { fail, unwrapResult } from '../../../../../shared/domain/failure.ts';
import { jobId, nodeId } from '../../../../../shared/domain/ids.ts';
import type { StagedEntry } from '../../../../../shared/domain/task.ts';
import { hasReliableCtime } from '../../../../../src-main/adapters/disk/blobs/change-marks.ts';
import { openContentStore } from '../../../../../src-main/adapters/disk/file-content-store.ts';
import type { ContentStore, UnpackOptions } from '../../../../../src-main/ports/content-store.ts';
import {
  attemptFolder,
  type AttemptFolder,
} from '../../../../../src-main/services/files/task-folders/attempt-folder.ts';
import { WorkFolders } from '../../../../../src-main/services/files/task-folders/work-folders.ts';
import { ManualClock, silentLogger } from '../../fakes.ts';
import { makeTemporaryFolder } from '../../../../../src-main/os/own-folders.ts';

const ada = nodeId('ada');
const canReuseFolders = hasReliableCtime(tmpdir());

let root: string;
let store: ContentStore;
let clock: ManualClock;
let folders: WorkFolders;
let shared: StagedEntry[];
/** The number of entries in each `unpack` call. */
let written: number[];
let isFull: boolean;

beforeEach(async () => {
  root = await makeTemporaryFolder('work');
  const real = unwrapResult(await openContentStore(join(root, 'store')));
  written = [];
  isFull = false;
  store = Object.assign(Object.create(real) as ContentStore, {
    reclaim: (folder: string) => real.reclaim(folder),
    strip: real.strip.bind(real),
    unpack: async (entries: readonly StagedEntry[], folder: string, options?: UnpackOptions) => {
      if (isFull && (await readdir(join(root, '1.0.1', 'work')).catch(() => [])).length > 0)
        return fail('disk-full', 'no space left');
      written.push(entries.length);
      return real.unpack(entries, folder, options);
    },
  });
  clock = new ManualClock();
  folders = new WorkFolders({ store, clock, logger: silentLogger });
  const content = unwrapResult(await real.putBytes(Buffer.from('shared')));
  shared = Array.from({ length: 150 }, (_, at) => {
    const path = `in/${at}`;
    return { type: 'file', path, at: 0, mode: 0o644, modifiedMs: 1_000, ...content };
  });
});
afterEach(async () => {
  await folders.stop();
  await rm(root, { recursive: true, force: true });
});

async function begin(index: number, own: readonly StagedEntry[] = []): Promise<AttemptFolder> {
  const folder = attemptFolder(root, { job: jobId(1), index, attempt: 1 });
  await mkdir(root, { recursive: true });
  await folders.prepare(folder, { submitter: ada, shared, own });
  expect(await readdir(join(folder.work, 'in'))).toHaveLength(150);
  return folder;
}

it.runIf(canReuseFolders)('an unmodified folder is reused from task to task without being written again', async () => {
  for (const index of [0, 1, 2, 3]) await folders.release(await begin(index), true);
  expect(written).toEqual([150]);
  await clock.advance(60_000);
  await expect.poll(() => readdir(join(root, '1.3.1'))).toEqual([]);
});

it.runIf(canReuseFolders)('a task that arrives while a folder is being cleared for reuse waits for it', async () => {
  const first = await begin(0);
  const released = folders.release(first, true);
  await begin(1);
  await released;
  expect(written).toEqual([150]);
});

it.runIf(canReuseFolders)('an idle folder is removed when its disk space is needed', async () => {
  const first = await begin(0);
  await folders.release(first, true);
  shared = shared.map((entry) => ({ ...entry, path: entry.path.replace('in/', 'in/x') }));
  isFull = true;
  await begin(1);
  expect(await readdir(first.root)).toEqual([]);
});

it('the file of a task may also be one of the shared inputs', async () => {
  const folder = await begin(0, shared.slice(0, 1));
  expect(await readFile(join(folder.work, 'in', '0'), 'utf8')).toBe('shared');
});

describe('the folder of a short task', () => {
  const prepared = async (index: number, submitter = ada): Promise<AttemptFolder> => {
    const folder = attemptFolder(root, { job: jobId(1), index, attempt: 1 });
    await folders.prepare(folder, { submitter, shared: [], own: [] });
    expect(await readdir(folder.root)).toEqual(['work']);
    expect(await readdir(folder.work)).toEqual([]);
    return folder;
  };

  it('is emptied and reused for the next task', async () => {
    const first = await prepared(0);
    await mkdir(join(first.work, 'closed'));
    await writeFile(join(first.work, 'closed', 'left'), '');
    for (const path of [join(first.work, 'closed'), first.work]) await chmod(path, 0o500);
    const stays = folders.release(first, true, true);
    const next = await prepared(1);
    expect(await stays).toBe(false);
    expect((await stat(next.work)).mode & 0o777).toBe(0o700);
    expect(await readdir(root)).not.toContain('1.0.1');
  });

  it('keeps its output log', async () => {
    const first = await prepared(0);
    await writeFile(first.stdout, 'said');
    const stays = folders.release(first, true, true);
    await prepared(1);
    expect(await stays).toBe(true);
    expect(await readdir(first.root)).toEqual(['stdout']);
  });

  it('is not reused for another submitter, and is removed when no task follows', async () => {
    const first = await prepared(0);
    const stays = folders.release(first, true, true);
    await prepared(1, nodeId('bob'));
    expect(await readdir(first.root)).toEqual(['work']);
    await clock.advance(1_000);
    expect(await stays).toBe(true);
    expect(await readdir(first.root)).toEqual([]);
  });

  it('is not emptied through a symlink that the task has put in its place', async () => {
    const first = await prepared(0);
    await mkdir(join(root, 'precious'));
    await writeFile(join(root, 'precious', 'file'), '');
    await rm(first.work, { recursive: true });
    await symlink(join(root, 'precious'), first.work);
    const stays = folders.release(first, true, true);
    await prepared(1);
    await stays;
    expect(await readdir(join(root, 'precious'))).toEqual(['file']);
    expect(await readdir(first.root)).toEqual([]);
  });
});
