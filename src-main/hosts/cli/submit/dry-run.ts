import { asList } from '../../../../shared/domain/as-list.ts';
import type { SkeinClient } from '../../../../shared/contract/client.ts';
import { formatIecSize } from '../../../../shared/domain/byte-sizes.ts';
import { readableName } from '../../../../shared/domain/file-name-encoding.ts';
import { english } from '../../../../shared/language/message.ts';
import type { CliContext } from '../cli-context.ts';
import { exitCodes } from '../exit-codes.ts';
import { formatArgv, formatCountOf } from '../terminal/format.ts';
import { withAnswers } from './ask-questions.ts';
import type { RequestedStep } from './requested-jobs.ts';
import { withCallerVariables } from './submit-job.ts';

type DryRun = Awaited<ReturnType<SkeinClient['tasks']['dryRun']>>;

/** Lists the tasks, commands and files of a job or workflow without submitting anything. */
export async function dryRun(context: CliContext, steps: readonly RequestedStep[]): Promise<number> {
  const listed = [];
  for (const step of steps)
    listed.push({ step, job: await withAnswers(context, [step], ([answered]) => previewStep(context, answered)) });
  const jobs = listed.map(({ step, job }) => ({ name: step.name, argv: step.submission.argv, ...job }));
  if (context.outJson('DryRun', { jobs })) return exitCodes.done;
  for (const { step, job } of listed) {
    if (step.name !== '') context.out(`Step ${step.name}`);
    if (job !== null) print(context, job);
    else {
      context.out(formatArgv(step.submission.argv));
      context.note(`Its tasks and files depend on ${predecessorsOf(step).join(', ')}.`);
    }
    if (step.submission.after !== undefined)
      context.note('These are the files as they are now. The job gets them as the earlier jobs leave them.');
    if (step.submission.split !== undefined)
      context.note('A dry run cuts no files. A file that is split gets one task for each piece.');
  }
  context.note('This was a dry run: nothing was sent or submitted.');
  return exitCodes.done;
}

const predecessorsOf = ({ after, submission }: RequestedStep): readonly string[] => [
  ...after,
  ...(submission.after ?? []),
  ...(submission.gather ?? []),
  ...asList(submission.eachResult),
];

/** Returns null for a step that depends on results that earlier steps have not produced yet. */
async function previewStep(context: CliContext, step: RequestedStep): Promise<DryRun | null> {
  const { client } = await context.node();
  try {
    return await client.tasks.dryRun(await withCallerVariables(context, step.submission));
  } catch (error) {
    const { code, message } = context.failureOf(error);
    if (code === 'already-exists' && step.submission.newOnly === true)
      return { taskCount: 0, inputBytes: 0, warnings: [english(message)], files: [], tasks: [], resultsFolder: null };
    const needsEarlierResults =
      code === 'not-found' ||
      code === 'precondition-failed' ||
      (step.submission.gather ?? step.submission.eachResult) !== undefined;
    if (needsEarlierResults && predecessorsOf(step).length > 0) return null;
    throw error;
  }
}

function print(context: CliContext, { taskCount, inputBytes, warnings, files, tasks, resultsFolder }: DryRun): void {
  const printFiles = (sent: DryRun['files']): void => {
    for (const { path, bytes } of sent)
      context.out(`  ${readableName(path)} ${context.paint('quiet', `(${formatIecSize(bytes)})`)}`);
  };
  const isOne = taskCount === 1;
  for (const task of tasks) {
    context.out(formatArgv(task.argv));
    printFiles(isOne ? [...task.files, ...files] : task.files);
  }
  if (tasks.length < taskCount) context.out(`… and ${taskCount - tasks.length} more`);
  if (!isOne && files.length > 0) {
    context.out('Every task also gets:');
    printFiles(files);
  }
  for (const warning of warnings) context.note(context.paint('warn', warning));
  const results = resultsFolder === null ? 'No files would come back.' : `Results would go to ${resultsFolder}.`;
  if (taskCount > 0)
    context.note(`${formatCountOf(taskCount, 'task')}, ${formatIecSize(inputBytes)} of input. ${results}`);
}
