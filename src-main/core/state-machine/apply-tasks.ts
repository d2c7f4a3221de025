import { makeFailure, type Failure, type Result } from '../../../shared/domain/failure.ts';
import { fencingToken, ownerOf, type JobId, type SessionId } from '../../../shared/domain/ids.ts';
import type { AttemptOutcome } from '../../../shared/domain/task.ts';
import { msgToStore } from '../../../shared/language/msg.ts';
import { sessionNotAlive } from '../locks/sessions.ts';
import { encryptedReasonCharsMax, reasonCharsMax, tasksPerCommandMax } from '../machine/limits.ts';
import type { Assignment, AttemptKey } from '../tasks/commands.ts';
import { isJobAllowedOn } from '../tasks/job.ts';
import { whyNoWorkerGivesRealHome, whyNoWorkerHasExecutable } from '../tasks/missing-executable.ts';
import type { EndedAttempt, TasksChanged } from '../tasks/task-table.ts';
import { queueJob } from './apply-locks.ts';
import { applied, doneWith, endAttemptLocks, endedEvents, refused } from './apply-result.ts';
import type { ApplyResult, ApplyContext } from './apply-result.ts';
import type { CommandOf } from './command.ts';
import type { StateEvent } from './events.ts';
import { bindMessages, checkClaimedMessages, retriableTasks } from './job-messages.ts';
import { taskRulesOf } from './rules-in-force.ts';
import { lockBlockerIn, workersIn } from './state.ts';

export function submitJob({ state, at }: ApplyContext, command: CommandOf<'job-submitted'>): ApplyResult {
  if (command.signature === undefined && taskRulesOf(state).requiresSignatures) return refused(unsigned);
  const { messages } = command.spec;
  const missing = messages === undefined ? null : checkClaimedMessages(state, command.taskCount, messages);
  if (missing !== null) return refused(missing);
  const submitted = state.tasks.submit(command, taskRulesOf(state), at);
  if (!submitted.ok) return refused(submitted.failure);
  const { job, removed } = submitted.value;
  if (messages !== undefined) bindMessages(state, job, command.taskCount, messages);
  return applied({ type: 'job-accepted', job }, [
    ...removed.map((gone): StateEvent => ({ type: 'job-removed', job: gone })),
    { type: 'job-submitted', job, submitter: command.submitter },
  ]);
}

export const numberJob = ({ state }: ApplyContext, { above }: CommandOf<'job-numbered'>): ApplyResult =>
  applied({ type: 'job-accepted', job: state.tasks.reserveNumber(above) });

export function unblockJob({ state }: ApplyContext, { job }: CommandOf<'job-unblocked'>): ApplyResult {
  state.tasks.unblock(job);
  return doneWith();
}

export function recordInputCopy({ state }: ApplyContext, command: CommandOf<'inputs-copied'>): ApplyResult {
  const { session, job, tasks, bytesLeft, error } = command;
  state.tasks.recordInputCopy(job, ownerOf(session), { tasks, bytesLeft, error });
  return doneWith();
}

const unsigned = makeFailure('precondition-failed', msgToStore('stored.unsignedJob'), msgToStore('stored.submitAgain'));

/** Checks each assignment separately, because the state may have changed since the coordinator decided. */
export function assignTasks(context: ApplyContext, { assignments }: CommandOf<'tasks-assigned'>): ApplyResult {
  const problem = checkCount(assignments.length);
  if (problem !== null) return refused(problem);
  const { state, slot, at } = context;
  const events: StateEvent[] = [];
  for (const assignment of assignments) {
    const job = taskRulesOf(state).queuesForLocks ? state.tasks.job(assignment.job) : null;
    if (job !== null && lockBlockerIn(state, job) !== null) continue;
    const bounded = { ...assignment, reason: truncateReason(assignment.reason) };
    const live = state.tasks.assign(bounded, slotsFreeFor(context, assignment), fencingToken(slot), at);
    if (live === null) continue;
    if (job !== null) queueJob(context, job);
    const { key, node, session, submitter } = live;
    events.push({ type: 'attempt-assigned', key, node, session, submitter });
  }
  return applied({ type: 'tasks-changed', count: events.length }, events);
}

