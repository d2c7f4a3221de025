import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { valueOf } from '../../../shared/domain/failure.ts';
import { sessionId } from '../../../shared/domain/ids.ts';
import type { JobManifest, LongList } from '../../../shared/domain/task.ts';
import { openContentStore } from '../../../src-main/adapters/disk/file-content-store.ts';
import type { ContentStore } from '../../../src-main/ports/content-store.ts';
import { Delivery } from '../../../src-main/services/files/delivery.ts';
import { itemOf, longLines } from '../../../src-main/services/files/long-list.ts';
import { manifestDocument } from '../../../src-main/services/files/manifest.ts';
import { Manifests } from '../../../src-main/services/files/manifests.ts';
import { SubmissionRecords } from '../../../src-main/services/files/submission-records.ts';
import { withoutDone } from '../../../src-main/services/jobs/submit/done-before.ts';
import type { SubmissionPlan } from '../../../src-main/services/jobs/submit/submission.ts';
import { LocalReplica, ManualClock, plainJob, silentLogger } from './fakes.ts';

const session = sessionId('self#aa.1');
const range = (count: number): LongList => ({ type: 'range', from: 10, step: 2, count });
const numbers = (from: number, count: number): SubmissionPlan['items'] =>
  Array.from({ length: count }, (_, at) => ({ file: null, line: null, index: from + at }));

let home: string;
let store: ContentStore;
let replica: LocalReplica;
let manifests: Manifests;
let submissions: SubmissionRecords;
let delivery: Delivery;
beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), 'skein-done-'));
  store = valueOf(await openContentStore(home));
  manifests = new Manifests(store);
  replica = new LocalReplica();
  submissions = new SubmissionRecords(join(home, 'submissions'));
  delivery = new Delivery({
    ...{ self: replica.self, replica, store, records: submissions, manifests },
    ...{ clock: new ManualClock(), logger: silentLogger, changed: () => undefined },
    keptBesides: () => expect.unreachable('these tasks have no results'),
    forgotten: () => Promise.resolve(),
  });
  const capacity = { slots: 8, os: 'linux', arch: 'x64', memoryBytes: 1, accepts: { from: 'everyone' } } as const;
  replica.apply({ type: 'session-opened', session, node: replica.self, name: 'w', ttlMs: 1_000, capacity });
});
afterEach(() => rm(home, { recursive: true, force: true }));

/** A job of which the tasks at these places have succeeded. */
async function done(about: Pick<JobManifest, 'items' | 'long'>, taskCount: number, places: readonly number[]) {
  const document = manifestDocument({ version: 1, submission: String(taskCount), shared: [], ...about }, null);
  const manifest = valueOf(await store.putBytes(document)).hash;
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

const left = (about: Partial<SubmissionPlan>): Promise<SubmissionPlan> =>
  withoutDone(
    { self: replica.self, replica, manifests, store, submissions, delivery },
    {
      ...{ spec: plainJob, inputBytes: 0, folder: home, overwrite: false, resultsTo: undefined, shared: [] },
      ...{ stdin: undefined, isFollowed: false, items: [], remarks: [], namedPaths: new Set(), awaitsWriters: false },
      taskCount: about.long?.count ?? about.items?.length ?? 0,
      ...about,
    },
  );

const elements = ({ items, long, taskCount }: SubmissionPlan): unknown[] =>
  Array.from({ length: Math.min(taskCount, 4) }, (_, at) => {
    const { line, index } = long === undefined ? (items[at] ?? {}) : (itemOf({ items: [], long }, at) ?? {});
    return line ?? index;
  });

it('of a long job only what is new is done, also when some of it was done by shorter ones', async () => {
  await done({ items: [], long: range(200_000) }, 200_000, [0, 1, 3, 5]);
  const first = await left({ long: range(200_000) });
  // 16 belongs to the task that failed.
  expect([first.taskCount, ...elements(first)]).toEqual([199_997, 14, 16, 18, 22]);
  expect(first.remarks).toEqual(['3 tasks have succeeded before, and are left out.']);

  await done({ items: numbers(14, 1).map(({ index }) => ({ index, inputs: [] })) }, 1, [0]);
  const second = await left({ long: range(200_000) });
  expect([second.taskCount, ...elements(second)]).toEqual([199_996, 16, 18, 22, 24]);
  expect(elements(await left({ items: numbers(10, 5) }))).toEqual([11, 13]);
});

it('lines of a long job are left out wherever they stand now', async () => {
  const lines = Array.from({ length: 100_001 }, (_, at) => `line ${at}`);
  const long = (texts: readonly string[]): LongList => {
    const list = longLines(texts);
    if (list === null) throw new Error('the lines make no list');
    return list;
  };
  await done({ items: [], long: long(lines) }, lines.length, [0, 2]);
  const plan = await left({ long: long(['new', ...lines]) });
  expect([plan.taskCount, ...elements(plan)]).toEqual([100_000, 'new', 'line 1', 'line 3', 'line 4']);
  const same = { long: long(['line 0', 'line 2', 'line 0']) };
  await expect(left(same)).rejects.toThrow('Nothing is new: all 3 tasks have succeeded before.');
});
