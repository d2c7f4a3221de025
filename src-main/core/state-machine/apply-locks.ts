import { makeFailure, type Failure, type Result } from '../../../shared/domain/failure.ts';
import { jobId, type JobId, type LockName, type NodeId, type SessionId } from '../../../shared/domain/ids.ts';
import { msgToStore } from '../../../shared/language/msg.ts';
import { jobClaim } from '../locks/job-waiters.ts';
import { validateLockRequest } from '../locks/lock-rules.ts';
import type { LockChange } from '../locks/records.ts';
import { sessionNotAlive } from '../locks/sessions.ts';
import { lockDelayDefaultMs, reasonCharsMax } from '../machine/limits.ts';
import { attemptOwner, isAttemptOwner, liveCount, type Job } from '../tasks/job.ts';
import { applied, doneWith, lockEvents, refused, type ApplyResult, type ApplyContext } from './apply-result.ts';
import type { CommandOf } from './command.ts';

const lockNameCharsMax = 200;
const hasControlCharacter = (text: string): boolean => [...text].some((sign) => sign < ' ' || sign === '\u007f');

/** Wraps a lock command so that it is refused if its session has ended. */
const withLiveSession =
  <SessionCommand extends { readonly session: SessionId }>(
    act: (context: ApplyContext, command: SessionCommand, node: NodeId) => ApplyResult,
  ) =>
  (context: ApplyContext, command: SessionCommand): ApplyResult => {
    const session = context.state.sessions.get(command.session);
    return session === null ? refused(sessionNotAlive(command.session).failure) : act(context, command, session.node);
  };

export const requestLock = withLiveSession<CommandOf<'lock-requested'>>((context, command, node) => {
  const wishes = [{ name: command.name, mode: { type: 'exclusive' } }] as const;
  return request(context, node, { ...command, wishes, delayMs: lockDelayDefaultMs, keeps: false });
});

export const requestLocks = withLiveSession<CommandOf<'locks-requested'>>((context, command, node) =>
  request(context, node, command),
);

export const abandonLock = withLiveSession<CommandOf<'lock-abandoned'>>(
  ({ state, slot, at }, { name, session, owner }) =>
    doneWith(lockEvents(state.locks.abandon(name, session, owner, { slot, at }))),
);

export const releaseLock = withLiveSession<CommandOf<'lock-released'>>(
  ({ state, slot, at }, { name, session, token }) =>
    toApplyResult(state.locks.release(name, session, token, { slot, at })),
);

export const releaseLocks = withLiveSession<CommandOf<'locks-released'>>(({ state, slot, at }, command, node) => {
  const { session, owner, names, token } = command;
  return toApplyResult(state.locks.releaseAll(names, { session, node, owner }, token, { slot, at }));
});

export const downgradeLock = withLiveSession<CommandOf<'lock-downgraded'>>(({ state, slot, at }, command) =>
  toApplyResult(state.locks.downgrade(command.name, command, command.token, { slot, at })),
);

export function forceReleaseLock(
  { state, slot, at }: ApplyContext,
  command: CommandOf<'lock-force-released'>,
): ApplyResult {
  const remark = msgToStore('stored.forcedBy', { by: command.by, reason: command.reason }).slice(0, reasonCharsMax);
  return toApplyResult(
    state.locks.forceRelease(command.name, command.expectedToken, remark, { slot, at }, command.node),
  );
}

const toApplyResult = (changes: Result<readonly LockChange[]>): ApplyResult =>
  changes.ok ? doneWith(lockEvents(changes.value)) : refused(changes.failure);

export function endLockDelay(
  { state, slot, at }: ApplyContext,
  { name, since }: CommandOf<'lock-delay-ended'>,
): ApplyResult {
  const ended = state.locks.endDelay(name, since, { slot, at });
  if (!ended.ok) return refused(ended.failure);
  return doneWith([{ type: 'lock-delay-ended', name, since }, ...lockEvents(ended.value)]);
}

export function setJobQueued(context: ApplyContext, command: CommandOf<'job-lock-queued'>): ApplyResult {
  const { state, slot, at } = context;
  if (!command.queued) return doneWith(lockEvents(state.locks.endOwners([jobClaim(command.job)], false, { slot, at })));
  const job = state.tasks.job(command.job);
  const isAdded = job !== null && job.counts.waiting > 0 && liveCount(job.counts) === 0 && queueJob(context, job);
  return applied({ type: 'tasks-changed', count: Number(isAdded) });
}

export function queueJob({ state, slot, at }: ApplyContext, { id, submitter, spec }: Job): boolean {
  return spec.lock !== null && state.locks.queueJob(spec.lock, id, { node: submitter, label: spec.name }, { slot, at });
}

function request(
  context: ApplyContext,
  node: NodeId,
  command: Omit<CommandOf<'locks-requested'>, 'type'>,
): ApplyResult {
  const { state, slot, at } = context;
  const { session, owner, label, wishes, wait, delayMs, keeps, ticketed = false } = command;
  const problem =
    validateLockRequest(wishes, delayMs) ??
    wishes.map(({ name }) => checkName(name)).find((each) => each !== null) ??
    checkText(owner, 'owner') ??
    checkText(label, 'label') ??
    checkOwner(context, command);
  if (problem !== null) return refused(problem);
  const wanted = { claim: { session, node, owner, label }, wishes, wait, delayMs, keeps, ticketed };
  const answer = isAttemptOwner(owner)
    ? state.locks.requestForJob(parseAttemptOwner(owner).job, wanted, { slot, at })
    : state.locks.requestAll(wanted, { slot, at });
  if (!answer.ok) return refused(answer.failure);
  const { value } = answer;
  return value.type === 'waiting'
    ? applied({ type: 'lock-waiting', position: value.position })
    : applied({ type: 'lock-granted', token: value.token }, lockEvents(value.changes));
}

export function parseAttemptOwner(owner: string): { job: JobId; index: number; attempt: number } {
  const match = /^attempt:(\d{1,15})\.(\d{1,15})#(\d{1,15})$/.exec(owner) ?? [];
  return { job: jobId(Number(match[1])), index: Number(match[2]), attempt: Number(match[3]) };
}

/** An ended attempt must not take a lock, because nothing would release it before its session ends. */
function checkOwner(
  { state }: ApplyContext,
  { session, owner }: { session: SessionId; owner: string },
): Failure | null {
  if (!isAttemptOwner(owner)) return null;
  const { job, index, attempt } = parseAttemptOwner(owner);
  // Require the canonical owner name: a lock owned by `attempt:01.0#1` would outlive the attempt.
  if (owner === attemptOwner(job, index, attempt) && state.tasks.isLive(session, job, index, attempt)) return null;
  return makeFailure(
    'precondition-failed',
    msgToStore('stored.attemptNotRunning', { owner, session }),
    msgToStore('stored.stopAttempt'),
  );
}

function checkName(name: LockName): Failure | null {
  if (name.length >= 1 && name.length <= lockNameCharsMax && !hasControlCharacter(name)) return null;
  return makeFailure(
    'bad-input',
    msgToStore('stored.invalidLockName', { max: lockNameCharsMax }),
    msgToStore('stored.chooseOtherName'),
  );
}

const checkText = (text: string, what: string): Failure | null =>
  text.length <= reasonCharsMax
    ? null
    : makeFailure(
        'bad-input',
        msgToStore('stored.lockFieldTooLong', { field: what, count: text.length, max: reasonCharsMax }),
        msgToStore('stored.shortenIt'),
      );
