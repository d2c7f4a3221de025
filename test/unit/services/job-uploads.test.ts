import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { submissionSchema, type Submission } from '../../../shared/contract/tasks.ts';
import { JobUploads } from '../../../src-main/services/files/job-uploads.ts';
import { Uploads } from '../../../src-main/services/files/uploads.ts';
import { ManualClock, silentLogger } from './fakes.ts';

const upload = '0123abcd-0000-4000-8000-000000000000';
const dayMs = 24 * 3_600_000;
let root: string;
let clock: ManualClock;
let planned: string[];
let uploads: Uploads;
let kept: JobUploads;

beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'skein-uploads-'));
  vi.stubEnv('HOME', root);
  vi.stubEnv('XDG_CONFIG_HOME', '');
  clock = new ManualClock();
  clock.moveWall(Date.now() - clock.wall());
  planned = [];
  uploads = new Uploads(join(root, 'coming'), clock);
  kept = new JobUploads({ home: join(root, 'kept'), uploads, planned: () => planned, clock, logger: silentLogger });
  await hand('trip/a.txt');
});
afterEach(async () => {
  vi.unstubAllEnvs();
  await rm(root, { recursive: true, force: true, maxRetries: 5 });
});

const hand = (path: string): Promise<void> =>
  uploads.write({ upload, path, offset: 0, modifiedMs: 1_000 }, Readable.from([Buffer.from('one')]));
const settled = async (change: Partial<Submission> & { readonly cwd: string }): Promise<string | undefined> =>
  (await kept.settled(submissionSchema.parse({ argv: ['true'], ...change }))).outputFolder;
const there = (): Promise<readonly string[]> => readdir(join(root, 'kept'));
const pass = (days: number): Promise<void> => {
  clock.moveWall(days * dayMs);
  return kept.tidy();
};

it('are a folder that jobs begin from, and whose results go where a person looks for them', async () => {
  const { folder, results } = await kept.keep(upload);
  expect(await readFile(join(folder, 'trip', 'a.txt'), 'utf8')).toBe('one');
  expect(results).toBe(join(root, 'Downloads', 'Skein'));
  expect(await settled({ cwd: folder })).toBe(results);
  // As a saved job says it, whose folders are read against that of its files.
  expect(await settled({ cwd: folder, outputFolder: join(folder, 'small') })).toBe(join(results, 'small'));
  expect(await settled({ cwd: folder, outputFolder: '/srv/results' })).toBe('/srv/results');
  expect(await settled({ cwd: root })).toBeUndefined();
  await expect(kept.keep(upload)).rejects.toThrow('No files came from the page.');
});

it('go a week after a job last began from them, and whoever asks later is told so', async () => {
  const { folder } = await kept.keep(upload);
  await pass(6);
  await settled({ cwd: folder });
  await pass(6);
  expect(await there()).toHaveLength(1);
  planned = [join(folder, 'trip')];
  await pass(30);
  expect(await there()).toHaveLength(1);
  planned = [];
  await pass(0);
  expect(await there()).toEqual([]);
  await expect(settled({ cwd: folder })).rejects.toThrow('came from a browser');
});

it('go at once when a person gives them up, come or still coming, but not from under a plan', async () => {
  await kept.forget(upload);
  expect(await readdir(join(root, 'coming'))).toEqual([]);
  await hand('b.txt');
  const { folder } = await kept.keep(upload);
  planned = [folder];
  await kept.forget(upload);
  expect(await there()).toHaveLength(1);
  planned = [];
  await kept.forget(upload);
  expect(await there()).toEqual([]);
});

it('leave no folder when a part was still on its way as they were given up', async () => {
  await kept.forget(upload);
  const late = { upload, path: 'trip/a.txt', offset: 3, modifiedMs: 1_000 };
  await expect(uploads.write(late, Readable.from([Buffer.from('two')]))).rejects.toThrow();
  expect(await readdir(join(root, 'coming'))).toEqual([]);
});
