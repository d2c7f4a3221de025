import { formatIecSize } from '../../../../shared/domain/byte-sizes.ts';
import { english } from '../../../../shared/language/message.ts';
import type { CliContext } from '../cli-context.ts';
import { exitCodes } from '../exit-codes.ts';
import { formatCountOf } from '../terminal/format.ts';
import { outcomeExitCode } from '../jobs/job-outcome.ts';
import { writeJobTable } from '../jobs/job-table.ts';
import { printInOrder } from '../jobs/print-task-output.ts';
import { errorWhileFollowing, reportHandover, warnOnce, type Submitted } from './submit-job.ts';
import { reportJobOutcome, waitForJob } from '../jobs/wait-for-job.ts';

export interface WaitFlags {
  readonly wait?: boolean;
  readonly keepOrder?: boolean;
  readonly joblog?: string;
}

export const waitsForJob = ({ wait, keepOrder, joblog }: WaitFlags): boolean =>
  wait === true || keepOrder === true || joblog !== undefined;

/** Prints what was submitted, and waits for the job if the flags say so. Returns the exit code. */
export async function reportSubmission(
  context: CliContext,
  submitted: Submitted | null,
  flags: WaitFlags,
): Promise<number> {
  if (submitted === null) {
    context.outJson('Submission', { id: null, taskCount: 0, inputBytes: 0, warnings: [] });
    return exitCodes.done;
  }
  const { job, taskCount, inputBytes, warnings } = submitted;
  const size = `${formatCountOf(taskCount, 'task')}, ${formatIecSize(inputBytes)} of input.`;
  warnOnce(context, warnings);
  if (waitsForJob(flags)) {
    context.note(`Job ${job}: ${size}`);
    return followJob(context, String(job), flags).catch((error: unknown) => {
      throw errorWhileFollowing(context, job, error);
    });
  }
  if (context.outJson('Submission', { id: job, taskCount, inputBytes, warnings })) return exitCodes.done;
  context.out(String(job));
  context.note(`${size} Next: skein wait ${job}, skein show ${job}`);
  // The job is accepted, so a failure here must not make a script submit it again.
  await reportHandover(context, job).catch((error: unknown) => context.note(english(context.failureOf(error).message)));
  return exitCodes.done;
}

export async function followJob(
  context: CliContext,
  job: string,
  { keepOrder = false, joblog }: WaitFlags,
): Promise<number> {
  const isWhole = !keepOrder || (await printInOrder(context, job));
  const detail = await waitForJob(context, job, null);
  await reportJobOutcome(context, detail);
  if (joblog !== undefined) await writeJobTable(context, job, joblog);
  if (!context.outJson('Job', detail.job) && !keepOrder) context.out(job);
  return outcomeExitCode(detail, false) || (isWhole ? exitCodes.done : exitCodes.error);
}

/** The options of a job for which the command waits. */
export const whileWaiting = { mayReadInPlace: true, isAwaited: true };
