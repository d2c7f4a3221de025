import { expect, it } from 'vitest';
import { contentHash, nodeId } from '../../../../../../shared/domain/ids.ts';
import type { JobManifest, JobSpec, StagedEntry } from '../../../../../../shared/domain/task.ts';
import { createState } from '../../../../../../src-main/core/state-machine/state.ts';
import { inputSizeHint } from '../../../../../../src-main/services/jobs/submit/store/input-size-hint.ts';
import type { PlannedItem } from '../../../../../../src-main/services/programs/planning.ts';
import { plainJob } from '../../../fakes.ts';

const mebibyte = 1_024 ** 2;
const file = (path: string, mebibytes: number, hash = path): StagedEntry => ({
  type: 'file',
  path,
  hash: contentHash(hash.repeat(64)),
  at: 0,
  mode: 0o644,
  modifiedMs: null,
  bytes: mebibytes * mebibyte,
});

/** Returns the input size hint of a job with the `shared` files and two tasks whose own files have `own` MiB. */
function sizeHint(
  shared: readonly StagedEntry[],
  own: readonly [number, number],
  change: Partial<JobSpec> = {},
): Promise<Pick<JobSpec, 'files'>> {
  const state = createState();
  const items = own.map((mebibytes, index) => ({ index, file: { bytes: mebibytes * mebibyte } }) as PlannedItem);
  const manifest: JobManifest = { version: 1, submission: 's', shared, items: [] };
  const peer = { self: nodeId('self'), replica: { state: () => state }, manifests: { read: async () => manifest } };
  return inputSizeHint(peer, { spec: { ...plainJob, ...change }, items }, contentHash('00'));
}

it('identical shared files get the same id, regardless of their paths and the per-task files', async () => {
  const [one, same, other] = await Promise.all([
    sizeHint([file('a', 100)], [2, 4]),
    sizeHint([file('b', 100, 'a')], [0, 0]),
    sizeHint([file('b', 100)], [2, 4]),
  ]);
  expect(one.files).toMatchObject({ sharedBytes: 100 * mebibyte, ownBytes: 3 * mebibyte });
  expect([same.files?.id === one.files?.id, other.files?.id === one.files?.id]).toEqual([true, false]);
});

it('lists the sizes of single tasks', async () => {
  expect((await sizeHint([], [2, 4])).files?.sizes).toContainEqual({ index: 1, bytes: 4 * mebibyte });
});

it('discloses nothing of a private job that identifies a file', async () => {
  const [one, other] = await Promise.all([
    sizeHint([file('a', 100)], [2, 4], { private: true }),
    sizeHint([file('b', 100)], [1, 5], { private: true }),
  ]);
  expect(one).toEqual(other);
  expect(one.files?.ownBytes).toBe(3 * mebibyte);
});

it('gives no size hint for small files', async () => {
  expect(await sizeHint([file('a', 0.25)], [0, 0])).toEqual({});
});
