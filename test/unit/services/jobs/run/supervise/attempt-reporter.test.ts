import { beforeEach, describe, expect, it } from 'vitest';
import { ok } from '../../../../../../shared/domain/failure.ts';
import { fencingToken, jobId, sessionId } from '../../../../../../shared/domain/ids.ts';
import type { Command } from '../../../../../../src-main/core/state-machine/command.ts';
import { AttemptReporter } from '../../../../../../src-main/services/jobs/run/supervise/attempt-reporter.ts';
import { ManualClock, settled, silentLogger } from '../../../fakes.ts';

const keyOf = (index: number) => ({ job: jobId(1), index, attempt: 1, token: fencingToken(index + 1) });
const ended = (index: number) => ({
  ...keyOf(index),
  outcome: { type: 'exited' as const, exitCode: 0 },
  outputs: null,
});

describe('reporting attempts', () => {
  let clock: ManualClock;
  let queued: number;
  let hasWaiting: boolean;
  let sent: Command[];
  let answered: Promise<void>;
  let reports: AttemptReporter;
  beforeEach(() => {
    clock = new ManualClock();
    queued = 0;
    hasWaiting = true;
    sent = [];
    answered = Promise.resolve();
    reports = new AttemptReporter({
      clock,
      logger: silentLogger,
      session: () => sessionId('me#aa.1'),
      propose: async (command) => {
        sent.push(command);
        await answered;
        return ok(null);
      },
      isAttemptOpen: () => true,
      queued: () => queued,
      hasWaiting: () => hasWaiting,
    });
  });
  const entries = () =>
    sent.map((command) => [command.type, command.type === 'attempts-finished' ? command.results.length : 1]);

  it('reports at once when the machine would otherwise be idle', async () => {
    reports.finished(ended(0));
    await clock.advance(5);
    expect(entries()).toEqual([['attempts-finished', 1]]);
  });

  it('batches results while tasks are queued locally, up to the number queued', async () => {
    queued = 3;
    for (const index of [0, 1]) reports.finished(ended(index));
    await clock.advance(50);
    expect(entries()).toEqual([]);
    reports.finished(ended(2));
    await clock.advance(5);
    expect(entries()).toEqual([['attempts-finished', 3]]);
    reports.finished(ended(3));
    await clock.advance(250);
    expect(entries()).toHaveLength(2);
    reports.finished(ended(4));
    reports.flush();
    expect(entries()).toHaveLength(3);
  });

  it('batches results until the local queue is empty when the job has no more tasks to assign', async () => {
    queued = 1;
    hasWaiting = false;
    for (const index of [0, 1, 2]) reports.finished(ended(index));
    await clock.advance(50);
    expect(entries()).toEqual([]);
    queued = 0;
    reports.finished(ended(3));
    await clock.advance(5);
    expect(entries()).toEqual([['attempts-finished', 4]]);
  });

  it('does not batch a result whose task must be reassigned', async () => {
    queued = 9;
    reports.finished({ ...ended(0), outcome: { type: 'broken', reason: 'given back', retryable: true } });
    await clock.advance(5);
    reports.finished(ended(1));
    await clock.advance(50);
    expect(entries()).toEqual([['attempts-finished', 1]]);
  });

  it('reports the last local task without any delay', () => {
    reports.finished(ended(0), true);
    expect(entries()).toEqual([['attempts-finished', 1]]);
  });

  it('batches after all when further tasks arrive just in time', async () => {
    reports.finished(ended(0));
    queued = 3;
    await clock.advance(249);
    expect(entries()).toEqual([]);
    await clock.advance(1);
    expect(entries()).toEqual([['attempts-finished', 1]]);
  });

  it('batches results for a limited time while a proposal is pending', async () => {
    const answer = Promise.withResolvers<void>();
    answered = answer.promise;
    for (const index of [0, 1, 2]) {
      reports.finished(ended(index));
      await clock.advance(10);
    }
    expect(entries()).toEqual([['attempts-finished', 1]]);
    await clock.advance(250);
    expect(entries().at(-1)).toEqual(['attempts-finished', 2]);
    reports.finished(ended(3));
    answer.resolve();
    await settled();
    await clock.advance(5);
    expect(entries()).toHaveLength(3);
  });

  it('reports a task as running only if it runs for a while', async () => {
    reports.progressed(keyOf(0), 'running');
    await clock.advance(10);
    reports.progressed(keyOf(1), 'running');
    reports.finished(ended(0));
    await clock.advance(5);
    expect(entries()).toEqual([['attempts-finished', 1]]);
    await clock.advance(20);
    expect(entries()).toEqual([
      ['attempts-finished', 1],
      ['attempts-progressed', 1],
    ]);
  });

  it('reports many running tasks in few log entries', async () => {
    queued = 1;
    for (let index = 0; index < 100; index++) {
      reports.progressed(keyOf(index), 'running');
      await clock.advance(2);
    }
    await clock.advance(200);
    expect(sent.map((command) => ('changes' in command ? command.changes.length : 0))).toEqual([1, 50, 49]);
  });

  it('reports each running task at its own deadline, regardless of start order', async () => {
    queued = 1;
    reports.progressed(keyOf(0), 'running');
    queued = 0;
    reports.progressed(keyOf(1), 'running');
    reports.finished(ended(2));
    await clock.advance(25);
    expect(entries()).toEqual([
      ['attempts-finished', 1],
      ['attempts-progressed', 1],
    ]);
  });
});
