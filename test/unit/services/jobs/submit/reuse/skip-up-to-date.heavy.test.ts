import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { unwrapResult } from '../../../../../../shared/domain/failure.ts';
import { contentHash, jobId, nodeId, sessionId } from '../../../../../../shared/domain/ids.ts';
import type { JobManifest, CompactElementList } from '../../../../../../shared/domain/task.ts';
import { english } from '../../../../../../shared/language/message.ts';
import { openContentStore } from '../../../../../../src-main/adapters/disk/file-content-store.ts';
import { systemClock } from '../../../../../../src-main/adapters/system/system-clock.ts';
import type { ContentStore } from '../../../../../../src-main/ports/content-store.ts';
import { ResultDelivery } from '../../../../../../src-main/services/files/results/result-delivery.ts';
import { taskItemAt, packLines } from '../../../../../../src-main/services/files/manifests/long-list.ts';
import { encodeManifest } from '../../../../../../src-main/services/files/manifests/manifest-codec.ts';
import { openLedger, type Ledger } from '../../../../../../src-main/services/files/ledger/ledger.ts';
import { ManifestStore } from '../../../../../../src-main/services/files/manifests/manifest-store.ts';
import { SubmissionRecords } from '../../../../../../src-main/services/files/results/records/submission-records.ts';
import { JobRecorder } from '../../../../../../src-main/services/jobs/submit/record/job-recorder.ts';
import { jobsMax } from '../../../../../../src-main/core/machine/limits.ts';
import { skipUpToDateTasks } from '../../../../../../src-main/services/jobs/submit/reuse/skip-up-to-date.ts';
import { taskCountOf, type Tasks } from '../../../../../../src-main/services/jobs/submit/plan/submission-plan.ts';
import { LocalReplica, ManualClock, plainJob, silentLogger, undoStoreIn } from '../../../fakes.ts';
import { fileModes } from '../../../../../../shared/domain/file-modes.ts';

const session = sessionId('self#aa.1');
const range = (count: number): CompactElementList => ({ type: 'range', from: 10, step: 2, count });
const numbers = (from: number, count: number): Tasks['items'] =>
  Array.from({ length: count }, (_, at) => ({ file: null, line: null, index: from + at }));

let home: string;
let store: ContentStore;
let replica: LocalReplica;
let manifests: ManifestStore;
let submissions: SubmissionRecords;
let delivery: ResultDelivery;
let ledger: Ledger;
let recorder: JobRecorder;
const peer = () => ({ self: replica.self, replica, manifests, store, submissions, delivery, ledger });
beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), 'skein-done-'));
  store = unwrapResult(await openContentStore(home));
  manifests = new ManifestStore(store);
  replica = new LocalReplica();
  submissions = new SubmissionRecords(join(home, 'submissions'));
  ledger = openLedger({ clock: systemClock, home, store, logger: silentLogger });
  delivery = new ResultDelivery({
    projectLogs: { recordArriving: async () => undefined },
    runTool: () => Promise.reject(new Error('no job has a view')),
    requestDeferred: async () => true,
    undo: undoStoreIn(home, store),
    ledger,
    pieces: {
      join: () => expect.unreachable('nothing is split'),
      check: () => Promise.resolve(),
      canJoin: async () => true,
      spill: () => expect.unreachable('nothing is split'),
    },
    hasSpaceFor: async () => true,
    self: replica.self,
    replica,
    store,
    records: submissions,
    manifests,
    clock: new ManualClock(),
    logger: silentLogger,
    changed: () => undefined,
    retainedBlobsExcept: () => expect.unreachable('these tasks have no results'),
    forgotten: (job) => recorder.release(job),
  });
  recorder = new JobRecorder({ ...peer(), clock: new ManualClock(), logger: silentLogger });
  recorder.start();
  const capacity = { slots: 8, os: 'linux', arch: 'x64', memoryBytes: 1, accepts: { from: 'everyone' } } as const;
  replica.apply({ type: 'session-opened', session, node: replica.self, name: 'w', ttlMs: 1_000, capacity });
});
afterEach(async () => {
  await delivery.stop();
  await recorder.stop();
  await rm(home, { recursive: true, force: true });
});

/** Creates a job and finishes the tasks at the given indices. All succeed, except the one at index 3. */
async function recordFinishedJob(
  about: Pick<JobManifest, 'items' | 'long'>,
  taskCount: number,
  places: readonly number[],
) {
  const document = encodeManifest({ version: 1, submission: String(taskCount), shared: [], ...about }, null);
  const manifest = unwrapResult(await store.putBytes(document)).hash;
  await submissions.write(manifest, { folder: home, perTask: false });
  const accepted = replica.apply({
    type: 'job-submitted',
    submitter: replica.self,
    spec: plainJob,
    taskCount,
    manifest,
  });
  if (accepted.type !== 'job-accepted') throw new Error('the job was refused');
  const { job } = accepted;
  for (const index of places) {
    const assignment = { job, index, attempt: 1, node: replica.self, session, reason: '' };
    replica.apply({ type: 'tasks-assigned', assignments: [assignment] });
    const token = replica.state().tasks.task(job, index)?.attempts[0]?.token;
    if (token === undefined) throw new Error('the task was not assigned');
    const outcome = { type: 'exited', exitCode: index === 3 ? 1 : 0 } as const;
    replica.apply({
      type: 'attempts-finished',
      session,
      results: [{ job, index, attempt: 1, token, outcome, outputs: null }],
    });
  }
}

