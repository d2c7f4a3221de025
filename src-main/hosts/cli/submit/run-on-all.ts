/** `run --on all` and `here --on all`: one command on every machine, as with pdsh. */
import type { JobDetail } from '../../../../shared/contract/job-views.ts';
import type { Submission } from '../../../../shared/contract/submission.ts';
import { usage, type CliContext } from '../cli-context.ts';
import { resumingClient } from '../connection/reconnect.ts';
import { exitCodes } from '../exit-codes.ts';
import { isDelivering, isOver } from '../jobs/job-outcome.ts';
import { nameOfTask } from '../jobs/task-names.ts';
import { reportResultFiles } from '../jobs/wait-for-job.ts';
import { MachineLines } from '../task-streams/machine-lines.ts';
import { formatJobWait, WaitNotice } from '../terminal/wait-notice.ts';
import { cancelOnInterrupt } from './cancel-on-interrupt.ts';
import { afterEarlierJobs } from './earlier-jobs.ts';
import type { SubmissionFlags } from './submission-flags.ts';
import { withWholeInput } from './submit-input.ts';
import { errorWhileFollowing, submitWithProgress, warnOnce } from './submit-job.ts';

/** A swarm has fewer members, so one page has all tasks. */
const machinesMax = 1_000;

/** A machine that is called “all” goes first. */
export async function isForAllMachines(context: CliContext, { on = [] }: Submission): Promise<boolean> {
  const isAll = (name: string): boolean => name.toLowerCase() === 'all';
  const names = [on].flat();
  if (names.length !== 1 || !names.every(isAll)) return false;
  const { peers } = (await (await context.node()).client.peers.list()).view;
  return !peers.some(({ name }) => isAll(name));
}

/** Returns the highest exit code of all machines, and never 0 unless all output was written. */
export async function runOnAllMachines(
  context: CliContext,
  submission: Submission,
  flags: SubmissionFlags & { readonly tty?: boolean },
): Promise<number> {
  if (flags.tty === true || submission.port !== undefined)
    throw usage('--on all cannot be used with -t or --port', 'Name one machine.');
  const { job, warnings } = await withWholeInput(context, flags, (stdin) =>
    afterEarlierJobs(context, { ...submission, ...(stdin && { stdin }), mayReadInPlace: true }, (ready) =>
      submitWithProgress(context, ready),
    ),
  );
  warnOnce(context, warnings);
  return cancelOnInterrupt(context, job, () => follow(context, String(job))).catch((error: unknown) => {
    throw errorWhileFollowing(context, job, error);
  });
}

async function follow(context: CliContext, selector: string): Promise<number> {
  const stop = new AbortController();
  const lines = new MachineLines(context, stop.signal);
  const notice = new WaitNotice((text) => context.note(text));
  const client = resumingClient(context);
  let unread: Promise<unknown> | undefined;
  const unhook = context.world.onReaderGone(() => {
    // Errors are ignored: if the job has ended, there is nothing to cancel.
    unread ??= client.tasks.cancel({ selector, reason: 'nobody reads its output', fences: [] }).catch(() => null);
    void unread.then(() => stop.abort());
  });
  try {
    const frames = await client.tasks.watchOne(
      { selector, limit: machinesMax, awaited: true },
      { signal: stop.signal },
    );
    for await (const { view: detail } of frames) {
      lines.follow(detail.tasks);
      notice.update(detail.job.status.counts.running > 0 ? '' : formatJobWait(detail.job));
      if (!isOver(detail, false) || isDelivering(detail)) continue;
      notice.update('');
      const isWhole = await lines.drain();
      if (unread !== undefined) break;
      return reportMachines(context, detail) || (isWhole ? exitCodes.done : exitCodes.runBroken);
    }
  } catch (error) {
    if (unread === undefined) throw error;
  } finally {
    notice.update('');
    unhook();
    stop.abort();
  }
  return unread === undefined ? exitCodes.runBroken : exitCodes.runUnread;
}

/** Names the machines on which the command did not succeed. Returns the exit code. */
function reportMachines(context: CliContext, { job, tasks, notices = [] }: JobDetail): number {
  reportResultFiles(context, job);
  for (const notice of notices) context.note(notice);
  const failed = tasks.filter(({ state }) => state !== 'succeeded');
  for (const task of failed) context.note(`skein: ${nameOfTask(task)}: ${task.status.text}`);
  const codes = failed.map(({ attempts }) => attempts.at(-1)?.exitCode || exitCodes.runBroken);
  const hasAllResults = !job.delivery?.error;
  return Math.max(hasAllResults ? exitCodes.done : exitCodes.runBroken, ...codes);
}
