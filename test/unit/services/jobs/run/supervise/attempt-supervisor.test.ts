import { expect, it } from 'vitest';
import { contentHash, jobId, lockName, sessionId } from '../../../../../../shared/domain/ids.ts';
import type { JobSpec } from '../../../../../../shared/domain/task.ts';
import { supportedLevel } from '../../../../../../src-main/core/levels/feature-levels.ts';
import {
  AttemptSupervisor,
  type SupervisedAttempt,
} from '../../../../../../src-main/services/jobs/run/supervise/attempt-supervisor.ts';
import { SessionManager } from '../../../../../../src-main/services/replica/session-manager.ts';
import { capacity } from '../../../../core/state-machine/harness.ts';
import { jobsOver } from '../../fake-jobs.ts';
import { LocalReplica, ManualClock, plainJob, silentLogger } from '../../../fakes.ts';
import type { AttemptEnd } from '../../../../../../src-main/services/jobs/run/attempt/attempt-context.ts';

const session = sessionId('self#aa.1');
const job = jobId(1);

/** A task of the consensus log runs here, and the machine is cut off until its session has expired. */
async function afterExpiry(change: Partial<JobSpec>) {
  const clock = new ManualClock();
  const replica = new LocalReplica();
  const around = { self: replica.self, replica, clock, logger: silentLogger };
  const sessionManager = new SessionManager({
    ...around,
    name: 'me',
    ttlMs: 20_000,
    capacity: () => capacity(1),
    firstRecord: { incarnation: 'aa', boot: 1 },
    nextRecord: async () => ({ incarnation: 'aa', boot: 2 }),
  });
  const started: SupervisedAttempt[] = [];
  const end = Promise.withResolvers<AttemptEnd>();
  const run = (attempt: SupervisedAttempt): Promise<AttemptEnd> => {
    started.push(attempt);
    attempt.progressed('running');
    return end.promise;
  };
  new AttemptSupervisor({
    ...around,
    ...jobsOver(replica, { clock, sessionManager }),
    run,
    cleanUp: async () => undefined,
    queued: () => 0,
  }).start();
  replica.apply({ type: 'level-raised', level: supportedLevel });
  sessionManager.start();
  await clock.advance(1);
  const spec = { ...plainJob, ...change };
  replica.apply({
    type: 'job-submitted',
    submitter: replica.self,
    spec,
    taskCount: 1,
    manifest: contentHash('00'),
    signature: 'ab',
  });
  replica.apply({
    type: 'tasks-assigned',
    assignments: [{ job, index: 0, attempt: 1, node: replica.self, session, reason: '' }],
  });
  await clock.advance(100);
  replica.held = true;
  await clock.advance(40_000);
  replica.apply({ type: 'session-expired', session, renewal: 0 });
  await clock.advance(1);
  return { clock, replica, started, end, task: () => replica.state().tasks.task(job, 0) };
}

it.each([{}, { once: true }])(
  'a process outlives its session and is reported under the next one: %o',
  async (change) => {
    const { clock, replica, started, end, task } = await afterExpiry(change);
    const pass = () => clock.advance(0).then(() => clock.advance(1_000));
    expect(task()).toMatchObject({ state: 'waiting', attempts: [{ state: 'unknown' }] });
    replica.release();
    await pass();
    expect([task()?.state, started.map(({ stop, isLeased }) => stop.signal.aborted || isLeased)]).toEqual([
      'running',
      [false],
    ]);
    end.resolve({ outcome: { type: 'exited', exitCode: 0 }, outputs: null });
    await pass();
    expect(task()).toMatchObject({ state: 'succeeded', attemptCount: 1 });
  },
);

it.each([{ atOnce: 1 }, { lock: lockName('door') }])(
  'an exclusive process is stopped without counting against the retries of its task: %o',
  async (change) => {
    const { started, task } = await afterExpiry(change);
    expect(started.map(({ stop, isLeased }) => stop.signal.aborted && isLeased)).toEqual([true]);
    expect(task()).toMatchObject({ state: 'waiting', lost: 0, broken: 0, attempts: [{ state: 'lost' }] });
  },
);