/** Skips tasks that other workers have taken meanwhile, and tasks that only the coordinator assigns. */
export function takeTasks(context: ApplyContext, { session, tasks }: CommandOf<'tasks-taken'>): ApplyResult {
  const { state } = context;
  const node = state.sessions.get(session)?.node;
  if (node === undefined) return refused(sessionNotAlive(session).failure);
  const open = tasks.filter(({ job }) => state.tasks.job(job)?.spec.assign === 'decentralized');
  const assignments = open.map((task) => ({ ...task, node, session }));
  return assignTasks(context, { type: 'tasks-assigned', assignments });
}

/** Returns 0 if the assignment's session has ended or belongs to another machine. */
function slotsFreeFor({ state }: ApplyContext, { session: id, node }: Assignment): number {
  const session = state.sessions.get(id);
  if (session === null || session.node !== node) return 0;
  return session.capacity.slots * taskRulesOf(state).tasksPerSlotMax - state.tasks.slotsAssignedTo(node);
}

export function recordAttemptProgress(
  context: ApplyContext,
  { session, changes }: CommandOf<'attempts-progressed'>,
): ApplyResult {
  const problem = checkReport(context, session, changes.length);
  if (problem !== null) return refused(problem);
  const { state, at } = context;
  const events: StateEvent[] = [];
  let count = 0;
  for (const change of changes) {
    if (state.tasks.progress(session, change, taskRulesOf(state), at)) count += 1;
    else events.push(...staleEvents(context, session, change));
  }
  return applied({ type: 'tasks-changed', count }, events);
}

/** Accepts at most one result per task (invariant T2). Stale results are refused and counted, so that users see them. */
export function finishAttempts(
  context: ApplyContext,
  { session, results }: CommandOf<'attempts-finished'>,
): ApplyResult {
  const problem = checkCount(results.length);
  if (problem !== null) return refused(problem);
  const ended: EndedAttempt[] = [];
  const unlocked: EndedAttempt[] = [];
  const stale: StateEvent[] = [];
  const rules = taskRulesOf(context.state);
  const { movesPastMissingExecutable, excludesFaultyWorkers } = rules;
  let count = 0;
  for (const result of results) {
    const over = context.state.tasks.finish(session, result, rules, context.at);
    if (over.length === 0) stale.push(...staleEvents(context, session, result));
    else count += 1;
    ended.push(...over);
    unlocked.push(...over.filter(({ attempt }) => result.keepsLock !== true || attempt.key.token !== result.token));
    // A failed task may now be waiting for an attempt that no machine can make.
    if (movesPastMissingExecutable && (excludesFaultyWorkers || excludingOutcomes.has(result.outcome.type)))
      failIfNoMachineIsLeft(context, result.job);
  }
  const events = [...endedEvents(ended), ...stale, ...endAttemptLocks(context, unlocked, 'itself')];
  if (rules.expectsReturn || context.state.sessions.get(session) !== null)
    return applied({ type: 'tasks-changed', count }, events);
  return { ...refused(sessionNotAlive(session).failure), events };
}

const excludingOutcomes: ReadonlySet<AttemptOutcome['type']> = new Set(['broken', 'rejected']);

/** Fails a job's waiting tasks once every machine lacks its executable, refuses its real home, or is excluded for another reason. */
function failIfNoMachineIsLeft({ state, at }: ApplyContext, id: JobId): void {
  const job = state.tasks.job(id);
  if (job === null || (job.lacking.size === 0 && job.spec.realHome !== true)) return;
  // Machines that took part in the job may be only briefly unreachable.
  const involved = taskRulesOf(state).expectsReturn ? [job.submitter, ...job.copies.keys()] : [];
  const awaited = involved.filter((node) => isJobAllowedOn(job.spec, node));
  const online = workersIn(state);
  const reason = whyNoWorkerHasExecutable(job, online, awaited) ?? whyNoWorkerGivesRealHome(job, online, awaited);
  if (reason !== null) state.tasks.failWaiting(id, reason, at);
}

