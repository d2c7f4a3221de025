import { beforeEach, expect, it } from 'vitest';
import { taskTotalsOf } from '../../../../shared/contract/task-status.ts';
import { jobId, type NodeId } from '../../../../shared/domain/ids.ts';
import type { Absence } from '../../../../shared/domain/member.ts';
import type { Unavailability } from '../../../../shared/domain/sharing-conditions.ts';
import type { PendingResults, TaskActivity } from '../../../../shared/domain/task-activity.ts';
import { english } from '../../../../shared/language/message.ts';
import { systemClock } from '../../../../src-main/adapters/system/system-clock.ts';
import { supportedLevel } from '../../../../src-main/core/levels/feature-levels.ts';
import type { AttemptKey, AttemptProgress } from '../../../../src-main/core/tasks/commands.ts';
import type { Job } from '../../../../src-main/core/tasks/job.ts';
import type { OwedResults } from '../../../../src-main/formats/owed-results.ts';
import { TaskActivities } from '../../../../src-main/services/jobs/output/task-activities.ts';
import { machineFacts, swarmFacts } from '../../../../src-main/services/jobs/views/machine-facts.ts';
import {
  readJobStatus,
  readTaskStatus,
  type StatusSources,
} from '../../../../src-main/services/jobs/views/status-facts.ts';
import { testPrograms } from '../../../programs-registry.ts';
import { Log } from '../../core/state-machine/harness.ts';
import { ManualClock } from '../../services/fakes.ts';

/** A job of four tasks on boris, as a third member sees it. */
function createScene() {
  const log = new Log();
  const clock = new ManualClock();
  log.open('boris', 4);
  log.submit(4);
  const keys = log.assignAll();
  const { node, session } = log.task(1, 0).attempts[0]!;
  const facts = {
    isConnected: true,
    absence: null as Absence | null,
    unavailability: null as Unavailability | null,
    results: null as PendingResults | null,
    fileCount: 4,
    broadcasts: 0,
    writes: 0,
  };
  const handlers = new Map<NodeId, (from: NodeId, bytes: Uint8Array) => void>();
  const files = new Map<NodeId, readonly [NodeId, OwedResults][]>();
  const member = (self: NodeId) =>
    new TaskActivities({
      self,
      clock,
      tasks: () => log.state.tasks,
      isMember: () => true,
      changed: () => undefined,
      isConnected: () => facts.isConnected,
      owed: () =>
        facts.results !== null && self === log.job(1).submitter ? [[jobId(1), facts.results, [[0, 1]]]] : [],
      file: {
        read: async () => files.get(self) ?? null,
        write: async (rows) => {
          facts.writes += 1;
          files.set(self, rows);
        },
        settled: async () => undefined,
      },
      broadcast: {
        subscribe: (_topic, handler) => void handlers.set(self, handler),
        publish: (_topic, bytes) => {
          facts.broadcasts += 1;
          for (const [other, handler] of handlers) if (other !== self) handler(self, bytes);
        },
      },
    });
  const worker = member(node);
  const submitter = member(log.job(1).submitter);
  const none = () => null;
  const viewer = member('chloe' as NodeId);
  const peer = {
    taskActivities: viewer,
    programs: testPrograms,
    replica: { state: () => log.state, status: () => ({ coordinator: null }) },
    membership: { member: () => ({ name: 'boris' }), isMember: () => true },
    hints: {
      unavailabilityOf: () => facts.unavailability,
      absenceOf: () => facts.absence,
      reportOf: () => ({ supports: supportedLevel }),
    },
    jobs: {
      stores: { of: none },
      view: { isConnected: () => facts.isConnected, workers: () => [], connected: () => new Set([node]) },
    },
    delivery: { reasonOf: none, stateOf: none, awaited: () => [], inputRulesOf: () => ({}) },
    clock: systemClock,
    jobInfo: { sourceOf: () => facts },
    etaEstimator: { format: () => '' },
    transferProgress: { progressOf: none },
    progress: { progressOf: none },
  } as unknown as StatusSources;
  return {
    log,
    clock,
    keys,
    facts,
    worker,
    submitter,
    job: (changes: Partial<Job> = {}) => english(readJobStatus(peer, { ...log.job(1), ...changes }, '')),
    machine: () => machineFacts(peer, node, swarmFacts(peer)),
    task: (index = 0) => english(readTaskStatus(peer, log.job(1), log.task(1, index))),
    member,
    peer,
    restart: async () => {
      await viewer.stop();
      const taskActivities = member('chloe' as NodeId);
      Object.assign(peer, { taskActivities });
      await taskActivities.load();
    },
    logged: (state: AttemptProgress['state'], some: readonly AttemptKey[] = keys) =>
      log.do({ type: 'attempts-progressed', session, changes: some.map((key) => ({ ...key, state })) }),
    really: async (activity: TaskActivity, some: readonly AttemptKey[] = keys) => {
      for (const key of some) worker.set(key, activity);
      await clock.advance(1_000);
    },
  };
}

