import { fail } from '../../../shared/domain/failure.ts';
import type { Failure, Result } from '../../../shared/domain/failure.ts';
import { fencingToken, ownerOf } from '../../../shared/domain/ids.ts';
import type { JobId, SessionId } from '../../../shared/domain/ids.ts';
import type { AttemptOutcome } from '../../../shared/domain/task.ts';
import { signedJobsLevel } from '../levels/feature-levels.ts';
import { sessionNotAlive } from '../locks/sessions.ts';
import { reasonCharsMax, tasksPerCommandMax } from '../machine/limits.ts';
import type { Assignment, AttemptKey } from '../tasks/commands.ts';
import { asksFor } from '../tasks/job.ts';
import { whyNowhere } from '../tasks/lacking.ts';
import { tasksPerSlotMax } from './tasks-per-slot.ts';
import type { EndedAttempt, TasksChanged } from '../tasks/task-table.ts';
import { applied, doneWith, endAttemptLocks, endedEvents, refused } from './applied.ts';
import type { Applied, ApplyContext } from './applied.ts';
import type { CommandOf } from './command.ts';
import type { StateEvent } from './events.ts';
import { bindMessages, missingMessages } from './job-messages.ts';
import { rulesOf, workersIn } from './state.ts';

export function submitJob({ state, at }: ApplyContext, command: CommandOf<'job-submitted'>): Applied {
  if (command.signature === undefined && state.levels.level >= signedJobsLevel) return refused(unsigned);
  const { messages } = command.spec;
  const missing = messages === undefined ? null : missingMessages(state, command.taskCount, messages);
  if (missing !== null) return refused(missing);
  const submitted = state.tasks.submit(command, rulesOf(state), at);
  if (!submitted.ok) return refused(submitted.failure);
  const { job, removed } = submitted.value;
  if (messages !== undefined) bindMessages(state, job, command.taskCount, messages);
  return applied({ type: 'job-accepted', job }, [
    ...removed.map((gone): StateEvent => ({ type: 'job-removed', job: gone })),
    { type: 'job-submitted', job, submitter: command.submitter },
  ]);
}

export const numberJob = ({ state }: ApplyContext, { above }: CommandOf<'job-numbered'>): Applied =>
  applied({ type: 'job-accepted', job: state.tasks.reserveNumber(above) });

export function unblockJob({ state }: ApplyContext, { job }: CommandOf<'job-unblocked'>): Applied {
  state.tasks.unblock(job);
  return doneWith();
}

export function noteCopy({ state }: ApplyContext, command: CommandOf<'inputs-copied'>): Applied {
  const { session, job, tasks, bytesLeft, error } = command;
  state.tasks.noteCopy(job, ownerOf(session), { tasks, bytesLeft, error });
  return doneWith();
}

const unsigned = fail('precondition-failed', 'the job is not signed by its submitter', 'Submit it again.').failure;

/** Checks each assignment on its own: the coordinator decided on a state that may have moved on since. */
export function assignTasks(context: ApplyContext, { assignments }: CommandOf<'tasks-assigned'>): Applied {
  const problem = checkCount(assignments.length);
  if (problem !== null) return refused(problem);
  const { state, slot, at } = context;
  const events: StateEvent[] = [];
  for (const assignment of assignments) {
    const bounded = { ...assignment, reason: shortened(assignment.reason) };
    const live = state.tasks.assign(bounded, slotsFreeFor(context, assignment), fencingToken(slot), at);
    if (live === null) continue;
    const { key, node, session, submitter } = live;
    events.push({ type: 'attempt-assigned', key, node, session, submitter });
  }
  return applied({ type: 'tasks-changed', count: events.length }, events);
}

/** What others have taken meanwhile, and what is the coordinator's to give, is passed over. */
export function takeTasks(context: ApplyContext, { session, tasks }: CommandOf<'tasks-taken'>): Applied {
  const { state } = context;
  const node = state.sessions.get(session)?.node;
  if (node === undefined) return refused(sessionNotAlive(session).failure);
  const open = tasks.filter(({ job }) => state.tasks.job(job)?.spec.assign === 'decentralized');
  const assignments = open.map((task) => ({ ...task, node, session }));
  return assignTasks(context, { type: 'tasks-assigned', assignments });
}

/** None on a session that has ended or belongs to another machine than the assignment says. */
function slotsFreeFor({ state }: ApplyContext, { session: id, node }: Assignment): number {
  const session = state.sessions.get(id);
  if (session === null || session.node !== node) return 0;
  return session.capacity.slots * tasksPerSlotMax(state.levels.level) - state.tasks.slotsAssignedTo(node);
}

export function noteProgress(context: ApplyContext, { session, changes }: CommandOf<'attempts-progressed'>): Applied {
  const problem = checkReport(context, session, changes.length);
  if (problem !== null) return refused(problem);
  const { state, at } = context;
  const events: StateEvent[] = [];
  let count = 0;
  for (const change of changes) {
    if (state.tasks.progress(session, change, rulesOf(state), at)) count += 1;
    else events.push(...staleEvents(context, session, change));
  }
  return applied({ type: 'tasks-changed', count }, events);
}

