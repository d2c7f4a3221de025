import { chmod, mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { unwrapResult } from '../../../../../../shared/domain/failure.ts';
import { contentHash, jobId } from '../../../../../../shared/domain/ids.ts';
import type { StagedEntry } from '../../../../../../shared/domain/task.ts';
import { english } from '../../../../../../shared/language/message.ts';
import { openContentStore } from '../../../../../../src-main/adapters/disk/file-content-store.ts';
import type { ContentStore } from '../../../../../../src-main/ports/content-store.ts';
import { KeyedMutex } from '../../../../../../src-main/services/common/concurrency.ts';
import { ResultFolder } from '../../../../../../src-main/services/files/results/placing/result-folder.ts';
import { stagedFile } from '../../../../../../src-main/formats/staged-entries.ts';
import { JobChangeLog } from '../../../../../../src-main/services/files/results/placing/job-change-log.ts';
import { PlacingSteps } from '../../../../../../src-main/services/files/results/placing/placing-steps.ts';
import type { SubmissionRecord } from '../../../../../../src-main/formats/job-records.ts';
import { earlierPolicyOf } from '../../../../../../src-main/formats/earlier-policy.ts';
import { plainJob, undoStoreIn } from '../../../fakes.ts';

describe('results', () => {
  let root: string;
  let folder: string;
  let store: ContentStore;

  beforeEach(async () => {
    root = await mkdtemp(join(tmpdir(), 'skein-results-'));
    folder = join(root, 'out');
    await mkdir(folder);
    store = unwrapResult(await openContentStore(join(root, 'store')));
  });

  afterEach(() => rm(root, { recursive: true, force: true }));

  const file = async (path: string, text: string): Promise<StagedEntry> =>
    stagedFile({ path, mode: 0o640, modifiedMs: 5_000 }, unwrapResult(await store.putBytes(Buffer.from(text))));

  const readResult = (path: string): Promise<string> => readFile(join(folder, path), 'utf8');

  const policyOf = (record: Partial<SubmissionRecord>, createdFiles = false) =>
    earlierPolicyOf(
      {
        record,
        spec: { ...plainJob, ...(createdFiles && { createdFiles }) },
        taskCount: 1,
      },
      folder,
    );

  const firstResults = async () => ({
    hasFailed: false,
    isRefreshed: false,
    hasSubfolder: false,
    namedOutputs: new Set<string>(),
    submittedAt: Infinity,
    umask: 0o022,
    given: () => undefined,
    originOf: () => undefined,
    sourceOf: () => null,
    givenVersion: () => undefined,
    producersOf: async () => new Map(),
    changes: new PlacingSteps({
      job: await JobChangeLog.open(
        undoStoreIn(root, store).logOf(jobId(7), contentHash('7'.repeat(64)), folder),
        store,
      ),
      policy: policyOf({}),
      task: 0,
      attempt: '0#1',
      linkedInputs: [],
      hashed: new Map(),
      sources: () => ({ paths: [], isShared: true }),
      onNotable: async () => undefined,
    }),
  });

  it('that no pattern named never become configuration files in the home folder of the user', async () => {
    vi.stubEnv(process.platform === 'win32' ? 'USERPROFILE' : 'HOME', folder);
    const results = new ResultFolder(folder, {
      store,
      mutex: new KeyedMutex(),
      producerName: 'job 7',
      policy: policyOf({ overwrite: true }, true),
      platform: 'linux',
      ...(await firstResults()),
    });
    const paths = ['.profile', '.ssh/config', 'Library/agent', 'plain', 'sub/.done'];
    await results.place(await Promise.all(paths.map((path) => file(path, path))), null);
    vi.unstubAllEnvs();
    const names = ['.profile (from job 7)', '.ssh (from job 7)', 'Library (from job 7)', 'plain', 'sub'];
    expect((await readdir(folder)).sort()).toEqual(names);
    expect(await readResult('sub/.done')).toBe('sub/.done');
  });

  it('are placed in bulk around existing files, even when one has the fallback name of another', async () => {
    const names = [...Array.from({ length: 99 }, (_, at) => String(at)), '5 (from job 7)'].sort();
    const { hash } = unwrapResult(await store.putBytes(Buffer.from(names.map((name) => name.padEnd(20)).join(''))));
    const common = { type: 'file', hash, bytes: 20, mode: 0o644, modifiedMs: null } as const;
    await writeFile(join(folder, '5'), 'mine');
    const results = new ResultFolder(folder, {
      store,
      mutex: new KeyedMutex(),
      producerName: 'job 7',
      policy: policyOf({}),
      platform: 'linux',
      ...(await firstResults()),
    });
    await results.place(
      names.map((path, at) => ({ ...common, path, at: 20 * at })),
      null,
    );
    const other = '5 (from job 7, 2)';
    expect((await readdir(folder)).sort()).toEqual([...names, other].sort());
    expect([await readResult('5'), (await readResult(other)).trim()]).toEqual(['mine', '5']);
    for (const name of names) if (name !== '5') expect((await readResult(name)).trim()).toBe(name);
  });

  // Root can write anywhere, and Windows has no read-only folders.
  it.skipIf(process.platform === 'win32' || process.getuid?.() === 0)(
    'go next to a folder that an earlier job made read-only',
    async () => {
      const entries: StagedEntry[] = [
        { type: 'folder', path: 'cache', mode: 0o555, modifiedMs: null },
        await file('cache/one', 'one'),
      ];
      const place = async (producerName: string) => {
        const results = new ResultFolder(folder, {
          store,
          mutex: new KeyedMutex(),
          producerName,
          policy: policyOf({}),
          platform: 'linux',
          ...(await firstResults()),
        });
        await results.place(entries, null);
        return english(results.remarks);
      };
      expect(await place('job 1')).toEqual([]);
      expect(await place('job 2')).toEqual(['cache is in the way; the results are in cache (from job 2).']);
      expect(await readResult('cache (from job 2)/one')).toBe('one');
      for (const name of await readdir(folder)) await chmod(join(folder, name), 0o700);
    },
  );

  it('get unique names that are valid on Windows, and the same names when placed again', async () => {
    const entries: StagedEntry[] = [
      { type: 'folder', path: 'aux', mode: 0o755, modifiedMs: null },
      await file('aux/a:b', 'one'),
      await file('aux/a?b', 'two'),
      await file('nul.txt', 'three'),
      { type: 'link', path: 'to', target: 'aux/a:b' },
      { type: 'link', path: 'out', target: 'C:/Windows' },
    ];
    for (let time = 0; time < 2; time++) {
      const windows = new ResultFolder(folder, {
        store,
        mutex: new KeyedMutex(),
        producerName: 'job 7',
        policy: policyOf({ overwrite: true }),
        platform: 'win32',
        ...(await firstResults()),
      });
      await windows.place(entries, null);
      expect(english(windows.remarks)).toContain('nul.txt is called _nul.txt here.');
      expect(english(windows.remarks)).toContain('out is a link that points outside its folder and was skipped.');
      expect((await readdir(folder)).sort()).toEqual(['_aux', '_nul.txt', 'to']);
      expect((await readdir(join(folder, '_aux'))).sort()).toEqual(['a_b', 'a_b (from job 7)']);
      expect([await readResult('to'), await readResult('_aux/a_b (from job 7)')]).toEqual(['one', 'two']);
    }
  });
});
