import { expect, it } from 'vitest';
import { contentHash, jobId, nodeId, sessionId, type NodeId } from '../../../../shared/domain/ids.ts';
import type { JobSpec } from '../../../../shared/domain/task.ts';
import { AutoWaker } from '../../../../src-main/services/swarm/auto-waker.ts';
import { jobsOver } from '../jobs/fake-jobs.ts';
import { LocalReplica, ManualClock, plainJob, silentLogger } from '../fakes.ts';

const ben = nodeId('ben');
const session = sessionId('self#1.1');
const minuteMs = 60_000;

/** This machine has one slot, and ben sleeps. */
function household() {
  const clock = new ManualClock();
  const replica = new LocalReplica();
  const woken: NodeId[] = [];
  const capacity = { slots: 1, os: '', arch: '', memoryBytes: 1, accepts: { from: 'everyone' } } as const;
  replica.apply({ type: 'session-opened', session, node: replica.self, name: 'me', ttlMs: 20_000, capacity });
  const sleeper = { session: sessionId(''), node: ben, name: 'ben', slots: 2, accepts: capacity.accepts };
  const waker = {
    sleepers: () => [sleeper],
    mayAutoWake: () => woken.length === 0,
    wake: async (node: NodeId) => {
      woken.push(node);
      return [replica.self];
    },
  };
  const peer = { self: replica.self, replica, waker, jobs: jobsOver(replica) };
  new AutoWaker({ peer: () => peer, clock, logger: silentLogger }).start();
  const submit = (taskCount: number, change: Partial<JobSpec> = {}): void => {
    const manifest = contentHash('00');
    const spec = { ...plainJob, ...change };
    replica.apply({ type: 'job-submitted', submitter: replica.self, spec, taskCount, manifest });
  };
  const assign = (): void => {
    const assignment = { job: jobId(1), index: 0, attempt: 1, node: replica.self, session, reason: '' };
    replica.apply({ type: 'tasks-assigned', assignments: [assignment] });
  };
  return { clock, replica, woken, submit, assign };
}

it('wakes a machine soon for work that no other can run, and lets it sleep while others have capacity', async () => {
  const { clock, woken, submit } = household();
  submit(1);
  await clock.advance(10 * minuteMs);
  expect(woken).toEqual([]);
  submit(1, { on: ben });
  await clock.advance(10_000);
  expect(woken).toEqual([ben]);
  await clock.advance(10 * minuteMs);
  expect(woken).toEqual([ben]);
});

it('wakes a machine when those that are awake have been full for five minutes, but not for a held job', async () => {
  const { clock, replica, woken, submit, assign } = household();
  submit(2);
  assign();
  await clock.advance(4 * minuteMs);
  expect(woken).toEqual([]);
  replica.apply({ type: 'job-arranged', job: jobId(1), held: true, priority: null, by: replica.self });
  await clock.advance(4 * minuteMs);
  expect(woken).toEqual([]);
  replica.apply({
    type: 'job-arranged',
    job: jobId(1),
    held: false,
    priority: null,
    by: replica.self,
  });
  await clock.advance(6 * minuteMs);
  expect(woken).toEqual([ben]);
});