/** Accepts at most one result per task (invariant T2). Stale results are refused and counted, so that people see them. */
export function finishAttempts(context: ApplyContext, { session, results }: CommandOf<'attempts-finished'>): Applied {
  const problem = checkCount(results.length);
  if (problem !== null) return refused(problem);
  const ended: EndedAttempt[] = [];
  const stale: StateEvent[] = [];
  const rules = rulesOf(context.state);
  const { looksElsewhere, learns } = rules;
  let count = 0;
  for (const result of results) {
    const over = context.state.tasks.finish(session, result, rules, context.at);
    if (over.length === 0) stale.push(...staleEvents(context, session, result));
    else count += 1;
    ended.push(...over);
    // One that failed may wait for an attempt that no machine can make any more.
    if (looksElsewhere && (learns || isExclusion.has(result.outcome.type))) failWithoutProgram(context, result.job);
  }
  const events = [...endedEvents(ended), ...stale, ...endAttemptLocks(context, ended, 'itself')];
  if (rules.isResilient || context.state.sessions.get(session) !== null)
    return applied({ type: 'tasks-changed', count }, events);
  return { ...refused(sessionNotAlive(session).failure), events };
}

const isExclusion: ReadonlySet<AttemptOutcome['type']> = new Set(['broken', 'rejected']);

/** The last machine that might have had the program of a job turned out to lack it, or is out for another reason. */
function failWithoutProgram({ state, at }: ApplyContext, id: JobId): void {
  const job = state.tasks.job(id);
  if (job === null || job.lacking.size === 0) return;
  // Machines that took part in the job may only be cut off for a moment.
  const involved = rulesOf(state).isResilient ? [job.submitter, ...job.copies.keys()] : [];
  const reason = whyNowhere(
    job,
    workersIn(state),
    involved.filter((node) => asksFor(job.spec, node)),
  );
  if (reason !== null) state.tasks.failWaiting(id, reason, at);
}

/** Nobody is told about a job that is no longer there. */
function staleEvents({ state }: ApplyContext, session: SessionId, key: AttemptKey): readonly StateEvent[] {
  const job = state.tasks.job(key.job);
  if (job === null) return [];
  const task = state.tasks.task(key.job, key.index);
  const now =
    task === null
      ? 'the job has no such task'
      : `the task is ${task.state}, its latest attempt is ${task.attemptCount}`;
  const reason = `token ${key.token} of attempt ${key.attempt} is not the live one: ${now}`;
  const { job: id, index, attempt, token } = key;
  return [
    { type: 'result-refused', key: { job: id, index, attempt, token }, session, submitter: job.submitter, reason },
  ];
}

export function cancelTasks(context: ApplyContext, command: CommandOf<'tasks-cancelled'>): Applied {
  const because = command.reason === '' ? '' : `: ${command.reason}`;
  const reason = shortened(`cancelled by ${command.by}${because}`);
  return changed(context, context.state.tasks.cancel(command.job, command.indices, reason, context.at));
}

export function arrangeJob({ state, at }: ApplyContext, { job, held, priority }: CommandOf<'job-arranged'>): Applied {
  const arranged = state.tasks.arrange(job, { held, priority }, rulesOf(state), at);
  return arranged.ok ? applied({ type: 'done' }) : refused(arranged.failure);
}

export function retryTasks(context: ApplyContext, command: CommandOf<'tasks-retried'>): Applied {
  const { job, by } = command;
  const messages = context.state.tasks.job(job)?.spec.messages;
  if (messages !== undefined)
    return refused(
      fail(
        'precondition-failed',
        `the messages of tasks that failed are in the queue ${messages.queue} again`,
        'Make a new job of them: skein submit --each-message QUEUE -- COMMAND',
      ).failure,
    );
  return changed(
    context,
    context.state.tasks.retry({ ...command, by: shortened(by) }, rulesOf(context.state), context.at),
  );
}

function changed(context: ApplyContext, outcome: Result<TasksChanged>): Applied {
  if (!outcome.ok) return refused(outcome.failure);
  const { count, ended } = outcome.value;
  return applied({ type: 'tasks-changed', count }, [
    ...endedEvents(ended),
    ...endAttemptLocks(context, ended, 'others'),
  ]);
}

function checkReport({ state }: ApplyContext, session: SessionId, count: number): Failure | null {
  return state.sessions.get(session) === null ? sessionNotAlive(session).failure : checkCount(count);
}

const checkCount = (count: number): Failure | null =>
  count <= tasksPerCommandMax
    ? null
    : fail(
        'limit-reached',
        `${count} tasks in one entry; ${tasksPerCommandMax} is the most`,
        'Send them in several requests.',
      ).failure;

const shortened = (text: string): string =>
  text.length <= reasonCharsMax ? text : `${text.slice(0, reasonCharsMax - 1)}…`;
