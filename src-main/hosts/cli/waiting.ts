import type { Job, JobDetail } from '../../../shared/contract/tasks.ts';
import { FailureError } from '../../../shared/domain/failure.ts';
import { setLongTimeout } from '../../../shared/domain/long-timer.ts';
import type { CliContext } from './cli-context.ts';
import { isDelivering, isOver, selectsOneTask } from './job-outcome.ts';
import { ProgressLine, transferWords } from './progress-line.ts';
import { jobWaitWords, WaitNotice } from './wait-notice.ts';
import { bytesWords, countWords, momentWords, spanWords } from './words.ts';

/** Waits until a job or task is over and its outputs are back; of the tasks it answers one. Throws `timed-out` after `timeoutMs`. */
export async function waitForJob(
  context: CliContext,
  selector: string,
  timeoutMs: number | null,
  isDone = (detail: JobDetail): boolean => isOver(detail, selectsOneTask(selector)) && !isDelivering(detail),
): Promise<JobDetail> {
  const leaving = new AbortController();
  const cancelTimeout = timeoutMs === null ? null : setLongTimeout(() => leaving.abort(), timeoutMs);
  const { client } = await context.node();
  const line = new ProgressLine(context);
  const notice = new WaitNotice((text) => line.note(text));
  const handover = new WaitNotice((text) => line.note(text));
  let latest: JobDetail | null = null;
  try {
    for await (const frame of await client.tasks.watchOne({ selector, limit: 1 }, { signal: leaving.signal })) {
      latest = frame.view;
      line.show(progressWords(latest));
      const { job } = latest;
      const isStalled = job.counts.active === 0 || job.hint !== undefined || Boolean(job.delivery?.error);
      notice.update(isStalled || !(line.seen || notice.hasSpoken) ? jobWaitWords(job) : '');
      handover.update(job.handover?.words ?? '');
      if (isDone(latest)) return latest;
    }
  } catch (error) {
    if (!leaving.signal.aborted) throw error;
  } finally {
    cancelTimeout?.();
    line.show('');
    notice.update('');
    handover.update('');
    leaving.abort();
  }
  if (timeoutMs !== null && leaving.signal.aborted) {
    throw new FailureError({
      code: 'timed-out',
      message: `job ${selector} was not over after ${spanWords(timeoutMs)}`,
      hint: `It goes on. See it with: skein show ${selector}; wait again with: skein wait ${selector}`,
    });
  }
  throw new FailureError({
    code: 'not-running',
    message: 'the node stopped while it was waited for',
    hint: 'Start it again: skein daemon start',
  });
}

function progressWords({ job }: JobDetail): string {
  const { counts, transfer } = job;
  const over = counts.succeeded + counts.failed + counts.cancelled;
  const failed = counts.failed === 0 ? '' : `, ${counts.failed} failed`;
  const files = transfer === undefined ? '' : `; files: ${transferWords(transfer)}`;
  return `${over} of ${job.taskCount} done, ${counts.active} under way${failed}${files}`;
}

/** The last line about a job: how it ended, how long it took, where its files are and what to do next. */
export function noteOutcome(context: CliContext, { job }: JobDetail): void {
  const took = job.endedAt === null ? '' : ` in ${spanWords(job.endedAt - job.submittedAt)}`;
  const where = job.where.length === 0 ? '' : ` on ${job.where.map((node) => node.name).join(', ')}`;
  const { counts, delivery } = job;
  const failed = counts.failed > 0 ? `, ${counts.failed} failed` : '';
  const cancelled = counts.cancelled > 0 ? `, ${counts.cancelled} cancelled` : '';
  context.note(
    `Job ${job.id}: ${counts.succeeded} of ${countWords(job.taskCount, 'task')} succeeded${failed}${cancelled}${took}${where}.`,
  );
  if ((delivery?.delivered ?? 0) === 0 && counts.succeeded > 0)
    context.note(`What ${job.taskCount === 1 ? 'it' : 'they'} wrote: skein logs ${job.id}`);
  noteResults(context, job);
  if (counts.failed > 0 && job.state !== 'succeeded')
    context.note(`See why: skein show ${job.id}; run them again: skein retry ${job.id}`);
}

/** Where the files of a job are, and which are missing. */
export function noteResults(context: CliContext, job: Job): void {
  const { delivery } = job;
  if (delivery === null) return;
  if (delivery.delivered > 0) context.note(`Outputs are in ${delivery.folder}.`);
  for (const remark of resultRemarks(job)) context.note(remark);
  if (delivery.error !== '') context.note(`Outputs are not all there: ${delivery.error}`);
}

/** Which results have another name than expected, or are still on other machines. */
export function resultRemarks({ id, delivery }: Job): readonly string[] {
  const { remarks = [], deferred } = delivery ?? {};
  if (deferred === undefined) return remarks;
  const machines = deferred.on.map(({ name }) => name).join(', ');
  const kept = `Large results (${countWords(deferred.files, 'file')}, ${bytesWords(deferred.bytes)}) stay on ${machines} until ${momentWords(deferred.expiresAt)}.`;
  return [...remarks, `${kept} Get them: skein fetch ${id}`];
}
