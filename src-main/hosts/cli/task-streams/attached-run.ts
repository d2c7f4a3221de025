import { constants } from 'node:os';
import { asList } from '../../../../shared/domain/as-list.ts';
import { ctrlCReason } from '../../../../shared/domain/attach.ts';
import type { JobDetail } from '../../../../shared/contract/job-views.ts';
import type { Submission } from '../../../../shared/contract/submission.ts';
import { codeOf } from '../../../../shared/language/message-codes.ts';
import { english } from '../../../../shared/language/message.ts';
import { AttemptPrinter } from './attempt-printer.ts';
import { anySignal, unlessAborted } from '../../operations/cancellation.ts';
import type { CliContext } from '../cli-context.ts';
import { exitCodes } from '../exit-codes.ts';
import { offerHeldResults } from '../jobs/offer-held-results.ts';
import { isLost, isDelivering, isOver } from '../jobs/job-outcome.ts';
import { formatTransferProgress, ProgressLine } from '../terminal/progress-line.ts';
import { resumingClient } from '../connection/reconnect.ts';
import { feedInput } from './standard-input.ts';
import { afterEarlierJobs } from '../submit/earlier-jobs.ts';
import { JobCanceller, reasonOfSignal } from '../submit/job-canceller.ts';
import { errorWhileFollowing, submitWithProgress } from '../submit/submit-job.ts';
import { describeOutputPlaces, resultRemarks } from '../jobs/wait-for-job.ts';
import { printFailure } from '../terminal/failure-output.ts';
import { TaskQuestionPrompt } from '../terminal/task-question-prompt.ts';
import { formatJobWait, WaitNotice } from '../terminal/wait-notice.ts';

const interruptMs = 10_000;

/**
 * Submits one task and streams the output of each attempt to stdout and stderr. The first Ctrl+C cancels the task and
 * the second detaches from it, as does an outage after the first. If the reader closes the output pipe, the task is cancelled silently. Returns the task's
 * exit code, but never 0 unless all output was written.
 */
export async function runAttached(context: CliContext, submission: Submission): Promise<number> {
  const node = await context.node();
  const submitted = await afterEarlierJobs(context, submission, (ready) => submitWithProgress(context, ready));
  const { job, stdin, port, runsInWorkspace = false, warnings } = submitted;
  for (const warning of warnings) context.note(context.paint('warn', warning));
  const id = String(job);
  const detach = new AbortController();
  const exited = new AbortController();
  const { interactive } = submission;
  // Input, a terminal and a port pass through the node, and cannot be resumed.
  const hasStreams = stdin === true || port !== undefined || interactive !== undefined;
  const client = hasStreams ? node.client : resumingClient(context);
  const attachment = () => import('./task-attachment.ts');
  // A cancelled task returns its files only after the job has ended, too late for the notebooks of a server that is always ended with Ctrl+C.
  // Detaching does not withdraw the request: a terminal that is closed sends several signals at once.
  const interrupt = async (reason: string): Promise<boolean> => {
    if (!runsInWorkspace) return false;
    const { attachTo } = await attachment();
    const signal = anySignal(AbortSignal.timeout(interruptMs), exited.signal);
    const socket = await attachTo(context, id, reason === ctrlCReason ? 'ctrl-c' : 'interrupt', signal);
    socket?.destroy();
    return socket !== null;
  };
  const canceller = new JobCanceller(context, job, interrupt);
  let interrupts = 0;
  let isReaderGone = false;
  const unhook = context.world.onInterrupt((signal) => {
    interrupts += 1;
    if (interrupts > 1) {
      detach.abort();
      return;
    }
    context.note(
      `${runsInWorkspace ? 'Stopping' : 'Cancelling'} job ${id}. Press Ctrl+C again to exit without waiting.`,
    );
    void canceller.cancel(reasonOfSignal(signal), () => detach.abort(), { namesFolder: true });
  });
  const onInputError = (error: unknown): void => {
    if (!detach.signal.aborted)
      context.note(`skein: standard input was interrupted: ${english(context.failureOf(error).message)}`);
  };
  const unhookReader = context.world.onReaderGone(() => {
    isReaderGone = true;
    void canceller.cancel('nobody reads its output', () => detach.abort()).then(() => detach.abort());
  });
  const line = new ProgressLine(context);
  const notice = new WaitNotice((text) => line.note(text));
  const prompt = new TaskQuestionPrompt(context);
  const printer = new AttemptPrinter(context, id, detach.signal, node.lost);
  if (stdin === true) feedInput(context, job, detach.signal).catch(onInputError);
  if (port !== undefined)
    attachment()
      .then(({ forwardTaskPort }) => forwardTaskPort(context, id, port, detach.signal))
      .catch(() => undefined);
  const terminal =
    interactive &&
    attachment().then(({ relayTerminal }) => relayTerminal(context, id, detach.signal, () => detach.abort()));
  let hasStarted = false;
  let hasEnded = false;
  try {
    for await (const frame of await client.tasks.watchOne(
      { selector: id, attached: true, canAnswer: prompt.canAnswer },
      { signal: detach.signal },
    )) {
      const detail = frame.view;
      const { state } = detail.job;
      const worker = detail.tasks[0]?.attempts.at(-1);
      // The last report on the inputs may outlast the start, and would stay in front of the command's output.
      const transfer = typeof worker?.startedAt === 'number' && !isDelivering(detail) ? undefined : detail.job.transfer;
      // A short task may end before its start is reported.
      if (!hasStarted && worker !== undefined && (worker.startedAt !== null || worker.exitCode !== null)) {
        hasStarted = true;
        if (runsInWorkspace && worker.node.id === detail.job.submitter.id)
          line.note(`On this machine (${worker.node.name}), in a copy of the project`);
        else if (runsInWorkspace && terminal === undefined && line.isVisible)
          line.note(context.paint('quiet', `On ${worker.node.name}`));
      }
      prompt.show(detail.job.question);
      // The screen belongs to the command, or to its question.
      const isSilent =
        (hasStarted && terminal !== undefined) || (prompt.canAnswer && detail.job.question !== undefined);
      line.show(transfer === undefined || isSilent ? '' : `${state}: ${formatTransferProgress(transfer)}`);
      printer.follow(detail.tasks[0]?.attempts ?? []);
      const isShown =
        (state === 'running' && detail.job.hint === undefined) || (line.isVisible && transfer !== undefined);
      notice.update(isShown || isSilent ? '' : formatJobWait(detail.job));
      if (!isOver(detail, false) || isDelivering(detail)) continue;
      hasEnded = true;
      notice.update('');
      await terminal;
      const whole = await unlessAborted(printer.drain(), detach.signal);
      detach.signal.throwIfAborted();
      const code = await finish(context, detail, interrupts > 0, submission.outputFolder ?? submission.cwd);
      for (const notice of asList(detail.notices)) context.note(notice);
      return whole || code !== exitCodes.done
        ? code
        : reportFailure(context, job, 'has output that is missing here', exitCodes.runBroken);
    }
    detach.signal.throwIfAborted();
    context.note(`The node stopped. Job ${id} may still run: skein wait ${id}`);
    return exitCodes.runBroken;
  } catch (error) {
    if (!detach.signal.aborted) throw errorWhileFollowing(context, job, error);
    if (isReaderGone) return exitCodes.runUnread;
    await terminal;
    if (!(await canceller.close({ hasEnded })))
      context.note(
        terminal === undefined
          ? `Job ${id} has been told to stop. To see whether it has: skein show ${id}`
          : `Disconnected from job ${id}.`,
      );
    return exitCodes.interrupted;
  } finally {
    prompt.show(undefined);
    notice.update('');
    line.show('');
    detach.abort();
    await canceller.close({ hasEnded });
    exited.abort();
    unhook();
    unhookReader();
  }
}

