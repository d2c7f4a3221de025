import type { Command } from 'commander';
import type { JobDetail, Task } from '../../../../shared/contract/job-views.ts';
import { failureError } from '../../../../shared/domain/failure.ts';
import { parseIntegerOption } from '../../../../shared/domain/parse-integer.ts';
import { finalTaskStates, type TaskState } from '../../../../shared/domain/task.ts';
import { english } from '../../../../shared/language/message.ts';
import { OutputTranscoder } from '../../../windows/output-transcoder.ts';
import { usage, writeAndFlush, type CliContext } from '../cli-context.ts';
import type { ActionFactory } from '../command-action.ts';
import { exitCodeOf, exitCodes } from '../exit-codes.ts';
import { isOver, selectsOneTask } from './job-outcome.ts';
import { listTasks } from './job-tasks.ts';
import { idWithItem, nameOfTask } from './task-names.ts';
import { LinePrefixer } from '../task-streams/line-prefixer.ts';
import { readAhead, withFirstRequested } from '../task-streams/read-ahead.ts';
import {
  describeMissingOutput,
  followLog,
  noteRemarks,
  outputRetentionHelp,
  readLog,
  type LogPart,
  type LogRequest,
} from '../task-streams/task-output-reader.ts';
import { waitForJob } from './wait-for-job.ts';
import { whileAsking } from './follow-questions.ts';
import { withWaitNotice } from '../terminal/wait-notice.ts';

const failedStates: ReadonlySet<TaskState> = new Set(['failed', 'timed-out', 'lost']);

interface LogFlags {
  readonly follow?: boolean;
  readonly stderr?: boolean;
  readonly attempt?: string;
  readonly failed?: boolean;
  readonly raw?: boolean;
}

export function addLogsCommand(program: Command, run: ActionFactory): void {
  program
    .command('logs')
    .argument('<id>', 'job or task id, such as 81, 81.3 or last')
    .description('print the output of a job or task')
    .option('-f, --follow', 'keep printing output until it finishes')
    .option('--stderr', 'print standard error instead of standard output')
    .option('--attempt <n>', 'print the output of an earlier attempt')
    .option('--failed', 'only failed tasks')
    .option('--raw', 'do not prefix each line with its task’s item or machine')
    .addHelpText(
      'after',
      `\nTasks are printed in order, one after another. If some output is missing, the exit code is not 0.\n${outputRetentionHelp}`,
    )
    .action(
      run((context, flags: LogFlags, id: string) =>
        flags.follow === true ? whileAsking(context, id, () => logs(context, flags, id)) : logs(context, flags, id),
      ),
    );
}

async function logs(context: CliContext, flags: LogFlags, selector: string): Promise<number> {
  const attempt = parseIntegerOption('--attempt', flags.attempt, 1, 1_000_000);
  if (selectsOneTask(selector) && flags.failed === true)
    throw usage('--failed needs a job, not a task', `Give only the job id, such as ${selector.split('.')[0] ?? ''}.`);
  let code: number = exitCodes.done;
  for await (const { tasks, isOnlyOne } of listTasks(context, selector)) {
    const sources = tasks
      .filter(({ state }) => flags.failed !== true || failedStates.has(state))
      .map((task) => ({
        task,
        attempt: attempt ?? task.attempts.at(-1)?.number,
        mark: isOnlyOne || flags.raw === true ? '' : `${nameOfTask(task)}: `,
      }))
      // Skip tasks that have no such attempt, for example because they never ran.
      .filter((source) => isOnlyOne || flags.follow === true || hasAttempt(source));
    const start = (source: LogSource, signal: AbortSignal): LogSource => {
      if (!finalTaskStates.has(source.task.state)) return source;
      return { ...source, parts: withFirstRequested(readParts(context, flags, source, signal)) };
    };
    // With several tasks, one unreachable machine must not hide the output of the others.
    for (const source of readAhead(sources, start))
      if (isOnlyOne) await printAttempts(context, flags, source);
      else code = (await printOneOfMany(context, flags, source)) ?? code;
  }
  return code;
}

const hasAttempt = ({ task, attempt }: LogSource): boolean => task.attempts.some(({ number }) => number === attempt);

/** Prints one task's output as part of a job's. Returns an exit code if the output could not be read, otherwise null. */
async function printOneOfMany(context: CliContext, flags: LogFlags, source: LogSource): Promise<number | null> {
  try {
    await printAttempts(context, flags, source);
    return null;
  } catch (error) {
    const failure = context.failureOf(error);
    // That holds for all of the job's tasks.
    if (failure.code === 'not-authorised') throw error;
    context.note(`skein: ${english(failure.message)}`);
    return exitCodeOf(failure);
  }
}

interface LogSource {
  readonly task: Task;
  readonly attempt: number | undefined;
  /** The prefix of each output line. */
  readonly mark: string;
  /** The output of a task that has ended, which is read ahead. */
  readonly parts?: AsyncIterable<LogPart>;
}

