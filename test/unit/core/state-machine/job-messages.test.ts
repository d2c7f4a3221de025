import { beforeEach, describe, expect, it } from 'vitest';
import { jobId, queueName } from '../../../../shared/domain/ids.ts';
import { english } from '../../../../shared/language/message.ts';
import { baseLevel, messageRetriesLevel } from '../../../../src-main/core/levels/feature-levels.ts';
import { restoreSnapshot, takeSnapshot } from '../../../../src-main/core/state-machine/snapshot.ts';
import { Log, machine, run } from './harness.ts';

const queue = queueName('letters');
const messages = { queue, session: run('a'), claim: 'c' };

describe('a job over queue messages', () => {
  let log: Log;
  const counts = () => log.state.queues.get(queue)?.counts;
  const claim = (most: number) => log.do({ type: 'messages-claimed', queue, session: run('a'), owner: 'c', most });
  const cancel = (indices: readonly number[] | null) =>
    log.do({ type: 'tasks-cancelled', job: jobId(1), indices, by: 'ann', reason: '' });

  beforeEach(() => {
    log = new Log();
    log.open('a', 0);
    log.open('b', 2);
    const put = ['one', 'two', 'three'].map((body) => ({ body, priority: 0, key: '', retries: 1, delayMs: 0 }));
    log.full({ type: 'messages-put', queue, by: machine('a'), messages: put });
  });

  it('claims the ready messages and completes each with its task, even when the submitter is gone', () => {
    expect(claim(10)).toMatchObject({ count: 3 });
    expect(log.submit(3, { messages }).type).toBe('job-accepted');
    log.full({ type: 'session-closed', session: run('a') });
    const restored = restoreSnapshot(takeSnapshot(log.state));
    if (!restored.ok) throw new Error(english(restored.failure.message));
    log.state = restored.value;
    expect(counts()).toMatchObject({ taken: 3, ready: 0 });
    for (const key of log.assignAll()) log.finish('b', key);
    expect(log.state.queues.get(queue)).toMatchObject({ size: 1, done: 2 });
  });

  it('returns messages of failed tasks with the reason, and those of cancelled tasks as untried', () => {
    claim(3);
    log.submit(3, { messages, retries: 1 });
    cancel([2]);
    expect(counts()).toMatchObject({ taken: 2, ready: 1 });
    const [first] = log.assignAll();
    if (first === undefined) throw new Error('nothing was assigned');
    log.finish('b', first, { type: 'exited', exitCode: 3 });
    expect(counts()).toMatchObject({ taken: 2, ready: 1 });
    const [again] = log.assignAll();
    if (again === undefined) throw new Error('it was not tried again');
    const { events } = log.finish('b', again, { type: 'exited', exitCode: 3 });
    expect(events).toContainEqual({ type: 'queue-changed', queue });
    expect(log.state.queues.get(queue)?.get(1)).toMatchObject({
      place: { type: 'resting' },
      tries: 1,
      reason: expect.stringMatching(/^task 1\.0 failed/),
    });
    cancel(null);
    expect(log.state.queues.get(queue)?.get(2)).toMatchObject({ place: { type: 'ready' }, tries: 0 });
    expect(log.do({ type: 'tasks-retried', job: jobId(1), indices: null, by: 'ann' }).type).toBe('refused');
  });

  describe('with one success, one rejected result and one failed command', () => {
    const job = jobId(1);
    const rejected = { job, submitter: machine('a'), attempts: [{ index: 1, attempt: 1 }] };
    const retry = (indices: readonly number[] | null = null) =>
      log.do({ type: 'tasks-retried', job, indices, by: 'ann' });
    const states = () => [0, 1, 2].map((index) => log.state.tasks.task(job, index)?.state);
    const runWaiting = (exitCode: number) => {
      for (const key of log.assignAll()) log.finish('b', key, { type: 'exited', exitCode });
    };
    const runAt = (level: number) => {
      claim(3);
      log.submit(3, { messages });
      log.state.levels.raise(level, []);
      for (const key of log.assignAll()) log.finish('b', key);
      runWaiting(3);
      log.do({ type: 'results-rejected', ...rejected, reason: 'conflict' });
      expect(states()).toEqual(['succeeded', 'failed', 'failed']);
    };

    it('retries only the task whose message did not return, however often it fails', () => {
      runAt(messageRetriesLevel);
      expect(retry([2]).type).toBe('refused');
      expect(retry([0])).toMatchObject({ count: 0 });
      for (const exitCode of [3, 0]) {
        expect(retry()).toMatchObject({ count: 1 });
        runWaiting(exitCode);
      }
      expect(states()).toEqual(['succeeded', 'succeeded', 'failed']);
      expect(log.state.queues.get(queue)).toMatchObject({ size: 1, done: 2 });
    });

    it('does not run a task again whose results were applied after all', () => {
      runAt(messageRetriesLevel);
      log.do({ type: 'results-accepted', ...rejected });
      expect(retry([1])).toMatchObject({ count: 0 });
      expect(states()).toEqual(['succeeded', 'succeeded', 'failed']);
    });

    it('retries nothing at the level of the last release', () => {
      runAt(baseLevel);
      expect(retry().type).toBe('refused');
    });
  });

  it('returns all messages when a job it depends on does not succeed', () => {
    claim(3);
    log.submit(1);
    log.submit(3, { messages, after: ['1:succeeded'] });
    const [first] = log.assignAll();
    if (first === undefined) throw new Error('nothing was assigned');
    expect(counts()).toMatchObject({ taken: 3 });
    log.finish('b', first, { type: 'exited', exitCode: 1 });
    expect(counts()).toMatchObject({ taken: 0, ready: 3 });
  });

  it('is refused when it does not match the claimed messages, and leaves the queue unchanged', () => {
    claim(2);
    expect(log.submit(3, { messages })).toMatchObject({ failure: { code: 'precondition-failed' } });
    expect(log.submit(2, { messages, retries: -1 }).type).toBe('refused');
    log.full({ type: 'session-closed', session: run('a') });
    expect(counts()).toMatchObject({ taken: 0, ready: 3 });
  });
});
