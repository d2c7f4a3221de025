/**
 * The command line's side of a submission: adds the caller's environment, asks the job's questions and shows progress. The call
 * `tasks.submit` arrives in the node at `services/jobs/tasks-service.ts`.
 */
import type { SkeinClient } from '../../../../shared/contract/client.ts';
import { namingJob, submitJob, type Submitted } from '../../../../shared/contract/submit-job.ts';
import type { Submission } from '../../../../shared/contract/submission.ts';
import { formatIecSize } from '../../../../shared/domain/byte-sizes.ts';
import { FailureError } from '../../../../shared/domain/failure.ts';
import { projectProgramOf } from '../../../../shared/domain/program-use.ts';
import { english } from '../../../../shared/language/message.ts';
import type { CliContext } from '../cli-context.ts';
import { formatTransferProgress, ProgressLine } from '../terminal/progress-line.ts';
import { canAsk } from '../terminal/prompt.ts';
import { withAnswers } from './ask-questions.ts';
import { WaitNotice, warnIfNoMajority } from '../terminal/wait-notice.ts';
import { definedVariables } from '../../../../shared/domain/job-variables.ts';
import type { RequestedStep } from './requested-jobs.ts';

/** How often to poll the node's progress in reading the input files. */
const progressPollMs = 500;

export type { Submitted };

/** The error to report for a command that follows a job: if the node has stopped or lets no more clients wait, it names the job. */
export function errorWhileFollowing(context: CliContext, job: number, error: unknown): unknown {
  const failure = context.failureOf(error);
  if (failure.code === 'limit-reached')
    return new FailureError({ ...failure, hint: `Job ${job} goes on. Wait for it later: skein wait ${job}` });
  return failure.code === 'not-running' ? new FailureError(namingJob(failure, job), { cause: error }) : error;
}

const printedWarnings = new WeakMap<CliContext, readonly string[]>();

export function warnOnce(context: CliContext, warnings: readonly string[]): void {
  const printed = printedWarnings.get(context) ?? [];
  for (const warning of warnings) if (!printed.includes(warning)) context.note(context.paint('warn', warning));
  printedWarnings.set(context, [...printed, ...warnings]);
}

/** Adds this command's environment, from which the node chooses the variables that travel, and whether it has a terminal. */
export const withCallerEnv = (context: CliContext, submission: Submission): Submission => ({
  ...submission,
  callerEnv: definedVariables(context.world.env),
  canAsk: canAsk(context),
  ...(submission.isFollowed === true && context.world.stdout.isTTY === true && { isOnTerminal: true }),
});

export const stepsToSend = (context: CliContext, steps: readonly RequestedStep[]) =>
  steps.map(({ name, submission, after }) => ({
    name,
    submission: withCallerEnv(context, submission),
    after: [...after],
  }));

/** Like `withCallerEnv`. A program that plans its own jobs may also need variables of the login environment. */
export async function withCallerVariables(context: CliContext, asked: Submission): Promise<Submission> {
  const submission = withCallerEnv(context, asked);
  const program = projectProgramOf(submission);
  if (program === undefined) return submission;
  const known = await (await context.node()).client.peers.knownPrograms();
  const names = known.find(({ name }) => name === program)?.callerVariables ?? [];
  const variables = names
    .map((name) => [name, context.world.env[name] ?? ''] as const)
    .filter(([, value]) => value !== '');
  return { ...submission, env: { ...Object.fromEntries(variables), ...submission.env } };
}

/** Submits a job, asking its questions if there is a terminal. */
export const submitWithProgress = (context: CliContext, submission: Submission): Promise<Submitted> =>
  withAnswers(context, [{ submission }], ([answered]) => submitOnce(context, answered.submission));

/** Meanwhile shows how much of the job's programs has been downloaded, and of its input read. */
async function submitOnce(context: CliContext, asked: Submission): Promise<Submitted> {
  const submission = await withCallerVariables(context, asked);
  const { client } = await context.node();
  // The files that a project pulls in are listed before they are sent.
  if (projectProgramOf(submission) !== undefined) warnOnce(context, (await client.tasks.preview(submission)).warnings);
  const line = new ProgressLine(context);
  const notice = new WaitNotice((text) => line.note(text));
  const { lock, atOnce, each } = submission;
  const unwatch = (lock ?? atOnce) !== undefined || each?.type === 'messages' ? warnIfNoMajority(context) : null;
  let isOver = false;
  const ticket = crypto.randomUUID();
  const pollProgress = async (): Promise<void> => {
    const read = await client.tasks.reading({ ticket }).catch(() => ({ transfer: null }));
    const mayDownload = submission.with !== undefined || submission.download === true;
    const text =
      read.transfer === null
        ? mayDownload
          ? await downloadProgress(client)
          : ''
        : `Reading the input: ${formatTransferProgress(read.transfer)}`;
    const message = isOver ? '' : text;
    if (line.isVisible) line.show(message);
    else notice.update(message);
  };
  const timer = setInterval(() => void pollProgress(), progressPollMs);
  try {
    return await submitJob(client.tasks, { ...submission, ticket }, { toFailure: (error) => context.failureOf(error) });
  } finally {
    isOver = true;
    clearInterval(timer);
    unwatch?.();
    notice.update('');
    line.show('');
  }
}

async function downloadProgress(client: SkeinClient): Promise<string> {
  const [download] = (await client.swarm.overview().catch(() => null))?.view.downloads ?? [];
  if (download === undefined) return '';
  const { name, bytes, total } = download;
  return total === 0
    ? `Looking up ${name} in conda-forge`
    : `Getting ${name}: ${formatIecSize(bytes)} of ${formatIecSize(total)}`;
}

/** How long `submit` waits for the replication status of its inputs. Small inputs are fully copied by then. */
const handoverMs = 1_000;

/** Reports whether a newly submitted job still needs this machine to stay online. */
export async function reportHandover(context: CliContext, job: number): Promise<void> {
  const { client } = await context.node();
  for (const until = performance.now() + handoverMs; ; await new Promise((resolve) => setTimeout(resolve, 25))) {
    const { handover, reason, hint } = (await client.tasks.show({ selector: String(job), limit: 1 })).view.job;
    if (hint !== undefined) return context.note(`The job is waiting: ${reason}. ${hint}`);
    if (handover === undefined) return;
    if (handover.state !== 'copying' || handover.bytesLeft !== undefined || performance.now() > until)
      return context.note(handover.words + (handover.state === 'copying' ? ' To copy first: skein handover' : ''));
  }
}

/** Submits a job. Returns null if `--new-only` or `--failed` left no work to do, which is not an error. */
export async function submitNew(context: CliContext, submission: Submission): Promise<Submitted | null> {
  try {
    return await submitWithProgress(context, submission);
  } catch (error) {
    const { code, message } = context.failureOf(error);
    const leavesOutTasks = submission.newOnly === true || submission.failedOf !== undefined;
    if (!leavesOutTasks || code !== 'already-exists') throw error;
    context.note(english(message));
    return null;
  }
}
