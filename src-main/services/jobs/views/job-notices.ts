/** The remarks that are shown below a job's details, such as checkpoint ages and files that were not returned. */
import type { JobDetail } from '../../../../shared/contract/job-views.ts';
import { formatApproximateDuration } from '../../../../shared/domain/approximate-duration.ts';
import { returnsFiles } from '../../../../shared/domain/created-files.ts';
import { formatNameList } from '../../../../shared/domain/format-name-list.ts';
import type { SubmissionRecord } from '../../../formats/job-records.ts';
import { fileModeOf } from '../../../../shared/domain/file-modes.ts';
import { readableName } from '../../../../shared/domain/file-name-encoding.ts';
import type { NodeId } from '../../../../shared/domain/ids.ts';
import { missingLocales } from '../../../../shared/domain/locale.ts';
import { quoteShellArgument } from '../../../../shared/domain/shell-quote.ts';
import type { Attempt } from '../../../../shared/domain/task.ts';
import { codeOf } from '../../../../shared/language/message-codes.ts';
import type { Text, Unrendered } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import type { Inventory } from '../../../core/inventory/inventory.ts';
import { hasRunAndFailed, successfulWorkers } from '../../../core/tasks/describe-blame.ts';
import { traitsOf } from '../../../core/tasks/job-kinds.ts';
import { type Job, type Task } from '../../../core/tasks/job.ts';
import { neededBytesOf } from '../../../core/tasks/memory/peak-history.ts';
import { unprocessedMessages } from '../../../core/tasks/message-tasks.ts';
import type { MutableJob } from '../../../core/tasks/mutable-job.ts';
import type { TaskFiles } from '../../files/copies/task-files.ts';
import { isWideFolder } from '../../files/paths/wide-folders.ts';
import { notFoundExitCode } from '../run/attempt/attempt-outcomes.ts';
import { isShellLine } from '../run/attempt/executable-name.ts';

/** For how many tasks the checkpoint is shown. Finding one takes a request to every machine. */
const checkpointTasksMax = 10;
const unseenShownMax = 3;
/** The standard error of this many failed tasks is looked at. */
const sampledTasksMax = 8;
const repeatsShownMax = 5;

/** Says for the first unfinished tasks of a job with `--state` how much work a move would lose. */
export async function checkpointNotices(
  { taskFiles }: { readonly taskFiles: Pick<TaskFiles, 'findCheckpoints'> },
  job: Job,
  tasks: Unrendered<JobDetail>['tasks'],
  now: number,
): Promise<Text[]> {
  if (job.spec.state === undefined) return [];
  const begun = tasks
    .filter(({ state, attempts }) => state !== 'succeeded' && attempts.length > 0)
    .slice(0, checkpointTasksMax);
  return Promise.all(
    begun.map(async ({ index }) => {
      const [latest] = await taskFiles.findCheckpoints({ job: job.id, index });
      const task = `${job.id}.${index}`;
      if (latest === undefined) return msg('status.noCheckpoint', { task });
      return msg('status.checkpointAge', {
        task,
        age: formatApproximateDuration(Math.max(1_000, now - latest.madeAt)),
      });
    }),
  );
}

/** Says how many of a job's tasks were stopped and requeued because memory ran short. */
export function memoryNotices(job: MutableJob | undefined): Text[] {
  if (job === undefined || job.extraAttempts + job.waiting.size === 0) return [];
  let count = 0;
  for (const task of job.touched.values()) if (neededBytesOf(task) > 0) count += 1;
  return count === 0 ? [] : [msg('status.requeuedForMemory', { count })];
}

/** Says where the messages of the unsuccessful tasks of `--each-message` are. */
export function messageNotices(job: MutableJob | undefined): Text[] {
  if (job?.spec.messages === undefined || job.endedAt === null || job.counts.succeeded === job.taskCount) return [];
  const { queue } = job.spec.messages;
  const { returned, kept } = unprocessedMessages(job, null);
  return [
    ...(returned.length === 0 ? [] : [msg('status.messagesReturned', { count: returned.length, queue })]),
    ...(kept.length === 0 ? [] : [msg('status.messagesKept', { count: kept.length, queue, id: job.id })]),
  ];
}

/** A worker does not report the start of a very short task, but it reports the exit. */
const hasRun = ({ startedAt, outcome }: Attempt): boolean => startedAt !== null || outcome?.type === 'exited';

/** Whether the machine may have run the attempt without being able to say so. */
const mayHaveRun = (attempt: Attempt): boolean =>
  hasRun(attempt) || attempt.state === 'lost' || attempt.silentSince !== undefined;

/**
 * Names the tasks that ran more than once. A run that failed does not count, since only the user's `--retries` or retry repeats
 * it. `itemOf` gives a task's file or line, if the user may see it.
 */
export function repeatNotices(job: MutableJob | undefined, itemOf: (index: number) => string | undefined): Text[] {
  if (job === undefined || job.extraAttempts === 0 || traitsOf(job.spec).isService) return [];
  const { mayRepeat, confirmsStart } = traitsOf(job.spec);
  const mayStartUnseen = mayRepeat && !confirmsStart;
  const certain: number[] = [];
  const possible: number[] = [];
  for (const { index, attempts } of job.touched.values()) {
    const counted = attempts.filter((attempt) => attempt === attempts.at(-1) || !hasRunAndFailed(attempt));
    if (counted.filter(hasRun).length > 1) certain.push(index);
    else if (mayStartUnseen && counted.some(hasRun) && counted.filter(mayHaveRun).length > 1) possible.push(index);
  }
  const nameOf = (index: number): string => {
    const item = itemOf(index);
    return item === undefined ? `${job.id}.${index}` : `${job.id}.${index} (${item})`;
  };
  const listOf = (indices: readonly number[]): Text =>
    formatNameList(
      indices
        .toSorted((a, b) => a - b)
        .slice(0, repeatsShownMax)
        .map(nameOf),
      indices.length,
    );
  return [
    ...(certain.length === 0 ? [] : [msg('status.ranAgain', { tasks: listOf(certain) })]),
    ...(possible.length === 0 ? [] : [msg('status.mayHaveRunAgain', { tasks: listOf(possible) })]),
  ];
}

