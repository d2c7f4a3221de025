import { expect, it } from 'vitest';
import { contentHash, nodeId } from '../../../shared/domain/ids.ts';
import { roomLevel, type JobManifest, type JobSpec, type StagedEntry } from '../../../shared/domain/task.ts';
import { createState } from '../../../src-main/core/state-machine/state.ts';
import { filesOfJob } from '../../../src-main/services/jobs/submit/files-of-job.ts';
import { plainJob } from './fakes.ts';

const mebibyte = 1_024 ** 2;
const file = (path: string, mebibytes: number, hash = path): StagedEntry => ({
  ...{ type: 'file', path, hash: contentHash(hash.repeat(64)), at: 0, mode: 0o644, modifiedMs: null },
  bytes: mebibytes * mebibyte,
});

/** What a submitter says of the files of a job with these shared ones, and one of so many MiB for each of two tasks. */
function said(
  shared: readonly StagedEntry[],
  own: readonly [number, number],
  change: Partial<JobSpec> = {},
  level = roomLevel,
): Promise<Pick<JobSpec, 'files'>> {
  const state = createState();
  state.levels.begin(level);
  const items = own.map((mebibytes, index) => ({ index, inputs: [file(String(index), mebibytes)] }));
  const manifest: JobManifest = { version: 1, submission: 's', shared, items };
  const peer = { self: nodeId('self'), replica: { state: () => state }, manifests: { read: async () => manifest } };
  return filesOfJob(peer, { ...plainJob, policy: 'fastest', ...change }, contentHash('00'));
}

it('the same files have the same name, whatever they are called and whoever has them', async () => {
  const [one, same, other] = await Promise.all([
    said([file('a', 100)], [2, 4]),
    said([file('b', 100, 'a')], [0, 0]),
    said([file('b', 100)], [2, 4]),
  ]);
  expect(one.files).toMatchObject({ sharedBytes: 100 * mebibyte, ownBytes: 3 * mebibyte });
  expect([same.files?.id === one.files?.id, other.files?.id === one.files?.id]).toEqual([true, false]);
});

it.each([
  ['that are small', [file('a', 1)], {}, roomLevel],
  ['of a private job', [file('a', 100)], { private: true }, roomLevel],
  ['where machines are chosen by something else', [file('a', 100)], { policy: 'round-robin' }, roomLevel],
  ['before every machine understands it', [file('a', 100)], {}, roomLevel - 1],
] as const)('nothing is said of files %s', async (_which, shared, change, level) => {
  expect(await said(shared, [0, 0], change, level)).toEqual({});
});
