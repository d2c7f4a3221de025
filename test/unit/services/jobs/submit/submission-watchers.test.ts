import { expect, it } from 'vitest';
import { failureOf } from '../../../../../shared/contract/client.ts';
import { namingPlanRun, submitJob } from '../../../../../shared/contract/submit-job.ts';
import { failureError } from '../../../../../shared/domain/failure.ts';
import { jobId } from '../../../../../shared/domain/ids.ts';
import { SubmissionWatchers } from '../../../../../src-main/services/jobs/submit/submission-watchers.ts';

type Procedures = Parameters<typeof submitJob>[0];
const submission = { argv: ['true'], cwd: '/' };
const lost = new Error('the connection to the node closed');
const refused = failureError('limit-reached', 'too many jobs');

it.each([
  ['the node dies before the job has a number', false, lost, false],
  ['the node dies right afterwards', true, lost, true],
  ['the log refuses the job', true, refused, false],
])('a failed submission names only a job that may exist: %s', async (_, isNumbered, error, isNamed) => {
  const watchers = new SubmissionWatchers();
  const submit: Procedures['submit'] = async ({ ticket }) => {
    if (isNumbered) await watchers.announcerFor(ticket)?.(jobId(81));
    throw error;
  };
  const tasks: Procedures = {
    submit,
    watchSubmission: async ({ ticket }, { signal }) => watchers.watch(ticket, signal),
  };
  const { code, hint } = await submitJob(tasks, submission).then(() => expect.unreachable(), failureOf);
  expect([code, String(hint).includes('Job 81')]).toEqual([failureOf(error).code, isNamed]);
});

it('a plan’s run that is cut off says how to find its job', async () => {
  const hintOf = async (error: Error) =>
    (await Promise.reject(error).catch(namingPlanRun('backup')).catch(failureOf)).hint;
  expect(String(await hintOf(lost))).toMatch(/may exist.*skein plan show backup/);
  expect(await hintOf(refused)).toBeUndefined();
});