let scene: ReturnType<typeof createScene>;
beforeEach(() => void (scene = createScene()));

it.each([
  ['fetching', 'queued', 'queued', 'waiting for its turn on boris'],
  ['fetching', 'awaiting-memory', 'queued', 'waiting for memory on boris'],
  ['fetching', 'awaiting-disk', 'queued', 'waiting for disk space on boris'],
  ['fetching', 'fetching', 'fetching', 'fetching files on boris'],
  ['running', 'setting-up', 'preparing', 'setting up on boris'],
  ['running', 'returning', 'delivering', 'collecting results from boris'],
  ['running', 'ended', 'delivering', 'has ended on boris; the outcome is not confirmed yet'],
] as const)('tasks that are logged as %s but are %s do not count as running', async (state, activity, kind, text) => {
  scene.logged(state);
  await scene.really(activity);
  expect(scene.task()).toEqual({ kind, text });
  expect(scene.job()).toMatchObject({ kind, text, counts: { running: 0 }, runningOn: [] });
});

it('names the program that is being installed', async () => {
  Object.assign(scene.log.job(1).spec, { environment: { packages: ['imagemagick'] } });
  await scene.really('installing');
  expect(scene.job()).toMatchObject({
    text: 'Installing ImageMagick on boris',
    counts: { running: 0, starting: 4 },
  });
});

it('broadcasts nothing while the log is right, and counts queued tasks as waiting', async () => {
  scene.logged('running', scene.keys.slice(0, 1));
  await scene.really('running', scene.keys.slice(0, 1));
  await scene.really('queued', scene.keys.slice(1));
  expect(scene.job()).toMatchObject({ text: '0 of 4 done, 1 running', counts: { running: 1, waiting: 3 } });
  expect(scene.facts.broadcasts).toBe(0);
});

it('drops a report when the log moves on, or when it is no longer repeated', async () => {
  scene.logged('fetching');
  await scene.really('queued');
  await scene.clock.advance(60_000);
  scene.logged('running', scene.keys.slice(0, 1));
  expect(scene.job().counts).toMatchObject({ running: 1, waiting: 3 });
  await scene.worker.stop();
  await scene.clock.advance(10_000);
  expect(scene.job().counts).toMatchObject({ running: 1, starting: 3 });
});

it('shows tasks as running that are too short for the log', async () => {
  scene.worker.set(scene.keys[0]!, 'returning');
  scene.worker.set(scene.keys[1]!, 'running');
  await scene.clock.advance(400);
  expect(scene.job()).toMatchObject({ kind: 'running', counts: { running: 1 } });
});

it('does not count suspended tasks, or those on an unreachable machine', () => {
  scene.logged('running');
  scene.facts.unavailability = { why: 'battery' };
  expect(scene.job()).toMatchObject({ kind: 'suspended', counts: { running: 0, suspended: 4 } });
  scene.facts.isConnected = false;
  expect(scene.job()).toMatchObject({ kind: 'unreachable', counts: { running: 0, unreachable: 4 } });
});

