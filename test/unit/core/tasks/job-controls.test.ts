import { beforeEach, expect, it } from 'vitest';
import { unwrapResult } from '../../../../shared/domain/failure.ts';
import { jobId } from '../../../../shared/domain/ids.ts';
import { english } from '../../../../shared/language/message.ts';
import { restoreSnapshot, takeSnapshot } from '../../../../src-main/core/state-machine/snapshot.ts';
import { placementViewOf } from '../../../../src-main/core/state-machine/state.ts';
import { explainJob } from '../../../../src-main/core/tasks/explain-placement.ts';
import type { JobOverrides } from '../../../../src-main/core/tasks/commands.ts';
import { level35, level36 } from '../../../released-levels.ts';
import { Log, run } from '../state-machine/harness.ts';

let log: Log;
beforeEach(() => {
  log = new Log();
  log.open('a', 4);
});

const arrange = (job: number, wish: Partial<JobOverrides>): unknown =>
  log.do({ type: 'job-arranged', job: jobId(job), by: 'ann', held: false, priority: null, ...wish });
const placed = (): readonly number[] => log.place().assignments.map(({ job }) => job);

it('a held job starts nothing until it is released, even if a coordinator has not seen the hold yet', () => {
  log.submit(1);
  arrange(1, { held: true });
  expect(placed()).toEqual([]);
  const late = { job: jobId(1), index: 0, attempt: 1, node: log.job(1).submitter, session: run('a'), reason: '' };
  expect(log.do({ type: 'tasks-assigned', assignments: [late] })).toMatchObject({ count: 0 });
  const view = placementViewOf(log.state);
  expect(english(explainJob(view, log.job(1)).sentence)).toContain('It is on hold; to resume it: skein release 1.');
  arrange(1, {});
  expect(placed()).toEqual([1]);
});

it('a job moves ahead of or behind others when its priority is changed', () => {
  for (let job = 1; job <= 3; job++) log.submit(8, { slots: 4, ...(job === 1 ? { priority: 'high' } : {}) });
  expect(placed()).toEqual([1]);
  arrange(1, { priority: 'low' });
  arrange(3, { priority: 'high' });
  expect(placed()).toEqual([3]);
});

it('a job runs at most atOnce tasks at a time across all machines', () => {
  log.open('b', 4);
  log.submit(5, { atOnce: 2 });
  const [first] = log.assignAll();
  expect([placed(), log.job(1).counts.assigned]).toEqual([[], 2]);
  if (first === undefined) throw new Error('nothing began');
  log.finish(log.task(1, first.index).attempts[0]?.node === log.job(1).submitter ? 'a' : 'b', first, {
    type: 'exited',
    exitCode: 0,
  });
  expect(placed()).toEqual([1]);
});

it('a run-once task fails if it may have run, and waits for a manual retry', () => {
  log.submit(2, { once: true });
  log.submit(2);
  const [first] = log.assignAll();
  if (first === undefined) throw new Error('nothing began');
  log.finish('a', first, { type: 'broken', reason: 'the results could not be brought back', retryable: true });
  log.do({ type: 'session-expired', session: run('a'), renewal: 0 });
  expect([log.job(1).counts, log.job(2).counts]).toMatchObject([{ failed: 2 }, { waiting: 2 }]);
  expect(log.task(1, 1).reason).toBe(
    'its machine was lost; it may have run, and is to run once: run it again if it has not',
  );
  expect(log.submit(1, { once: true, retries: 1 })).toMatchObject({ failure: { code: 'bad-input' } });
});

it('a job that has ended cannot be held', () => {
  log.submit(1);
  log.do({ type: 'tasks-cancelled', job: jobId(1), indices: null, by: 'ann', reason: '' });
  expect(arrange(1, { held: true })).toMatchObject({ type: 'refused', failure: { code: 'precondition-failed' } });
});

it.each([
  [level35, undefined],
  [level36, true],
])('at level %i, Skein’s hold is marked: %s, also in a snapshot', (level, automatic) => {
  log.submit(1);
  log.state.levels.initialize(level);
  log.do({ type: 'job-arranged', job: jobId(1), by: 'Skein', held: true, priority: null });
  const restored = new Log(unwrapResult(restoreSnapshot(takeSnapshot(log.state))));
  expect(restored.job(1).arranged).toEqual({ held: true, priority: null, automatic });
});
