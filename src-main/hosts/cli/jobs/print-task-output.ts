/** Prints the output of tasks that have ended, so that nothing of a lost attempt appears. */
import type { Task } from '../../../../shared/contract/job-views.ts';
import { finalTaskStates } from '../../../../shared/domain/task.ts';
import { english } from '../../../../shared/language/message.ts';
import { writeAndFlush, type CliContext } from '../cli-context.ts';
import { reconnectorOf, resumingClient } from '../connection/reconnect.ts';
import { LinePrefixer } from '../task-streams/line-prefixer.ts';
import { readAhead, withFirstRequested } from '../task-streams/read-ahead.ts';
import { describeMissingOutput, followLog, noteRemarks, type LogPart } from '../task-streams/task-output-reader.ts';
import { isOver } from './job-outcome.ts';
import { idWithItem, nameOfTask } from './task-names.ts';
import { waitForJob } from './wait-for-job.ts';

const tasksPerRound = 256;
/** While tasks end in quick succession, their output is printed this much later. By then, the workers have sent it here in batches. */
const gatherMs = 300;

type Stream = 'stdout' | 'stderr';

interface TaskOutput {
  readonly task: Task;
  readonly streams: readonly { readonly stream: Stream; readonly parts: AsyncIterable<LogPart> }[];
}

/** Prints the output of a job's tasks in order, as they end. Returns whether all of it was there. */
export async function printInOrder(context: CliContext, job: string): Promise<boolean> {
  const { signal } = new AbortController();
  let isWhole = true;
  for (let offset = 0, total = Infinity; offset < total;) {
    const page = { selector: job, offset, limit: tasksPerRound };
    const { view } = await reconnectorOf(context).retry(signal, ({ client }) => client.tasks.show(page));
    if (view.tasks.length === 0) break;
    total = view.tasksTotal;

    const ended = await nextEnded(context, job, view.tasks);
    const hasCaughtUp = ended.length < view.tasks.length;
    if (hasCaughtUp && ended.length > 1) await pauseWhileRunning(context, job);
    // Any other job prints the bytes that it would print on one machine.
    const prefixOf = (task: Task): string => (view.eachMachine === true ? `${nameOfTask(task)}: ` : '');
    isWhole = (await printTaskOutput(context, ended, ['stdout', 'stderr'], prefixOf)) && isWhole;
    offset += ended.length;
  }
  return isWhole;
}

/** Waits for `gatherMs`, or until the job has ended. */
async function pauseWhileRunning(context: CliContext, job: string): Promise<void> {
  const signal = AbortSignal.timeout(gatherMs);
  const request = { selector: job, limit: 1, awaited: true, brief: true };
  try {
    for await (const { view } of await resumingClient(context).tasks.watchOne(request, { signal }))
      if (isOver(view, false)) return;
  } catch (error) {
    if (!signal.aborted) throw error;
  }
}

/** The tasks before the first that has not ended. If there are none, waits for that one. */
async function nextEnded(context: CliContext, job: string, tasks: readonly Task[]): Promise<readonly Task[]> {
  const open = tasks.find(({ state }) => !finalTaskStates.has(state));
  if (open === undefined) return tasks;
  if (open !== tasks[0]) return tasks.slice(0, tasks.indexOf(open));
  const detail = await waitForJob(context, `${job}.${open.index}`, null, (latest) => isOver(latest, true));
  return [detail.tasks[0] ?? open];
}

/** Copies the output of each task's last attempt to the same streams here. Returns whether all of it was there. */
export async function printTaskOutput(
  context: CliContext,
  tasks: readonly Task[],
  streams: readonly Stream[],
  prefixOf: (task: Task) => string = () => '',
): Promise<boolean> {
  let isWhole = true;
  for (const output of readAhead(tasks, (task, signal) => startReading(context, task, streams, signal)))
    isWhole = (await print(context, output, prefixOf(output.task))) && isWhole;
  return isWhole;
}

function startReading(context: CliContext, task: Task, streams: readonly Stream[], signal: AbortSignal): TaskOutput {
  const attempt = task.attempts.at(-1)?.number;
  if (attempt === undefined) return { task, streams: [] };
  const selector = `${task.job}.${task.index}`;
  const how = { selector, attempt, follow: false, hold: false, encoding: 'base64', signal } as const;
  const read = (stream: Stream) => ({ stream, parts: withFirstRequested(followLog(context, { ...how, stream })) });
  return { task, streams: streams.map(read) };
}

async function print(context: CliContext, { task, streams }: TaskOutput, linePrefix: string): Promise<boolean> {
  const problems: string[] = [];
  try {
    for (const { stream, parts } of streams) {
      const prefixer = new LinePrefixer(linePrefix);
      for await (const { bytes, chunk } of parts) {
        problems.push(describeMissingOutput(chunk, stream));
        await writeAndFlush(context.world[stream], prefixer.next(bytes));
        noteRemarks(context, chunk, linePrefix);
      }
      await writeAndFlush(context.world[stream], prefixer.end());
    }
  } catch (error) {
    problems.push(english(context.failureOf(error).message));
  }
  for (const problem of problems.filter(Boolean)) context.note(`${idWithItem(task)}: ${problem}`);
  return !problems.some(Boolean);
}
