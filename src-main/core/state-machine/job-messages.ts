import { fail, makeFailure, ok, type Failure, type Result } from '../../../shared/domain/failure.ts';
import { jobId, type JobId, type SessionId } from '../../../shared/domain/ids.ts';
import { finalTaskStates, type JobMessages } from '../../../shared/domain/task.ts';
import { msgToStore } from '../../../shared/language/msg.ts';
import type { MessageOutcome } from '../queues/commands.ts';
import { claimOwnerName, type QueueConsumer } from '../queues/records.ts';
import type { Job, Task } from '../tasks/job.ts';
import { unprocessedMessages } from '../tasks/message-tasks.ts';
import type { ApplyContext } from './apply-result.ts';
import { queueEvents } from './apply-queues.ts';
import type { Command, CommandOf } from './command.ts';
import type { StateEvent } from './events.ts';
import type { SwarmState } from './state.ts';
import { reportsMissingProgram } from '../../../shared/domain/missing-program.ts';
import { messageRetriesLevel, missingProgramLevel } from '../levels/feature-levels.ts';

const taskOwner = (job: JobId, index: number): string => `task:${job}.${index}`;

/** Returns a failure unless a claimed queue message is still held for each task of the job. */
export function checkClaimedMessages({ queues }: SwarmState, taskCount: number, messages: JobMessages): Failure | null {
  const queue = queues.get(messages.queue);
  if (queue !== null && claimConsumers(messages, taskCount).every((consumer) => queue.heldBy(consumer) !== null))
    return null;
  return makeFailure(
    'precondition-failed',
    msgToStore('stored.claimedMessagesRequeued', { queue: messages.queue }),
    msgToStore('stored.submitAgain'),
  );
}

/** Gives each task of a new job the message that was claimed for it. */
export function bindMessages({ queues }: SwarmState, job: JobId, taskCount: number, messages: JobMessages): void {
  for (const [index, consumer] of claimConsumers(messages, taskCount).entries())
    queues.get(messages.queue)?.rename(consumer, taskOwner(job, index));
}

const claimConsumers = ({ session, claim }: JobMessages, taskCount: number): readonly QueueConsumer[] =>
  Array.from({ length: taskCount }, (_, index) => ({ session, owner: claimOwnerName(claim, index) }));

/** Whether a session's message is bound to an unfinished task, in which case it outlives the session. */
export function isHeldByOpenTask({ tasks }: SwarmState, session: SessionId, owner: string): boolean {
  const [, job, index] = /^task:(\d+)\.(\d+)$/.exec(owner) ?? [];
  const id = jobId(Number(job));
  const task = job === undefined ? null : tasks.task(id, Number(index));
  return task !== null && !finalTaskStates.has(task.state) && tasks.job(id)?.spec.messages?.session === session;
}

/** Leaves out of a retry the tasks whose messages went back to their queue. Fails if there are only such tasks. */
export function retriableTasks(
  { tasks, levels }: SwarmState,
  { job: id, indices }: CommandOf<'tasks-retried'>,
): Result<readonly number[] | null> {
  const job = tasks.record(id);
  if (job?.spec.messages === undefined) return ok(indices);
  if (levels.level >= messageRetriesLevel) {
    const { kept, returned } = unprocessedMessages(job, indices);
    if (kept.length > 0 || returned.length === 0) return ok(kept);
  }
  return fail(
    'precondition-failed',
    msgToStore('stored.messagesRequeued', { queue: job.spec.messages.queue }),
    msgToStore('stored.submitMessagesAgain'),
  );
}

/** Runs after each entry: completes or requeues the messages of the tasks that the entry finished. */
export function settleTaskMessages(
  context: ApplyContext,
  command: Command,
  events: readonly StateEvent[],
): readonly StateEvent[] {
  const { tasks } = context.state;
  return [...touchedBy(context, command, events)].flatMap(([id, indices]) => {
    const job = tasks.job(id);
    if (job === null) return [];
    const isOver = job.endedAt !== null;
    return settleTasks(context, job, isOver ? Array.from({ length: job.taskCount }, (_, at) => at) : indices);
  });
}

/**
 * Returns the message-driven jobs, with task indices, whose tasks this entry may have finished. For an ended job the
 * caller checks all tasks.
 */
function touchedBy(
  { state: { tasks }, at }: ApplyContext,
  command: Command,
  events: readonly StateEvent[],
): ReadonlyMap<JobId, ReadonlySet<number>> {
  const touched = new Map<JobId, Set<number>>();
  const touch = (id: JobId, indices: readonly number[]): void => {
    if (tasks.job(id)?.spec.messages === undefined) return;
    const known = touched.get(id) ?? new Set();
    touched.set(id, known);
    for (const index of indices) known.add(index);
  };
  const ended = events.filter((event) => event.type === 'attempt-ended');
  for (const { key } of ended) touch(key.job, [key.index]);
  // Waiting tasks end without an attempt, including those of dependent jobs.
  if (command.type === 'tasks-cancelled') touch(command.job, command.indices ?? []);
  if (ended.length > 0 || command.type === 'tasks-cancelled' || command.type === 'job-submitted')
    for (const { id, endedAt } of tasks.records()) if (endedAt === at) touch(id, []);
  return touched;
}

function settleTasks(context: ApplyContext, job: Job, indices: Iterable<number>): readonly StateEvent[] {
  const { queues, tasks, levels } = context.state;
  const { messages } = job.spec;
  const queue = messages === undefined ? null : queues.get(messages.queue);
  if (messages === undefined || queue === null) return [];
  let isChanged = false;
  for (const index of indices) {
    const task = tasks.task(job.id, index);
    const held = queue.heldBy({ session: messages.session, owner: taskOwner(job.id, index) });
    if (task === null || held === null || !finalTaskStates.has(task.state)) continue;
    isChanged =
      queue.settle(held.message, held.session, held.token, outcomeOf(task, levels.level), context) || isChanged;
  }
  return isChanged ? queueEvents(context, [queue]) : [];
}

function outcomeOf({ state, job, index, reason, attempts }: Task, level: number): MessageOutcome {
  if (state === 'succeeded') return { type: 'done' };
  const last = attempts.at(-1)?.outcome;
  const lacksProgram =
    last?.type === 'exited' || last?.type === 'broken' ? reportsMissingProgram(last.exitCode) : false;
  if (state === 'cancelled') return { type: 'back' };
  if (lacksProgram && level >= missingProgramLevel) return { type: 'back', lacksProgram };
  return {
    type: 'failed',
    reason: msgToStore('stored.taskEnded', { job, index, state, detail: reason === '' ? '' : `: ${reason}` }),
  };
}
