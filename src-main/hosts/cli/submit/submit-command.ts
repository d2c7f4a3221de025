import type { Command } from 'commander';
import type { Submission } from '../../../../shared/contract/submission.ts';
import { localTimeZone } from '../../../os/local-time-zone.ts';
import { usage, type CliContext } from '../cli-context.ts';
import type { ActionFactory } from '../command-action.ts';
import { dryRun } from './dry-run.ts';
import { addEachFlags } from './each-flags.ts';
import { groupJobFlags } from '../help/help-groups.ts';
import { offerDownload } from './offer-download.ts';
import { reportSubmission, waitsForJob, whileWaiting, type WaitFlags } from './report-submission.ts';
import { resolveRequestedJobs } from './requested-jobs.ts';
import { withInputFile } from './submit-input.ts';
import { addTaskFlags, type SubmissionFlags } from './submission-flags.ts';
import { submitNew, type Submitted } from './submit-job.ts';
import { afterEarlierJobs } from './earlier-jobs.ts';
import { submitWorkflow } from './submit-workflow.ts';
import { outputRetentionHelp } from '../task-streams/task-output-reader.ts';
import { addPlanFlags, scheduleJob } from '../plans/plan-commands.ts';

export function addSubmitCommand(program: Command, run: ActionFactory): void {
  const submitCommand = program
    .command('submit')
    .description(
      'start a job in the background and print its id. A job runs a command once, or as many tasks that are spread over the machines. What the tasks create, edit or delete is changed here; skein undo takes it back',
    )
    .summary('start a job, such as one task per file, on all machines')
    .option('--stdin', 'read piped input to the end, and give it to every task as its standard input');
  addPlanFlags(addEachFlags(addTaskFlags(submitCommand)))
    .option('--wait', 'wait for the job to finish (exit code 10 if it failed, 11 if cancelled, 12 if lost)')
    .option(
      '-f, --file <file>',
      'read the job from a YAML or JSON file (“-” for standard input); flags override the file',
    )
    .option('-k, --keep-order', 'wait for the job, and print each task’s output in task order, without interleaving')
    .option(
      '--joblog <file>',
      'wait for the job, and write a CSV table of each task’s parameters, exit code, duration and machine; an existing file is kept as FILE.~1~',
    )
    .option('--saved <name>', 'run a saved job (see skein saved)')
    .option('-y, --yes', 'run a job saved by another machine without asking for confirmation')
    .argument('[field=value...]', 'values for the fields of a job file or saved job, such as size=800')
    .usage('[options] -- COMMAND…')
    .addHelpText(
      'after',
      `\nA redirected file (“< list”) becomes the standard input of every task. Piped\ninput needs --stdin, or -n to leave it alone, as in a “while read” loop.\n${outputRetentionHelp}`,
    )
    .action(run((context, flags: SubmissionFlags & WaitFlags, words: string[]) => submit(context, flags, words)));
  groupJobFlags(submitCommand);
}

async function submit(
  context: CliContext,
  flags: SubmissionFlags & WaitFlags,
  words: readonly string[],
): Promise<number> {
  const requested = await resolveRequestedJobs(context, flags, words);
  const { later, isFollowing } = requested;
  const { submission } = requested.first;
  if (later?.when.type === 'watch') submission.each ??= { type: 'files', globs: [later.when.text] };
  if (flags.dryRun === true && later !== null && later.when.type !== 'watch')
    await (await context.node()).client.plans.times({ ...later.when, timeZone: localTimeZone(context.world.env) });
  if (flags.dryRun === true) return dryRun(context, [requested.first, ...requested.others]);
  if ((later !== null || isFollowing) && (flags.keepOrder ?? flags.joblog) !== undefined)
    throw usage(
      '--keep-order and --joblog need a single job that runs now',
      'Afterwards, use: skein logs JOB, skein show JOB --csv',
    );
  for (const step of [requested.first, ...requested.others])
    Object.assign(step.submission, await offerDownload(context, step.submission));
  if (later !== null) {
    if (flags.wait === true)
      throw usage('--wait cannot be used with a scheduled job', 'Check its runs with: skein plans');
    return scheduleJob(context, requested, later, flags);
  }
  if (waitsForJob(flags))
    for (const step of [requested.first, ...requested.others]) Object.assign(step.submission, whileWaiting);
  if (flags.keepOrder === true && submission.split !== undefined) submission.cutFirst = true;
  if (isFollowing) return submitWorkflow(context, requested, flags);
  const submitted = await withInputFile(context, flags, (stdin) =>
    submitNow(context, { ...submission, ...(stdin && { stdin }) }, flags),
  );
  if (submitted === 'later') return submitWorkflow(context, requested, flags);
  if (submission.port !== undefined) context.note(`To reach it from any machine: skein forward ${submission.name}`);
  return reportSubmission(context, submitted, flags);
}

/** Returns `later` for a job that must become a step, because the jobs that it follows may still change its files. */
async function submitNow(
  context: CliContext,
  submission: Submission,
  flags: WaitFlags,
): Promise<Submitted | null | 'later'> {
  if (waitsForJob(flags)) return afterEarlierJobs(context, submission, (ready) => submitNew(context, ready));
  try {
    return await submitNew(context, submission);
  } catch (error) {
    // A step cannot keep standard input.
    if (context.failureOf(error).code !== 'results-pending' || submission.stdin !== undefined) throw error;
    return 'later';
  }
}