/** Names the machines that have run tasks without the job's locale. */
export function localeNotices(
  job: MutableJob | undefined,
  inventory: Pick<Inventory, 'attributesOf'>,
  nameOf: (node: NodeId) => string,
): Text[] {
  if (job?.spec.locales === undefined) return [];
  const missingOn = (node: NodeId): readonly string[] => missingLocales(job.spec, inventory.attributesOf(node));
  const hasRunOn = (node: NodeId): boolean =>
    successfulWorkers(job).includes(node) ||
    job.touched.values().some(({ attempts }) => attempts.some((attempt) => attempt.node === node && hasRun(attempt)));
  const lacking = [...job.where].filter((node) => missingOn(node).length > 0 && hasRunOn(node));
  if (lacking.length === 0) return [];
  const locales = formatNameList([...new Set(lacking.flatMap(missingOn))]);
  return [msg('status.lacksLocale', { names: formatNameList(lacking.map(nameOf)), locales })];
}

/** Says where the files are that a command in a project wrote before it was cancelled or lost. */
export function unreturnedNotices(
  { spec }: Job,
  tasks: Unrendered<JobDetail>['tasks'],
  returnsIfCancelled: boolean,
): Text[] {
  if (!fileModeOf(spec).runsInWorkspace || !returnsFiles(spec)) return [];
  const stopped = tasks.filter(({ state }) => state === 'lost' || (state === 'cancelled' && !returnsIfCancelled));
  const machines = stopped.flatMap(({ attempts }) =>
    attempts.flatMap(({ startedAt, node }) => (startedAt === null ? [] : node.name)),
  );
  return [...new Set(machines)].map((name) =>
    msg('status.filesInWorkspace', { name, machine: quoteShellArgument(name) }),
  );
}

/** These programs say “no” with exit code 1, and report a missing file with a higher one. */
const comparingPrograms = /(^|[/\\])(cmp|diff|[ef]?grep|rg)(\.exe)?$/;

/** What a shell and most programs exit with after Ctrl+C. */
const interruptedExitCode = 130;

/** Whether the command reported an error. Skein explains every other failure itself. */
function hasFailedByItself({ state, attempts }: Task): boolean {
  const outcome = attempts.at(-1)?.outcome;
  return state === 'failed' && outcome?.type === 'exited' && ![0, interruptedExitCode].includes(outcome.exitCode);
}

/** Those of the workers' remarks on their sandboxes that the job as a whole leaves possible. */
export function sandboxNotices(job: MutableJob, remarks: readonly Text[], hasCommandFailed: boolean): Text[] {
  if (!hasCommandFailed) return remarks.filter((remark) => codeOf(remark) === 'run.succeededWithoutLocalhost');
  // The sandbox hides the same from every task, so a success in it shows that the command works there.
  const worked = new Set(successfulWorkers(job));
  const mayBeSandbox = [...job.touched.values()]
    .filter(hasFailedByItself)
    .some(({ attempts }) => attempts.some(({ node }) => !worked.has(node)));
  return remarks.filter((remark) => mayBeSandbox || codeOf(remark) !== 'run.failedInSandbox');
}

/** Says what stayed on the submitter, for a job whose command has failed. */
export async function missingInputNotices(
  job: MutableJob,
  { unseen, dependencies, folder, sentFrom }: SubmissionRecord,
  isSilent: (task: number) => Promise<boolean>,
): Promise<Text[]> {
  const isAnswer = ({ state, attempts }: Task): boolean => {
    const outcome = attempts.at(-1)?.outcome;
    return state !== 'failed' || (outcome?.type === 'exited' && outcome.exitCode === 1);
  };
  if (comparingPrograms.test(job.spec.argv[0] ?? '') && [...job.touched.values()].every(isAnswer)) return [];
  const failed = [...job.touched.values()].filter(hasFailedByItself);
  const lacksShell = ({ attempts }: Task): boolean => {
    const outcome = attempts.at(-1)?.outcome;
    return isShellLine(job.spec.argv) && outcome?.type === 'exited' && outcome.exitCode === notFoundExitCode;
  };
  if (failed.length === 0 || failed.every(lacksShell)) return [];
  // An exit code without an error message is an answer, such as that of `test`.
  const isAnswered = async (): Promise<boolean> =>
    (await Promise.all(failed.slice(0, sampledTasksMax).map(({ index }) => isSilent(index)))).every(Boolean);
  return [
    ...(unseen === undefined || (await isAnswered())
      ? []
      : [describeUnseen(unseen, await isWideFolder(sentFrom?.folder ?? folder))]),
    ...(dependencies === undefined ? [] : [msg('question.offerSetup', { names: formatNameList(dependencies) })]),
  ];
}

/** Says that a job's tasks do not get these files of its folder. Sending a wide one whole would send private files. */
function describeUnseen(names: readonly string[], isWide: boolean): Text {
  const shown = names.slice(0, unseenShownMax).map(readableName);
  if (names.length > unseenShownMax) shown.push('…');
  return msg(isWide ? 'submit.unseenInWideFolder' : 'submit.unseenFiles', { names: shown.join(', ') });
}
