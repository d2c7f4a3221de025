import { beforeEach, expect, it } from 'vitest';
import type { SkeinClient } from '../../../../../shared/contract/client.ts';
import { tasksLeft } from '../../../../../shared/contract/drain-machine.ts';
import { jobId, lockName } from '../../../../../shared/domain/ids.ts';
import { english } from '../../../../../shared/language/message.ts';
import { systemClock } from '../../../../../src-main/adapters/system/system-clock.ts';
import { placementViewOf } from '../../../../../src-main/core/state-machine/state.ts';
import { findBottleneck } from '../../../../../src-main/core/tasks/bottleneck.ts';
import { explain, type ExplainDependencies } from '../../../../../src-main/services/jobs/views/explain-job.ts';
import { bottleneckOf } from '../../../../../src-main/services/jobs/views/job-bottleneck.ts';
import { jobsView, type JobListDependencies } from '../../../../../src-main/services/jobs/views/job-list.ts';
import { jobView } from '../../../../../src-main/services/jobs/views/jobs-view.ts';
import { SharedJobFacts } from '../../../../../src-main/services/jobs/views/shared-job-facts.ts';
import { Log, machine, run } from '../../../core/state-machine/harness.ts';

let log: Log;
beforeEach(() => void (log = new Log()));

const none = () => null;
const cleo = { id: machine('cleo'), name: 'cleo', role: 'worker' };
const placement = () => placementViewOf(log.state);
const workers = () => placement().workers;
const peerWith = (hints = {}) =>
  ({
    self: cleo.id,
    replica: { state: () => log.state, status: () => ({ coordinator: cleo.id, outdated: null }) },
    membership: { member: () => cleo, members: () => [cleo], isMember: () => true },
    hints: { unavailabilityOf: none, absenceOf: none, reportOf: none, isManaged: none, ...hints },
    jobs: {
      stores: { of: none },
      logs: { all: [] },
      view: {
        placement,
        workers,
        isConnected: () => true,
        isSubmitterPresent: () => true,
        connected: () => new Set([cleo.id]),
      },
    },
    taskActivities: { activityOf: () => 'running', runningCountOf: () => 0 },
    delivery: { reasonOf: none, stateOf: none, awaited: () => [], inputRulesOf: () => ({}) },
    clock: systemClock,
    jobInfo: { sourceOf: () => undefined },
    etaEstimator: { format: () => '', endOf: none },
    transferProgress: { progressOf: none },
    progress: { progressOf: none },
    taskQuestions: { open: () => [], refusalOf: none },
    absentInputs: { reasonOf: none },
  }) as unknown as ExplainDependencies & JobListDependencies;
const shown = (peer = peerWith(), id = 1) => english(jobView(peer, log.job(id)));
const explained = async (peer = peerWith()) => english((await explain(peer, log.job(1), null)).sentence);

it('gives each job of a list its own reason, and the next list the reasons that hold then', () => {
  const peer = peerWith();
  const listed = () => english(jobsView(peer).jobs).toSorted((one, other) => one.id - other.id);
  log.submit(1, { lock: lockName('scope') });
  log.submit(1);
  const before = listed();
  expect(before).toEqual([shown(peer, 1), shown(peer, 2)]);

  log.open('cleo');
  log.lock('scope', 'cleo');
  const after = listed();
  expect(after).toEqual([shown(peer, 1), shown(peer, 2)]);
  expect(after[0]?.reason).toContain('the lock scope is held by cleo');
  expect(after[1]?.reason).not.toContain('scope');
  expect(after[1]?.reason).not.toBe(before[1]?.reason);
});

it('knows which jobs an unfinished job depends on', () => {
  log.submit(1);
  log.submit(1, { after: ['1:succeeded'] });
  const shared = new SharedJobFacts(peerWith());
  expect([1, 2].map((id) => shared.hasDependents(jobId(id)))).toEqual([true, false]);
});

it('names a paused machine as well as a held lock', () => {
  log.open('cleo', 0);
  log.lock('scope', 'cleo');
  log.submit(1, { on: cleo.id, lock: lockName('scope') });
  expect(shown(peerWith({ reportOf: () => ({ paused: { until: null }, slots: 2 }) }))).toMatchObject({
    reason: 'cleo may not run it: is paused; also, the lock scope is held by cleo',
    advice: [{ command: 'skein resume' }],
  });
});

it('says how a suspended job can continue, also while its machine is drained', async () => {
  log.open('cleo');
  log.submit(1);
  log.assignAll();
  const peer = peerWith({ unavailabilityOf: () => ({ why: 'battery' }) });
  const { advice, status } = shown(peer);
  expect(advice).toMatchObject([{ command: 'skein accept commands --when always' }]);
  expect(await explained(peer)).toContain('--when always');
  const peers = [{ ...cleo, state: 'online', assigned: { count: 1, first: [{ job: 1, status }] } }];
  const client = { peers: { list: async () => ({ view: { peers } }) } } as unknown as SkeinClient;
  expect(english(await tasksLeft(client, cleo))).toContain('Job 1 is suspended on cleo: runs on battery.');
});

it('does not call the tasks of the same job other tasks', () => {
  log.open('cleo', 1);
  log.submit(9);
  log.assignAll();
  log.submit(1);
  expect(shown().reason).toContain('the others wait: there is no more room on the machine');
  expect(shown(peerWith(), 2).reason).toContain('other tasks occupy');
});

it('says why a job failed of which no task succeeded', async () => {
  log.open('cleo');
  log.submit(2);
  for (const key of log.assignAll())
    log.finish('cleo', key, { type: 'broken', reason: 'the set-up failed', retryable: false });
  expect(shown().reason).toBe('2 failed; first task: the set-up failed');
  expect(await explained()).toBe('It has failed. 2 failed; first task: the set-up failed.');
});

it('does not blame a task for time that may have gone into the set-up', () => {
  log.open('cleo');
  log.submit(2, { setup: 'sleep 40' });
  const changes = log.assignAll().map((key) => ({ ...key, state: 'running' as const }));
  log.do({ type: 'attempts-progressed', session: run('cleo'), changes });
  const job = log.state.tasks.record(log.job(1).id)!;
  const view = { ...placement(), timeFor: () => (job.submittedAt + 40_000) as typeof job.submittedAt };
  expect(english(findBottleneck(view, job, () => false).bottleneck)).toMatch(/^The set-up or/);
});

it('names no limit to the speed of a job whose tasks have not begun', () => {
  log.open('cleo');
  log.submit(100);
  log.assignAll();
  const peer = peerWith();
  Object.assign(peer.jobs.view, {
    placement: () => ({ ...placement(), timeFor: () => log.job(1).submittedAt + 40_000 }),
  });
  expect(bottleneckOf(peer, log.job(1)).bottleneck).toBeDefined();
  Object.assign(peer.taskActivities, { activityOf: () => 'queued' });
  expect(bottleneckOf(peer, log.job(1))).toEqual({});
});
