import { makeFailure, type Failure } from '../../../shared/domain/failure.ts';
import { msgToStore } from '../../../shared/language/msg.ts';
import { sessionLossAt } from '../frozen/queue-rules.ts';
import { lowestLevel } from '../levels/feature-levels.ts';
import { sessionNotAlive, type Session } from '../locks/sessions.ts';
import type { SessionEnd } from '../tasks/task-rules.ts';
import { kvEvents } from './apply-kv.ts';
import { queueEvents } from './apply-queues.ts';
import { doneWith, endedEvents, lockEvents, refused, type ApplyResult, type ApplyContext } from './apply-result.ts';
import type { Capacity, CommandOf } from './command.ts';
import type { StateEvent } from './events.ts';
import { isHeldByOpenTask } from './job-messages.ts';
import { toCanonicalJson } from './canonical-json.ts';
import { taskRulesOf } from './rules-in-force.ts';

export function openSession(context: ApplyContext, command: CommandOf<'session-opened'>): ApplyResult {
  const { sessions, levels } = context.state;
  const { session: id, node, name, ttlMs, capacity, program } = command;
  if (sessions.get(id)?.node === node) return doneWith();
  const supports = program?.supports ?? lowestLevel;
  // The request was in flight when the level was raised. Its sender stops once it learns the new level.
  if (supports < levels.level) return refused(tooOldFor(levels.level, name, supports));
  const opened = sessions.open({ id, node, name, ttlMs, renewal: 0, openedAt: context.at, capacity });
  if (!opened.ok) return refused(opened.failure);
  levels.record(node, name, program, (other) => sessions.ofNode(other) !== null);
  context.state.tasks.forgetMissingExecutables(node);
  // The machine's owner may have changed its policy while it was unreachable.
  if (taskRulesOf(context.state).expectsReturn) context.state.tasks.forgetRejections(node, taskRulesOf(context.state));
  const ended = opened.value === null ? [] : endSession(context, opened.value, 'replaced');
  return doneWith([...ended, { type: 'session-opened', session: id, node }]);
}

const tooOldFor = (level: number, name: string, supports: number): Failure =>
  makeFailure(
    'unsupported-version',
    msgToStore('stored.levelUnsupported', { level, name, supports }),
    msgToStore('stored.updateThatMachine'),
  );

export function renewSession({ state }: ApplyContext, command: CommandOf<'session-renewed'>): ApplyResult {
  const renewed = state.sessions.renew(command.session, command.renewal);
  return renewed.ok ? doneWith() : refused(renewed.failure);
}

/**
 * Renews a session only by exactly one step, because a forced new quorum may have lost earlier entries and shifted the
 * positions.
 */
export function renewSessions({ state }: ApplyContext, { renewals }: CommandOf<'sessions-renewed'>): ApplyResult {
  state.sessions.list().forEach(({ id, renewal }, position) => {
    if (renewals[position] === renewal + 1) state.sessions.renew(id, renewal + 1);
  });
  return doneWith();
}

export function closeSession(context: ApplyContext, command: CommandOf<'session-closed'>): ApplyResult {
  const ended = context.state.sessions.end(command.session);
  if (ended === null) return refused(sessionNotAlive(command.session).failure);
  return doneWith(endSession(context, ended, 'closed'));
}

/**
 * Expires a session, unless a renewal was logged before this entry, which shows that the session was alive (invariant
 * L4).
 */
export function expireSession(context: ApplyContext, command: CommandOf<'session-expired'>): ApplyResult {
  const { sessions } = context.state;
  const session = sessions.get(command.session);
  if (session === null) return refused(sessionNotAlive(command.session).failure);
  if (session.renewal !== command.renewal) {
    const message = msgToStore('stored.sessionRenewed', {
      id: session.id,
      latest: session.renewal,
      renewal: command.renewal,
    });
    return refused(makeFailure('precondition-failed', message, msgToStore('stored.restartLeaseTimer')));
  }
  sessions.end(session.id);
  return doneWith(endSession(context, session, 'expired'));
}

export function changeCapacity({ state }: ApplyContext, command: CommandOf<'capacity-changed'>): ApplyResult {
  const before = state.sessions.get(command.session);
  if (before === null) return refused(sessionNotAlive(command.session).failure);
  state.sessions.setCapacity(command.session, command.capacity);
  if (!isSamePolicy(before.capacity, command.capacity)) state.tasks.forgetRejections(before.node, taskRulesOf(state));
  return doneWith();
}

/**
 * Ends everything attached to a session that has already been removed from the table. Only a closed session has stopped
 * its own work; after an expiry, or a crash and restart, processes may still be running.
 */
function endSession({ state, slot, at }: ApplyContext, session: Session<Capacity>, how: SessionEnd): StateEvent[] {
  const attempts = state.tasks.endSession(session, how, taskRulesOf(state), at);
  const locks = state.locks.endSession(session.id, how !== 'closed', { slot, at });
  const keys = state.kv.endSession(session.id, session.node, { slot, at });
  const loss = sessionLossAt(state.levels.level, how);
  const queues = state.queues.endSession(session.id, loss, { slot, at }, (owner) =>
    isHeldByOpenTask(state, session.id, owner),
  );
  return [
    { type: 'session-ended', session: session.id, node: session.node, expired: how === 'expired' },
    ...endedEvents(attempts),
    ...lockEvents(locks),
    ...kvEvents(keys),
    ...queueEvents({ slot, at }, queues),
  ];
}

function isSamePolicy({ accepts: left, ...before }: Capacity, { accepts: right, ...after }: Capacity): boolean {
  if (toCanonicalJson({ limits: before.limits }) !== toCanonicalJson({ limits: after.limits })) return false;
  if (left.from !== 'listed' || right.from !== 'listed') return left.from === right.from;
  return (
    left.members.length === right.members.length && left.members.every((member, at) => member === right.members[at])
  );
}
