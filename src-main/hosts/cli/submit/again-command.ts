import type { Command } from 'commander';
import { jobFields } from '../../../../shared/domain/job-fields.ts';
import { english } from '../../../../shared/language/message.ts';
import { usage, type CliContext } from '../cli-context.ts';
import type { ActionFactory } from '../command-action.ts';
import { selectsOneTask } from '../jobs/job-outcome.ts';
import { parseSizeArgument } from '../arguments/option-values.ts';
import { reportSubmission, waitsForJob, whileWaiting, type WaitFlags } from './report-submission.ts';
import { warnOnce, submitNew } from './submit-job.ts';
import { originalSubmission } from '../jobs/original-submission.ts';

export function addAgainCommand(program: Command, run: ActionFactory): void {
  program
    .command('again')
    .argument('<job>', 'job id')
    .description('submit a job again as a new job, with your files as they are now')
    .summary('resubmit a job with the current files')
    .option('--failed', 'run only the tasks that failed or were cancelled')
    .option('--new-only', 'skip tasks that succeeded and whose files are unchanged')
    .option('--project', 'send the whole project ahead this time')
    .option(jobFields.memoryBytes.flag, 'memory to reserve for each task this time')
    .option('--wait', 'wait for the job to finish (exit code 10 if it failed, 11 if cancelled, 12 if lost)')
    .action(run(again));
}

/** Resubmits a job with the current contents of its input files. */
async function again(
  context: CliContext,
  flags: WaitFlags & { failed?: boolean; newOnly?: boolean; project?: boolean; memory?: string },
  selector: string,
): Promise<number> {
  const memoryBytes = flags.memory === undefined ? undefined : parseSizeArgument(flags.memory);
  const { client } = await context.node();
  if (flags.failed === true && selectsOneTask(selector))
    throw usage('--failed needs a job, not a task', `Give only the job id, such as ${selector.split('.')[0] ?? ''}.`);
  const failedOf = flags.failed === true ? (await client.tasks.show({ selector, limit: 1 })).view.job.id : undefined;
  const { submission, warnings } = await client.jobFiles.reread({
    submission: await originalSubmission(context, String(failedOf ?? selector)),
  });
  warnOnce(context, english(warnings));
  const wanted = {
    ...submission,
    skipOwnResults: true,
    ...(waitsForJob(flags) && whileWaiting),
    ...(flags.keepOrder === true && submission.split !== undefined && { cutFirst: true }),
    ...(flags.newOnly === true ? { newOnly: true } : {}),
    ...(flags.project === true && !submission.project && { project: true, onlyNamed: undefined }),
    ...(flags.project === true && { isProjectAnswered: undefined }),
    ...(failedOf === undefined ? {} : { failedOf }),
    ...(memoryBytes === undefined ? {} : { memoryBytes }),
  };
  return reportSubmission(context, await submitNew(context, wanted), flags);
}