async function finish(
  context: CliContext,
  detail: JobDetail,
  cancelledHere: boolean,
  expectedFolder: string,
): Promise<number> {
  const { job, tasks } = detail;
  const attempt = tasks[0]?.attempts.at(-1);
  if (job.delivery !== null && job.delivery.delivered > 0 && job.delivery.folder !== expectedFolder)
    context.note(describeOutputPlaces(job.delivery));
  for (const remark of resultRemarks(job)) context.note(remark);
  if (job.delivery !== null && job.delivery.error !== '') {
    context.note(`skein: outputs of job ${job.id} are not all in ${job.delivery.folder}: ${job.delivery.error}`);
    if (attempt?.state === 'succeeded' && (await offerHeldResults(context, job))) return exitCodes.done;
    return exitCodes.runBroken;
  }
  if (job.state === 'succeeded') return exitCodes.done;
  if (cancelledHere && attempt?.signal === 'SIGINT') return exitCodes.interrupted;
  if (job.state === 'cancelled')
    return cancelledHere
      ? exitCodes.interrupted
      : reportFailure(context, job.id, describeCancellation(detail), exitCodes.taskCancelled);
  if (job.state === 'timed-out')
    return reportFailure(context, job.id, 'took longer than its --timeout', exitCodes.taskFailed);
  if (job.unanswered !== undefined) {
    printFailure(context.world, job.unanswered, context.format === 'json');
    return exitCodes.usage;
  }
  if (isLost(detail)) return reportFailure(context, job.id, `was lost: ${tasks[0]?.reason}`, exitCodes.runBroken);
  // Its results were rejected, so the command's own exit code would claim a success.
  if (attempt?.state === 'succeeded')
    return reportFailure(context, job.id, `failed: ${tasks[0]?.reason}`, exitCodes.runBroken);
  const outcome = attempt?.outcome ?? job.reason;
  if (attempt !== undefined && attempt.exitCode !== null) {
    // If no machine has the executable, the job's reason is more informative than the last attempt's outcome.
    const why = job.reason === '' || codeOf(job.reason) === 'status.exitCode' ? outcome : job.reason;
    if (attempt.exitCode >= exitCodes.runBroken) reportFailure(context, job.id, `failed: ${why}`, attempt.exitCode);
    return attempt.exitCode;
  }
  const code = exitCodeForSignal(attempt?.signal ?? null);
  return reportFailure(context, job.id, `failed: ${outcome === '' ? job.reason : outcome}`, code);
}

/** Says who has stopped a job that this command did not cancel. */
export function describeCancellation({ tasks: [task] }: JobDetail): string {
  const attempt = task?.attempts.at(-1);
  if (task === undefined) return 'was cancelled';
  if (attempt !== undefined && codeOf(task.reason) === 'stored.stoppedOnWorker')
    return `was stopped by the owner of ${attempt.node.name}; it may have partly run`;
  const hasStarted = task.attempts.some(({ startedAt }) => startedAt !== null);
  return `was cancelled (${task.reason})${hasStarted ? '; it may have partly run' : ''}`;
}

/**
 * The exit code a shell reports for a process killed by a signal (128 + n); 125 if the signal is null or unknown on
 * this system.
 */
function exitCodeForSignal(signal: string | null): number {
  const signals: Readonly<Record<string, number>> = constants.signals;
  const number = signal === null ? undefined : signals[signal];
  return number === undefined ? exitCodes.runBroken : 128 + number;
}

function reportFailure(context: CliContext, job: number, what: string, code: number): number {
  context.note(`skein: job ${job} ${what}`);
  context.note(`  See more: skein show ${job}`);
  return code;
}