async function* readParts(
  context: CliContext,
  flags: LogFlags,
  { task, attempt }: LogSource,
  signal = new AbortController().signal,
): AsyncGenerator<LogPart, void, void> {
  const request: LogRequest = {
    selector: `${task.job}.${task.index}`,
    attempt,
    stream: streamOf(flags),
    follow: flags.follow === true,
    hold: false,
    encoding: context.format === 'json' ? 'text' : 'base64',
    signal,
  };
  yield* request.follow ? followLog(context, request) : readLog(await context.node(), request);
}

const streamOf = (flags: LogFlags): LogRequest['stream'] => (flags.stderr === true ? 'stderr' : 'stdout');

/** A task that is followed may be tried again, as after a restart of its machine. */
async function printAttempts(context: CliContext, flags: LogFlags, source: LogSource): Promise<void> {
  const selector = `${source.task.job}.${source.task.index}`;
  await printLog(context, flags, source).catch(async (error: unknown) => {
    const { code, message } = context.failureOf(error);
    const former = code === 'peer-unreachable' ? await formerWorkerOf(context, source) : null;
    if (former === null) throw error;
    const hint = `${former} is no longer in the swarm, so the output is gone, unless the job’s submitter has it.`;
    throw failureError('not-found', message, hint);
  });
  if (flags.follow !== true || flags.attempt !== undefined || finalTaskStates.has(source.task.state)) return;
  const nextOf = ({ tasks: [task] }: JobDetail) =>
    task?.attempts.find(
      ({ number, startedAt, exitCode }) => number > (source.attempt ?? 1) && (startedAt ?? exitCode) !== null,
    );
  const detail = await waitForJob(
    context,
    selector,
    null,
    (latest) => isOver(latest, true) || nextOf(latest) !== undefined,
    { asks: false },
  );
  const next = nextOf(detail);
  if (next === undefined) return;
  context.note(`${source.mark}Attempt ${next.number}, on ${next.node.name}.`);
  return printAttempts(context, flags, { ...source, attempt: next.number });
}

async function printLog(context: CliContext, flags: LogFlags, source: LogSource): Promise<void> {
  const { task, attempt, mark } = source;
  const stream = streamOf(flags);
  const selector = `${task.job}.${task.index}`;
  const asJson = context.format === 'json';
  const prefixer = new LinePrefixer(mark);
  const transcoder = new OutputTranscoder();
  const converts = flags.raw !== true || context.world.stdout.isTTY === true;
  const parts = source.parts ?? readParts(context, flags, source);
  const waiting = task.state === 'waiting' ? `Waiting for output of ${selector}. Why: skein explain ${selector}` : '';
  let isEmpty = true;
  let isWhole = true;
  let isFromTail = false;
  for await (const { bytes, chunk } of withWaitNotice(context, waiting, parts)) {
    isEmpty = false;
    const missing = describeMissingOutput(chunk, stream);
    if (missing !== '') context.note(`${mark}${missing}`);
    isWhole &&= missing === '';
    isFromTail ||= chunk?.source === 'tail';
    if (!context.outJson('LogChunk', { task: selector, stream, ...chunk }))
      await writeAndFlush(
        context.world.stdout,
        prefixer.next(converts ? await transcoder.next(bytes, chunk?.codePage) : bytes),
      );
    noteRemarks(context, chunk, mark);
  }
  if (!asJson) {
    await writeAndFlush(context.world.stdout, prefixer.next(await transcoder.end()));
    await writeAndFlush(context.world.stdout, prefixer.end());
    if (isEmpty && stream === 'stdout' && task.state === 'failed' && attempt !== undefined && flags.raw !== true)
      context.note(
        `${mark === '' ? selector : idWithItem(task)} failed without standard output. To see its errors, add --stderr.`,
      );
  }
  if (isWhole) return;
  const hint = isFromTail
    ? describeRest(await formerWorkerOf(context, { task, attempt }))
    : 'To keep long output, have the command write it to a file.';
  throw failureError('not-found', `the ${stream} of job ${selector} is incomplete`, hint);
}

const describeRest = (formerWorker: string | null): string =>
  formerWorker === null
    ? 'Only the machine that ran the task had the rest. If that machine is just off, try again when it is back.'
    : `Only ${formerWorker} had the rest, and it is no longer in the swarm.`;

/** The name of the machine that ran the attempt, if it has left or was removed. Otherwise null. */
async function formerWorkerOf(context: CliContext, { task, attempt }: Omit<LogSource, 'mark'>): Promise<string | null> {
  const worker = task.attempts.find(({ number }) => number === attempt)?.node;
  if (worker === undefined) return null;
  const { client } = await context.node();
  const { peers } = (await client.peers.list()).view;
  return peers.some(({ id }) => id === worker.id) ? null : worker.name;
}