type Remaining = Tasks & { readonly taskCount: number };

const remainingPlan = (about: Partial<Tasks>, mayWrite = true): Promise<Remaining> =>
  skipUpToDateTasks(
    { ...peer(), recorder, clock: systemClock },
    {
      stage: 'tasks',
      job: { submission: {}, messages: null, mode: fileModes.files, resultsFolder: home } as Tasks['job'],
      spec: plainJob,
      shared: [],
      items: [],
      long: undefined,
      scope: 'named',
      destinations: { appended: undefined, folders: [] },
      workspace: undefined,
      isPerTask: false,
      reuse: {},
      withheld: undefined,
      remarks: [],
      ...about,
    },
    mayWrite,
  ).then((tasks) => ({ ...tasks, taskCount: taskCountOf(tasks) }));

const elements = ({ items, long, taskCount }: Remaining): unknown[] =>
  Array.from({ length: Math.min(taskCount, 4) }, (_, at) => {
    const { line, index } = long === undefined ? (items[at] ?? {}) : (taskItemAt({ items: [], long }, at) ?? {});
    return line ?? index;
  });

it('runs only the new tasks of a large job, even when smaller jobs did some of the others', async () => {
  await recordFinishedJob({ items: [], long: range(200_000) }, 200_000, [0, 1, 3, 5]);
  const first = await remainingPlan({ long: range(200_000) });
  // 16 is the number of the task that failed.
  expect([first.taskCount, ...elements(first)]).toEqual([199_997, 14, 16, 18, 22]);
  expect(english(first.remarks)).toEqual(['3 tasks have succeeded before, and are left out.']);

  await recordFinishedJob({ items: numbers(14, 1).map(({ index }) => ({ index, inputs: [] })) }, 1, [0]);
  const second = await remainingPlan({ long: range(200_000) });
  expect([second.taskCount, ...elements(second)]).toEqual([199_996, 16, 18, 22, 24]);
  expect(elements(await remainingPlan({ items: numbers(10, 5) }))).toEqual([11, 13]);
});

/** Ends job 1 and submits so many others that it leaves the log, all before anything can be written. */
async function evictFirstJob(): Promise<void> {
  delivery.start();
  replica.apply({ type: 'tasks-cancelled', job: jobId(1), indices: null, by: 'test', reason: '' });
  const other = { submitter: nodeId('other'), spec: plainJob, taskCount: 1, manifest: contentHash('0'.repeat(64)) };
  for (let count = 0; count < jobsMax; count++) replica.apply({ type: 'job-submitted', ...other });
  expect(replica.state().tasks.job(jobId(1))).toBeNull();
  await expect.poll(() => submissions.all()).toEqual([]);
}

it('skips the tasks of a job that has left the log', async () => {
  await recordFinishedJob({ items: numbers(0, 5).map(({ index }) => ({ index, inputs: [] })) }, 5, [0, 1, 3]);
  await evictFirstJob();
  expect(elements(await remainingPlan({ items: numbers(0, 5) }))).toEqual([2, 3, 4]);
});

it('runs a task again whose results had not arrived when its job left the log', async () => {
  await recordFinishedJob({ items: [], long: range(200_000) }, 200_000, [0]);
  expect(elements(await remainingPlan({ items: numbers(10, 2) }))).toEqual([11]);
  await evictFirstJob();
  expect(elements(await remainingPlan({ items: numbers(10, 2) }))).toEqual([10, 11]);
});

it('skips the succeeded lines of a large job even when their position has changed', async () => {
  const lines = Array.from({ length: 100_001 }, (_, at) => `line ${at}`);
  const long = (texts: readonly string[]): CompactElementList => {
    const list = packLines(texts);
    if (list === null) throw new Error('the lines make no list');
    return list;
  };
  await recordFinishedJob({ items: [], long: long(lines) }, lines.length, [0, 2]);
  const plan = await remainingPlan({ long: long(['new', ...lines]) });
  expect([plan.taskCount, ...elements(plan)]).toEqual([100_000, 'new', 'line 1', 'line 3', 'line 4']);
  const same = { long: long(['line 0', 'line 2', 'line 0']) };
  await expect(remainingPlan(same)).rejects.toThrow('Nothing is new: all 3 tasks have succeeded before.');
});
