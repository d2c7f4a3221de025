import { setImmediate } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { fail, FailureError } from '../../../../shared/domain/failure.ts';
import type { JobId } from '../../../../shared/domain/ids.ts';
import type { JobManifest, JobSpec, LongList, StagedEntry, TaskItem } from '../../../../shared/domain/task.ts';
import type { Job } from '../../../core/tasks/job.ts';
import type { RunningPeer } from '../../common/running-peer.ts';
import type { SelectedEntry } from '../../files/folder-walk.ts';
import { itemOf, someOf } from '../../files/long-list.ts';
import { isSameFile } from '../../files/same-bytes.ts';
import type { SubmissionPlan } from './submission.ts';

type PlannedItem = SubmissionPlan['items'][number];
type Peer = Pick<RunningPeer, 'self' | 'replica' | 'manifests' | 'store'>;

/** Elements looked at in one go: some milliseconds. */
const placesAtOnce = 5_000;

/**
 * Leaves out what this machine has had done: elements with which the same command succeeded in a job that the log still has, the
 * files being as they were then. Throws `already-exists` when nothing is left.
 */
export async function withoutDone(peer: Peer, plan: SubmissionPlan): Promise<SubmissionPlan> {
  const jobs = peer.replica
    .state()
    .tasks.jobs()
    .filter((job) => job.submitter === peer.self && job.counts.succeeded > 0 && isSameCommand(job.spec, plan.spec))
    .toSorted((one, other) => other.id - one.id);
  let left = plan;
  for (const job of jobs) if (left.taskCount > 0) left = await withoutThoseOf(peer, job, left);
  const done = plan.taskCount - left.taskCount;
  if (done === 0) return plan;
  if (left.taskCount === 0)
    throw new FailureError(
      fail(
        'already-exists',
        `Nothing is new: ${done === 1 ? 'its one task has' : `all ${done} tasks have`} succeeded before.`,
        'To run them all the same, leave out --new-only.',
      ).failure,
    );
  const inputBytes = plan.inputBytes - bytesOf(plan.items) + bytesOf(left.items);
  return { ...left, inputBytes, remarks: [...plan.remarks, doneWords(done)] };
}

const doneWords = (done: number): string =>
  `${done === 1 ? 'One task has' : `${done} tasks have`} succeeded before, and ${done === 1 ? 'is' : 'are'} left out.`;

const bytesOf = (items: readonly PlannedItem[]): number => items.reduce((sum, { file }) => sum + (file?.bytes ?? 0), 0);

const isSameCommand = (one: JobSpec, other: JobSpec): boolean =>
  isDeepStrictEqual([one.argv, one.env, one.outputs], [other.argv, other.env, other.outputs]);

async function withoutThoseOf(peer: Peer, job: Job, plan: SubmissionPlan): Promise<SubmissionPlan> {
  const { manifests, store } = peer;
  const manifest = await manifests.read(job.manifest);
  // Without its list nobody knows what it was about.
  if (manifest === null || manifest.stdin !== undefined || plan.stdin !== undefined) return plan;
  const isNumbered = [...plan.spec.argv, ...plan.spec.outputs].some((part) => part.includes('{index}'));
  const isSame = async (entry: SelectedEntry, before: StagedEntry | undefined): Promise<boolean> => {
    if (entry.type !== 'file' || before?.type !== 'file') return isDeepStrictEqual(undated(entry), undated(before));
    const looksTheSame = entry.bytes === before.bytes && entry.modifiedMs === before.modifiedMs;
    return looksTheSame || isSameFile(entry.absolute, before, store);
  };
  if (manifest.shared.length !== plan.shared.length) return plan;
  for (const [at, entry] of plan.shared.entries())
    if (entry.path !== manifest.shared[at]?.path || !(await isSame(entry, manifest.shared[at]))) return plan;
  const done = new Map<string | number, StagedEntry | undefined>();
  for await (const items of doneIn(peer, job.id, manifest))
    for (const item of items) done.set(keyOf(item, isNumbered), item.inputs[0]);
  if (plan.long !== undefined) return { ...plan, ...(await notIn(done, plan.long, isNumbered)) };
  const left: PlannedItem[] = [];
  for (const item of plan.items) {
    const key = keyOf({ ...item, file: item.file?.path }, isNumbered);
    if (!done.has(key) || (item.file !== null && !(await isSame(item.file, done.get(key))))) left.push(item);
  }
  return { ...plan, items: left, taskCount: left.length };
}

/** What the tasks of a job were about that succeeded. Of a long one some at a time: this machine has other things to do. */
async function* doneIn({ replica }: Peer, job: JobId, manifest: JobManifest): AsyncGenerator<readonly TaskItem[]> {
  for (const { tasks } of replica.state().tasks.begunTasks(job)) {
    const done = [...tasks()].filter(({ state }) => state === 'succeeded');
    yield done.flatMap(({ index }) => itemOf(manifest, index) ?? []);
    await setImmediate();
  }
}

async function notIn(
  done: ReadonlyMap<string | number, unknown>,
  long: LongList,
  isNumbered: boolean,
): Promise<Pick<SubmissionPlan, 'long' | 'taskCount'>> {
  const places: number[] = [];
  for (let at = 0; at < long.count; at++) {
    if (at % placesAtOnce === 0) await setImmediate();
    const item = itemOf({ items: [], long }, at);
    if (item !== undefined && !done.has(keyOf(item, isNumbered))) places.push(at);
  }
  return { long: places.length === long.count ? long : someOf(long, places), taskCount: places.length };
}

/** The date of a folder changes with what is in it. */
const undated = (entry: SelectedEntry | StagedEntry | undefined): unknown =>
  entry?.type === 'folder' ? { ...entry, modifiedMs: null } : entry;

interface Subject {
  readonly file?: string | undefined;
  readonly line?: string | null | undefined;
  readonly index: number;
  readonly named?: TaskItem['named'];
}

/** What a task is about, wherever it stands in the list; `isNumbered`: its place counts, too. Short, for there may be a million. */
function keyOf({ file, line, index, named = {} }: Subject, isNumbered: boolean): string | number {
  const isPlain = file === undefined && Object.keys(named).length === 0;
  if (isPlain && (line ?? null) === null) return index;
  if (isPlain && !isNumbered) return `=${line ?? ''}`;
  return JSON.stringify([file ?? null, line ?? null, named, isNumbered ? index : null]);
}