/** Returns the `result-refused` event for a stale attempt, or nothing if the job has been removed. */
function staleEvents({ state }: ApplyContext, session: SessionId, key: AttemptKey): readonly StateEvent[] {
  const job = state.tasks.job(key.job);
  if (job === null) return [];
  const task = state.tasks.task(key.job, key.index);
  const now =
    task === null
      ? msgToStore('stored.noSuchTaskInJob')
      : msgToStore('stored.taskStatus', { state: task.state, attemptCount: task.attemptCount });
  const reason = msgToStore('stored.staleAttemptToken', { token: key.token, attempt: key.attempt, status: now });
  const { job: id, index, attempt, token } = key;
  return [
    { type: 'result-refused', key: { job: id, index, attempt, token }, session, submitter: job.submitter, reason },
  ];
}

export function cancelTasks(context: ApplyContext, command: CommandOf<'tasks-cancelled'>): ApplyResult {
  const because = command.reason === '' ? '' : `: ${command.reason}`;
  const reason = truncateReason(msgToStore('stored.cancelledBy', { by: command.by, because }));
  return toApplyResult(context, context.state.tasks.cancel(command.job, command.indices, reason, context.at));
}

export function rejectResults(context: ApplyContext, command: CommandOf<'results-rejected'>): ApplyResult {
  const { state, at } = context;
  const reason = truncateReason(command.reason, encryptedReasonCharsMax);
  return toApplyResult(context, state.tasks.rejectResults({ ...command, reason }, taskRulesOf(state), at));
}

export function acceptResults(context: ApplyContext, command: CommandOf<'results-accepted'>): ApplyResult {
  const { state, at } = context;
  return toApplyResult(context, state.tasks.acceptResults(command, taskRulesOf(state), at));
}

export function arrangeJob(
  { state, at }: ApplyContext,
  { job, by, held, priority }: CommandOf<'job-arranged'>,
): ApplyResult {
  const rules = taskRulesOf(state);
  const before = state.tasks.job(job)?.arranged;
  // A change of priority repeats the current hold.
  const isSkeins = by === 'Skein' || (before?.automatic === true && before.priority !== priority);
  const automatic = rules.marksAutomaticHolds && held && isSkeins;
  const arranged = state.tasks.arrange(job, { held, priority, ...(automatic && { automatic }) }, rules, at);
  return arranged.ok ? applied({ type: 'done' }) : refused(arranged.failure);
}

export function deleteJob({ state }: ApplyContext, { job, submitter }: CommandOf<'job-deleted'>): ApplyResult {
  const deleted = state.tasks.delete(job, submitter);
  return deleted.ok ? applied({ type: 'done' }) : refused(deleted.failure);
}

export function retryTasks(context: ApplyContext, command: CommandOf<'tasks-retried'>): ApplyResult {
  const { state, at } = context;
  const indices = retriableTasks(state, command);
  if (!indices.ok) return refused(indices.failure);
  const retry = { ...command, indices: indices.value, by: truncateReason(command.by) };
  return toApplyResult(context, state.tasks.retry(retry, taskRulesOf(state), at));
}

function toApplyResult(context: ApplyContext, outcome: Result<TasksChanged>): ApplyResult {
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
    : makeFailure(
        'limit-reached',
        msgToStore('stored.tooManyTasksInEntry', { count, max: tasksPerCommandMax }),
        msgToStore('stored.splitRequest'),
      );

const truncateReason = (text: string, charsMax = reasonCharsMax): string =>
  text.length <= charsMax ? text : `${text.slice(0, charsMax - 1)}…`;
