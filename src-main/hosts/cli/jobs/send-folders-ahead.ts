/** For a handover: replaces the jobs whose tasks fetch their folder's files on demand by ones that send the folder ahead. */
import type { Job } from '../../../../shared/contract/job-views.ts';
import type { Submission } from '../../../../shared/contract/submission.ts';
import { formatIecSize } from '../../../../shared/domain/byte-sizes.ts';
import { english } from '../../../../shared/language/message.ts';
import type { CliContext } from '../cli-context.ts';
import { withAnswers } from '../submit/ask-questions.ts';
import { submitNew, withCallerVariables } from '../submit/submit-job.ts';
import { formatCountOf } from '../terminal/format.ts';
import { askYesOrNo } from '../terminal/prompt.ts';

/** Asks about each job unless `isConfirmed`. */
export async function sendFoldersAhead(context: CliContext, isConfirmed: boolean): Promise<void> {
  const { client } = await context.node();
  for (const job of (await client.tasks.list()).view.jobs.toReversed()) {
    if (job.handover?.maySendFolder !== true) continue;
    const project = await planAsProject(context, job).catch((error: unknown) => {
      const { code, message } = context.failureOf(error);
      if (code === 'cancelled' || code === 'not-running') throw error;
      context.note(`The folder of job ${job.id} cannot be sent ahead: ${english(message)}`);
      return null;
    });
    if (project !== null && (isConfirmed || (await confirm(context, job, project))))
      await replace(context, job, project.submission);
  }
}

interface Project {
  readonly submission: Submission;
  readonly inputBytes: number;
}

/** Finds out before the job is touched whether it can run as a project, and asks the questions about that. */
async function planAsProject(context: CliContext, { id }: Job): Promise<Project | null> {
  const { client } = await context.node();
  const { submission: asked } = await client.tasks.asked({ selector: String(id) });
  if (asked === null) return null;
  const { project, isProjectAnswered: _isProjectAnswered, ...options } = asked;
  // A folder such as Downloads is then refused.
  const submission = { ...options, project: project || true, isProjectImplied: true, skipOwnResults: true };
  return withAnswers(context, [{ submission }], async ([answered]) => {
    const { inputBytes } = await client.tasks.dryRun(await withCallerVariables(context, answered.submission));
    return { submission: answered.submission, inputBytes };
  });
}

function confirm(context: CliContext, { id, status }: Job, { submission, inputBytes }: Project): Promise<boolean> {
  const { running } = status.counts;
  context.note(`A task of job ${id} waits for this machine if it needs a file that was not sent ahead.`);
  context.note(
    `A new job can take over its unfinished tasks, with your files as they are now${running === 0 ? '' : `; ${formatCountOf(running, 'running task')} would start again`}.`,
  );
  return askYesOrNo(context, `Send the project of ${submission.cwd} (${formatIecSize(inputBytes)}) ahead?`);
}

/** The finished tasks keep their results. */
async function replace(context: CliContext, { id }: Job, submission: Submission): Promise<void> {
  const { client } = await context.node();
  const selector = String(id);
  const { cancelled } = await client.tasks.cancel({ selector, reason: 'a new job sends its folder ahead' });
  if (cancelled === 0) return;
  try {
    const submitted = await submitNew(context, { ...submission, failedOf: id });
    if (submitted === null) return;
    context.note(`Job ${submitted.job} takes over ${formatCountOf(submitted.taskCount, 'task')} of job ${id}.`);
  } catch (error) {
    await client.tasks.retry({ selector });
    context.note(`Job ${id} goes on without its folder.`);
    throw error;
  }
}
