import { elapsedMs, type Job, type JobDetail } from '../../../../shared/contract/job-views.ts';
import { formatIecSize } from '../../../../shared/domain/byte-sizes.ts';
import { failureError } from '../../../../shared/domain/failure.ts';
import { setLongTimeout } from '../../../../shared/domain/long-timer.ts';
import type { CliContext } from '../cli-context.ts';
import { describeFailures } from './describe-failures.ts';
import { formatCountOf, formatLocalTime, formatTimeSpan } from '../terminal/format.ts';
import { isDelivering, isOver, selectsOneTask } from './job-outcome.ts';
import { formatTransferProgress, ProgressLine } from '../terminal/progress-line.ts';
import { resumingClient } from '../connection/reconnect.ts';
import { printFailure } from '../terminal/failure-output.ts';
import { TaskQuestionPrompt } from '../terminal/task-question-prompt.ts';
import { formatJobWait, WaitNotice } from '../terminal/wait-notice.ts';

const placesShownMax = 5;

/**
 * Waits until a job or task has finished and its outputs are delivered. The returned detail includes only one task.
 * Throws `timed-out` after `timeoutMs`. Unless `asks` is false, the tasks' questions are asked, or fail them if there is no terminal.
 */
export async function waitForJob(
  context: CliContext,
  selector: string,
  timeoutMs: number | null,
  isDone = (detail: JobDetail): boolean => isOver(detail, selectsOneTask(selector)) && !isDelivering(detail),
  { asks = true } = {},
): Promise<JobDetail> {
  const stop = new AbortController();
  const cancelTimeout = timeoutMs === null ? null : setLongTimeout(() => stop.abort(), timeoutMs);
  const client = resumingClient(context);
  const line = new ProgressLine(context);
  const notice = new WaitNotice((text) => line.note(text));
  const handover = new WaitNotice((text) => line.note(text));
  const prompt = asks ? new TaskQuestionPrompt(context) : null;
  let latest: JobDetail | null = null;
  try {
    for await (const frame of await client.tasks.watchOne(
      { selector, limit: 1, awaited: true, brief: true, canAnswer: prompt?.canAnswer },
      { signal: stop.signal },
    )) {
      latest = frame.view;
      const { job } = latest;
      prompt?.show(job.question);
      const isAsking = job.question !== undefined && prompt?.canAnswer !== false;
      line.show(formatProgress(latest));
      const { suspended, unreachable } = job.status.counts;
      const isStalled =
        job.counts.active <= suspended + unreachable || job.hint !== undefined || Boolean(job.delivery?.error);
      notice.update(!isAsking && (isStalled || !(line.isVisible || notice.wasShown)) ? formatJobWait(job) : '');
      handover.update(isAsking ? '' : (job.handover?.words ?? ''));
      if (isDone(latest)) return latest;
    }
  } catch (error) {
    if (!stop.signal.aborted) throw error;
  } finally {
    cancelTimeout?.();
    prompt?.show(undefined);
    line.show('');
    notice.update('');
    handover.update('');
    stop.abort();
  }
  throw failureError(
    'timed-out',
    `job ${selector} did not finish within ${formatTimeSpan(timeoutMs ?? 0)}`,
    `The job continues. See it with: skein show ${selector}; wait again with: skein wait ${selector}`,
  );
}

function formatProgress({ job }: JobDetail): string {
  const { counts, transfer } = job;
  const status = job.status;
  const finished = counts.succeeded + counts.failed + counts.cancelled;
  const failed = counts.failed === 0 ? '' : `, ${counts.failed} failed`;
  // Why a job waits is printed as a notice.
  if (!['running', 'waiting', 'held'].includes(status.kind)) return status.text;
  const files = transfer === undefined ? '' : `; files: ${formatTransferProgress(transfer)}`;
  return `${finished} of ${job.taskCount} done, ${status.counts.running} running${failed}${files}`;
}

/** Prints a job's final summary: outcome, duration, location of its files and the next step. */
export async function reportJobOutcome(
  context: CliContext,
  { job, raceHint, succeededOn, unreadable, notices = [] }: JobDetail,
): Promise<void> {
  const took = job.endedAt === null ? '' : ` in ${formatTimeSpan(elapsedMs(job, job.endedAt))}`;
  const machines = succeededOn ?? job.where;
  const where = machines.length === 0 ? '' : ` on ${machines.map((node) => node.name).join(', ')}`;
  const { counts, delivery } = job;
  const failed = counts.failed > 0 ? `, ${counts.failed} failed` : '';
  const cancelled = counts.cancelled > 0 ? `, ${counts.cancelled} cancelled` : '';
  context.note(
    `Job ${job.id}: ${counts.succeeded} of ${formatCountOf(job.taskCount, 'task')} succeeded${failed}${cancelled}${took}${where}.`,
  );
  if (unreadable !== undefined) context.note(unreadable);
  else if ((delivery?.delivered ?? 0) === 0 && counts.succeeded > 0) context.note(`Output: skein logs ${job.id}`);
  reportResultFiles(context, job);
  for (const notice of notices) context.note(notice);
  if (raceHint !== undefined) context.note(raceHint);
  if (counts.failed === 0 || job.state === 'succeeded') return;
  if (job.unanswered !== undefined) printFailure(context.world, job.unanswered, context.format === 'json');
  const failures = job.unanswered === undefined ? await describeFailures(context, job) : [];
  if (failures.length > 0) context.note(['Failed:', ...failures].join('\n  '));
  // The failure of a job that is unfinished names the command that finishes it.
  if (delivery?.isUnfinished === true) return;
  const rerun = `; run them again: skein retry ${job.id}; with corrected files: skein again ${job.id} --failed`;
  // The notices of a job over messages say where those are.
  context.note(`Details: skein show ${job.id}${job.queue === undefined ? rerun : ''}`);
}

/** Reports where a job's result files are and which are missing. */
export function reportResultFiles(context: CliContext, job: Job): void {
  const { delivery } = job;
  if (delivery === null) return;
  if (delivery.delivered > 0) context.note(describeOutputPlaces(delivery));
  for (const remark of resultRemarks(job)) context.note(remark);
  if (delivery.error !== '') context.note(`Some outputs are missing: ${delivery.error}`);
}

export function describeOutputPlaces({ folder, places = [folder] }: NonNullable<Job['delivery']>): string {
  const others = places.length > placesShownMax ? ' and other folders' : '';
  return `Outputs are in ${places.slice(0, placesShownMax).join(', ')}${others}.`;
}

/** Remarks about results that were renamed or are still on other machines. */
export function resultRemarks({ id, delivery }: Job): readonly string[] {
  const { remarks = [], deferred } = delivery ?? {};
  if (deferred === undefined) return remarks;
  const machines = deferred.on.map(({ name }) => name).join(', ');
  const retained = `Large results (${formatCountOf(deferred.files, 'file')}, ${formatIecSize(deferred.bytes)}) stay on ${machines} until ${formatLocalTime(deferred.expiresAt)}.`;
  return [...remarks, `${retained} Get them: skein fetch ${id}`];
}