it('has succeeded only when the results are in their folder', async () => {
  for (const key of scene.keys) scene.log.finish('boris', key, { type: 'exited', exitCode: 0 });
  scene.facts.fileCount = 1;
  for (const [results, text] of [
    ['delivering', 'joining the pieces'],
    ['undelivered', 'its results cannot reach their folder now'],
    [null, '1 file done'],
  ] as const) {
    scene.facts.results = results;
    scene.submitter.refresh();
    await scene.clock.advance(400);
    expect(scene.job()).toMatchObject({ kind: results ?? 'succeeded', text });
  }
});

it('knows which tasks are undelivered, also after a restart, until the submitter is back', async () => {
  const kinds = () => [scene.job().kind, scene.task(1).kind, scene.task(2).kind];
  for (const key of scene.keys) scene.log.finish('boris', key);
  scene.facts.results = 'delivering';
  scene.submitter.refresh();
  await scene.clock.advance(5_000);
  expect([kinds(), scene.facts.writes]).toEqual([['delivering', 'delivering', 'succeeded'], 0]);
  await scene.submitter.stop();
  scene.facts.isConnected = false;
  await scene.restart();
  await scene.clock.advance(60_000);
  // One write each by the worker and by this member.
  expect([kinds(), scene.facts.writes]).toEqual([['undelivered', 'undelivered', 'succeeded'], 2]);
  Object.assign(scene.facts, { isConnected: true, results: null });
  scene.member(scene.log.job(1).submitter).onPeerConnected();
  await scene.clock.advance(2_000);
  expect(kinds()).toEqual(Array(3).fill('succeeded'));
});

it('stays undelivered while the submitter is away, as do its tasks', async () => {
  for (const key of scene.keys) scene.log.finish('boris', key, { type: 'exited', exitCode: 0 });
  scene.facts.results = 'delivering';
  scene.submitter.refresh();
  await scene.clock.advance(400);
  await scene.submitter.stop();
  await scene.clock.advance(15_000);
  scene.facts.isConnected = false;
  await scene.clock.advance(600_000);
  expect([scene.job().kind, scene.task().kind]).toEqual(['undelivered', 'undelivered']);
  scene.facts.isConnected = true;
  await scene.clock.advance(40_000);
  expect(scene.job().kind).toBe('succeeded');
});

it.each([
  ['running', 'setting-up', 4, 4],
  ['uploading', 'returning', 4, 0],
  ['running', 'ended', 0, 0],
] as const)(
  'a machine with tasks logged as %s that are %s has %i tasks in %i slots',
  async (state, activity, tasks, slotsUsed) => {
    scene.logged('running');
    scene.logged(state);
    await scene.really(activity);
    expect(scene.machine()).toMatchObject({ tasks, slotsUsed });
    expect(scene.job().activeOn).toHaveLength(Math.min(1, tasks));
  },
);

it.each([
  ['asleep', 'boris is asleep and may continue it on waking'],
  ['off', 'boris is turned off, or Skein is stopped there'],
] as const)('says that the machine is %s', (absence, text) => {
  Object.assign(scene.facts, { isConnected: false, absence });
  expect([scene.job().text, scene.task().text]).toEqual([text, text]);
});

it.each([
  [null, 'is unreachable'],
  ['asleep', 'is asleep'],
  ['off', 'is turned off, or Skein is stopped there'],
] as const)('says of a machine with results that has announced %s that it %s', (absence, text) => {
  for (const key of scene.keys) scene.log.finish('boris', key);
  Object.assign(scene.facts, { isConnected: false, absence });
  Object.assign(scene.peer.delivery, { awaited: () => [scene.log.task(1, 0)] });
  expect(scene.job().text).toBe(`results are still on boris, which ${text}`);
});

it('counts starting tasks as waiting in the swarm’s totals', () => {
  scene.logged('fetching');
  expect(taskTotalsOf({ byStatus: scene.job().counts })).toMatchObject({ running: 0, waiting: 4 });
});
