import { beforeEach, expect, it } from 'vitest';
import { parseAfterOption } from '../../../../shared/domain/job-dependencies.ts';
import { jobId } from '../../../../shared/domain/ids.ts';
import { english } from '../../../../shared/language/message.ts';
import { placementViewOf } from '../../../../src-main/core/state-machine/state.ts';
import { explainJob } from '../../../../src-main/core/tasks/explain-placement.ts';
import { Log, run } from '../state-machine/harness.ts';

let log: Log;
beforeEach(() => {
  log = new Log();
  log.open('a', 2);
  log.submit(1);
});

/** Assigns the only startable task and finishes it with `exitCode`. */
function end(exitCode: number): void {
  const [key, other] = log.assignAll();
  if (key === undefined || other !== undefined) throw new Error('one task was to begin');
  log.finish('a', key, { type: 'exited', exitCode });
}

const sentence = (job: number): string => english(explainJob(placementViewOf(log.state), log.job(job)).sentence);

it('a job starts once its dependency has succeeded, and explains the wait', () => {
  log.submit(1, { after: ['1:succeeded'] });
  expect(sentence(2)).toContain('It waits until job 1 has succeeded.');
  const early = { job: jobId(2), index: 0, attempt: 1, node: log.job(2).submitter, session: run('a'), reason: '' };
  expect(log.do({ type: 'tasks-assigned', assignments: [early] })).toMatchObject({ count: 0 });
  end(0);
  end(0);
  expect(log.job(2).state).toBe('succeeded');
});

it.each([
  [0, 'cancelled', 'it was to follow job 1, which has succeeded'],
  [1, 'waiting', ''],
])('when a job exits with code %i, a job that depends on its failure is %s', (exitCode, state, reason) => {
  log.submit(1, { after: ['1:failed'] });
  log.submit(1, { after: ['1:ended'] });
  const [key] = log.assignAll();
  if (key === undefined) throw new Error('nothing began');
  log.finish('a', key, { type: 'exited', exitCode });
  expect([log.job(2).state, log.task(2, 0).reason]).toEqual([state, reason]);
  expect(log.job(3).state).toBe('waiting');
});

it('when a job fails, jobs that depend on its success are cancelled transitively, and can be retried', () => {
  log.submit(1, { after: ['2:succeeded'] });
  log.submit(3, { after: ['1:succeeded'] });
  log.submit(1, { after: ['3:succeeded'] });
  log.submit(1, { after: ['3:failed'] });
  // Job 2 depends on itself and so never starts. It does not block the others.
  end(1);
  expect([2, 3, 4].map((job) => log.job(job).state)).toEqual(['waiting', 'cancelled', 'cancelled']);
  expect(log.task(3, 2).reason).toBe('it was to follow job 1, which has not succeeded');
  const next = (): readonly number[] => log.place().assignments.map(({ job }) => job);
  expect(next()).toEqual([5]);
  for (const job of [1, 3]) log.do({ type: 'tasks-retried', job: jobId(job), indices: null, by: 'ann' });
  expect(next()).toEqual([1]);
});

it('parses the job selector and the required outcome', () => {
  expect(parseAfterOption('last:ended')).toEqual({ ok: true, value: { selector: 'last', end: 'ended' } });
  expect(parseAfterOption('81')).toMatchObject({ value: { selector: '81', end: 'succeeded' } });
  for (const text of ['81:done', '81:ended:failed']) expect(parseAfterOption(text).ok).toBe(false);
});
