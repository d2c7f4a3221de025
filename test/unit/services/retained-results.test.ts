import { mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { deferredMs } from '../../../shared/domain/created-files.ts';
import { unwrapResult } from '../../../shared/domain/failure.ts';
import { contentHash, fencingToken, jobId, nodeId, sessionId, wallTime } from '../../../shared/domain/ids.ts';
import { openContentStore } from '../../../src-main/adapters/disk/file-content-store.ts';
import type { ContentStore } from '../../../src-main/ports/content-store.ts';
import { RetainedResults } from '../../../src-main/services/files/results/retained-results.ts';
import { stagedFile } from '../../../src-main/services/files/manifests/staged-entries.ts';
import { LocalReplica, ManualClock, plainJob, silentLogger } from './fakes.ts';
import { StreamSwitch } from './paired-streams.ts';

const submitter = nodeId('ada');

let root: string;
let store: ContentStore;
let clock: ManualClock;
let came: string[];

beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'skein-kept-'));
  store = unwrapResult(await openContentStore(join(root, 'store')));
  clock = new ManualClock();
  came = [];
});

afterEach(() => rm(root, { recursive: true, force: true, maxRetries: 5 }));

const machine = (isHome: () => boolean, offer: (index: number) => Promise<void> = async () => undefined) =>
  new RetainedResults({
    ...{ store, clock, isHome, home: join(root, 'kept'), logger: silentLogger, replica: new LocalReplica() },
    streams: new StreamSwitch().of(nodeId('bo')),
    exchange: { fetch: () => Promise.reject(new Error('nobody else is here')) } as never,
    takes: () => Promise.resolve(true),
    heirsOf: () => [],
    deferredBytesMax: () => 1,
    offer: async ({ key }, { entries }) => {
      await offer(key.index);
      came.push(...entries.map(({ path }) => path));
      return { manifest: contentHash('0'.repeat(64)), fileCount: entries.length, bytes: 0 };
    },
  });

async function keep(results: RetainedResults, index: number, how: 'keep' | 'defer' = 'keep'): Promise<unknown> {
  const { hash, bytes } = unwrapResult(await store.putBytes(Buffer.from(`result ${index}`)));
  const key = { job: jobId(7), index, attempt: 1, token: fencingToken(index + 1) };
  const session = sessionId('bo#aa.1');
  const work = { ...{ key, submitter, session }, spec: plainJob, taskCount: 3, manifest: hash };
  const entries = [stagedFile({ path: `${index}.txt`, mode: 0o644, modifiedMs: 0 }, { hash, bytes })];
  return results[how](work, { entries, remarks: [] }, store.hold());
}

it('results for an offline submitter survive a restart and are delivered individually, even if one fails', async () => {
  const before = machine(() => false);
  for (const index of [0, 1, 2]) await keep(before, index);
  before.stop();
  await writeFile(join(root, 'kept', 'half-written.new'), '{');

  const after = machine(
    () => true,
    (index) => (index === 1 ? Promise.reject(new Error('its disk is full')) : Promise.resolve()),
  );
  await after.open();
  await clock.advance(2_000);
  await vi.waitFor(async () => expect(await readdir(join(root, 'kept'))).toHaveLength(2));
  expect(came).toEqual(['0.txt', '2.txt']);
  after.stop();
});

it('deferred results are not offered, stay within their quota, and are deleted when they expire', async () => {
  const results = machine(() => true);
  await results.open();
  expect(await keep(results, 0, 'defer')).toMatchObject({ fileCount: 1 });
  expect(await keep(results, 1, 'defer')).toBeNull();
  await clock.advance(2_000);
  expect(results.waiting.tasks).toBe(1);
  vi.spyOn(clock, 'wall').mockReturnValue(wallTime(clock.wall() + deferredMs));
  await clock.advance(2_000);
  await vi.waitFor(async () => expect(await readdir(join(root, 'kept'))).toEqual([]));
  expect(came).toEqual([]);
  results.stop();
});

it('an unreadable folder of retained results is an error, not an empty folder', async () => {
  await writeFile(join(root, 'kept'), '');
  await expect(machine(() => true).open()).rejects.toThrow('kept');
});
