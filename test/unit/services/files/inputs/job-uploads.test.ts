import { readdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { submissionSchema, type Submission } from '../../../../../shared/contract/submission.ts';
import { JobUploads } from '../../../../../src-main/services/files/inputs/job-uploads.ts';
import { BrowserUploads } from '../../../../../src-main/services/files/inputs/browser-uploads.ts';
import { ManualClock, silentLogger } from '../../fakes.ts';
import { makeTemporaryFolder } from '../../../../../src-main/os/own-folders.ts';

const upload = '0123abcd-0000-4000-8000-000000000000';
const dayMs = 24 * 3_600_000;
let root: string;
let clock: ManualClock;
let planned: string[];
let browserUploads: BrowserUploads;
let kept: JobUploads;

beforeEach(async () => {
  root = await makeTemporaryFolder('uploads');
  vi.stubEnv('HOME', root);
  vi.stubEnv('XDG_CONFIG_HOME', '');
  clock = new ManualClock();
  clock.moveWall(Date.now() - clock.wall());
  planned = [];
  browserUploads = new BrowserUploads(join(root, 'coming'), clock);
  kept = new JobUploads({
    home: join(root, 'kept'),
    browserUploads,
    scheduledFolders: () => planned,
    clock,
    logger: silentLogger,
  });
  await uploadFile('trip/a.txt');
});
afterEach(async () => {
  vi.unstubAllEnvs();
  await rm(root, { recursive: true, force: true, maxRetries: 5 });
});

const uploadFile = (path: string): Promise<void> =>
  browserUploads.write({ upload, path, offset: 0, modifiedMs: 1_000 }, Readable.from([Buffer.from('one')]));
const settled = async (change: Partial<Submission> & { readonly cwd: string }): Promise<string | undefined> =>
  (await kept.resolveSubmission(submissionSchema.parse({ argv: ['true'], ...change }))).outputFolder;
const storedUploads = (): Promise<readonly string[]> => readdir(join(root, 'kept'));
const pass = (days: number): Promise<void> => {
  clock.moveWall(days * dayMs);
  return kept.removeExpired();
};

it('an upload becomes the working folder of jobs, whose results go to the downloads folder', async () => {
  const { folder, results } = await kept.keep(upload);
  expect(await readFile(join(folder, 'trip', 'a.txt'), 'utf8')).toBe('one');
  expect(results).toBe(join(root, 'Downloads', 'Skein'));
  expect(await settled({ cwd: folder })).toBe(results);
  // A saved job passes an output folder like this, resolved against the folder of its files.
  expect(await settled({ cwd: folder, outputFolder: join(folder, 'small') })).toBe(join(results, 'small'));
  expect(await settled({ cwd: folder, outputFolder: '/srv/results' })).toBe('/srv/results');
  expect(await settled({ cwd: root })).toBeUndefined();
  await expect(kept.keep(upload)).rejects.toThrow('No files were uploaded.');
});

it('an upload is deleted a week after its last job, and later submissions get an explanation', async () => {
  const { folder } = await kept.keep(upload);
  await pass(6);
  await settled({ cwd: folder });
  await pass(6);
  expect(await storedUploads()).toHaveLength(1);
  planned = [join(folder, 'trip')];
  await pass(30);
  expect(await storedUploads()).toHaveLength(1);
  planned = [];
  await pass(0);
  expect(await storedUploads()).toEqual([]);
  await expect(settled({ cwd: folder })).rejects.toThrow('came from a browser');
});

it('a discarded upload is deleted at once, complete or not, unless a plan uses it', async () => {
  await kept.forget(upload);
  expect(await readdir(join(root, 'coming'))).toEqual([]);
  await uploadFile('b.txt');
  const { folder } = await kept.keep(upload);
  planned = [folder];
  await kept.forget(upload);
  expect(await storedUploads()).toHaveLength(1);
  planned = [];
  await kept.forget(upload);
  expect(await storedUploads()).toEqual([]);
});

it('a chunk that arrives after its upload was discarded leaves no folder behind', async () => {
  await kept.forget(upload);
  const late = { upload, path: 'trip/a.txt', offset: 3, modifiedMs: 1_000 };
  await expect(browserUploads.write(late, Readable.from([Buffer.from('two')]))).rejects.toThrow();
  expect(await readdir(join(root, 'coming'))).toEqual([]);
});
