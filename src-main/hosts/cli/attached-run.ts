import { constants } from 'node:os';
import type { JobDetail, Submission } from '../../../shared/contract/tasks.ts';
import { AttemptPrinter } from './attempt-printer.ts';
import type { CliContext } from './cli-context.ts';
import { exitCodes } from './exit-codes.ts';
import { isDelivering, isOver } from './job-outcome.ts';
import { ProgressLine, transferWords } from './progress-line.ts';
import { submitWatched } from './submitting.ts';
import { feedInput, inputLeftWords } from './standard-input.ts';
import { jobWaitWords, WaitNotice } from './wait-notice.ts';
import { resultRemarks } from './waiting.ts';

/**
 * Submits one task and stays with it: its output goes to our streams as it comes, attempt after attempt. The first Ctrl+C
 * cancels it, the second leaves it alone; a reader of the output who leaves cancels it without a word. Answers with its
 * exit code, and never with 0 unless all of its output was written.
 */
export async function runAttached(context: CliContext, submission: Submission): Promise<number> {
  const { client } = await context.node();
  const { job, stdin, warnings = [] } = await submitWatched(context, submission);
  for (const warning of warnings) context.note(context.paint('warn', warning));
  const id = String(job);
  const leaving = new AbortController();
  const cancel = (reason: string): Promise<unknown> => client.tasks.cancel({ selector: id, reason });
  let interrupts = 0;
  let unread: Promise<unknown> | null = null;
  const unhook = context.world.onInterrupt(() => {
    interrupts += 1;
    if (interrupts > 1) {
      leaving.abort();
      return;
    }
    context.note(`Cancelling job ${id}. Press Ctrl+C again to leave it alone.`);
    cancel('Ctrl+C').catch((error: unknown) => {
      context.note(`Job ${id} could not be cancelled: ${context.failureOf(error).message}`);
    });
  });
  const inputBroke = (error: unknown): void => {
    if (!leaving.signal.aborted) context.note(`skein: standard input broke off: ${context.failureOf(error).message}`);
  };
  const unhookReader = context.world.onReaderGone(() => {
    // A job that is over, or a node that is gone, leaves nothing to cancel.
    unread ??= cancel('nobody reads its output').catch(() => null);
    void unread.then(() => leaving.abort());
  });
  const line = new ProgressLine(context);
  const notice = new WaitNotice((text) => line.note(text));
  const printer = new AttemptPrinter(context, id, leaving.signal);
  if (stdin === true) feedInput(context, job, leaving.signal).catch(inputBroke);
  else if (submission.stdin !== undefined) context.note(inputLeftWords);
  try {
    for await (const frame of await client.tasks.watchOne(
      { selector: id, attached: true },
      { signal: leaving.signal },
    )) {
      const detail = frame.view;
      const { transfer, state } = detail.job;
      line.show(transfer === undefined ? '' : `${state}: ${transferWords(transfer)}`);
      printer.follow(detail.tasks[0]?.attempts ?? []);
      const isShown = (state === 'running' && detail.job.hint === undefined) || (line.seen && transfer !== undefined);
      notice.update(isShown ? '' : jobWaitWords(detail.job));
      if (!isOver(detail, false) || isDelivering(detail)) continue;
      notice.update('');
      const whole = await printer.drain();
      leaving.signal.throwIfAborted();
      const code = finish(context, detail, interrupts > 0, submission.outputFolder ?? submission.cwd);
      return whole || code !== exitCodes.done
        ? code
        : note(context, job, 'has output that is missing here', exitCodes.runBroken);
    }
    context.note(`The node stopped. Job ${id} may still run: skein wait ${id}`);
    return exitCodes.runBroken;
  } catch (error) {
    if (!leaving.signal.aborted) throw error;
    if (unread !== null) return exitCodes.runUnread;
    context.note(`Left job ${id} alone. See it again: skein logs ${id} --follow`);
    return exitCodes.interrupted;
  } finally {
    notice.update('');
    line.show('');
    unhook();
    unhookReader();
    leaving.abort();
  }
}

function finish(context: CliContext, detail: JobDetail, cancelledHere: boolean, expectedFolder: string): number {
  const { job, tasks } = detail;
  const attempt = tasks[0]?.attempts.at(-1);
  if (job.delivery !== null && job.delivery.delivered > 0 && job.delivery.folder !== expectedFolder)
    context.note(`Outputs are in ${job.delivery.folder}.`);
  for (const remark of resultRemarks(job)) context.note(remark);
  if (job.delivery !== null && job.delivery.error !== '') {
    context.note(`skein: outputs of job ${job.id} are not all in ${job.delivery.folder}: ${job.delivery.error}`);
    return exitCodes.runBroken;
  }
  if (job.state === 'succeeded') return exitCodes.done;
  if (job.state === 'cancelled')
    return cancelledHere ? exitCodes.interrupted : note(context, job.id, 'was cancelled', exitCodes.taskCancelled);
  if (job.state === 'timed-out') return note(context, job.id, 'took longer than its --timeout', exitCodes.taskFailed);
  if (job.state === 'lost') return note(context, job.id, 'was lost', exitCodes.taskLost);
  const outcome = attempt?.outcome ?? job.reason;
  if (attempt !== undefined && attempt.exitCode !== null) {
    // Of a program that is nowhere the job says more than the last machine that was asked.
    const why = job.reason === '' || job.reason.startsWith('exit code') ? outcome : job.reason;
    if (attempt.exitCode >= exitCodes.runBroken) note(context, job.id, `failed: ${why}`, attempt.exitCode);
    return attempt.exitCode;
  }
  const code = signalCode(attempt?.signal ?? null);
  return note(context, job.id, `failed: ${outcome === '' ? job.reason : outcome}`, code);
}

/** What a shell answers for a program that a signal ended; none, or one this system does not know, gives 125. */
function signalCode(signal: string | null): number {
  const signals: Readonly<Record<string, number>> = constants.signals;
  const number = signal === null ? undefined : signals[signal];
  return number === undefined ? exitCodes.runBroken : 128 + number;
}

function note(context: CliContext, job: number, what: string, code: number): number {
  context.note(`skein: job ${job} ${what}`);
  context.note(`  See more: skein show ${job}`);
  return code;
}
