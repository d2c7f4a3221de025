import { fail, type Failure } from '../../../shared/domain/failure.ts';
import { lowestLevel, safeDefaultsLevel } from '../levels/feature-levels.ts';
import { sessionNotAlive } from '../locks/sessions.ts';
import type { Session } from '../locks/sessions.ts';
import type { SessionEnd } from '../tasks/task-table.ts';
import { kvEvents } from './apply-kv.ts';
import { queueEvents } from './apply-queues.ts';
import { doneWith, endedEvents, lockEvents, refused } from './applied.ts';
import type { Applied, ApplyContext } from './applied.ts';
import type { Capacity, CommandOf } from './command.ts';
import type { StateEvent } from './events.ts';
import { isWithTask } from './job-messages.ts';
import { sortedText } from './sorted-text.ts';
import { rulesOf } from './state.ts';

export function openSession(context: ApplyContext, command: CommandOf<'session-opened'>): Applied {
  const { sessions, levels } = context.state;
  const { session: id, node, name, ttlMs, capacity, program } = command;
  if (sessions.get(id)?.node === node) return doneWith();
  const supports = program?.supports ?? lowestLevel;
  // It was on its way when the level was raised; whoever sent it stops when it hears of that.
  if (supports < levels.level) return refused(tooOldFor(levels.level, name, supports));
  const opened = sessions.open({ id, node, name, ttlMs, renewal: 0, openedAt: context.at, capacity });
  if (!opened.ok) return refused(opened.failure);
  levels.note(node, name, program, (other) => sessions.ofNode(other) !== null);
  context.state.tasks.forgetLack(node);
  // Its owner may have changed the policy while it was unreachable.
  if (rulesOf(context.state).isResilient) context.state.tasks.forgetRejections(node);
  const ended = opened.value === null ? [] : endSession(context, opened.value, 'replaced');
  return doneWith([...ended, { type: 'session-opened', session: id, node }]);
}

const tooOldFor = (level: number, name: string, supports: number): Failure =>
  fail(
    'unsupported-version',
    `the swarm has moved to level ${level}, and ${name} supports levels up to ${supports}`,
    'Update Skein on that machine.',
  ).failure;

export function renewSession({ state }: ApplyContext, command: CommandOf<'session-renewed'>): Applied {
  const renewed = state.sessions.renew(command.session, command.renewal);
  return renewed.ok ? doneWith() : refused(renewed.failure);
}

/** Only by one step: a forced new quorum may have lost entries before this one, and the places with them. */
export function renewSessions({ state }: ApplyContext, { renewals }: CommandOf<'sessions-renewed'>): Applied {
  state.sessions.list().forEach(({ id, renewal }, place) => {
    if (renewals[place] === renewal + 1) state.sessions.renew(id, renewal + 1);
  });
  return doneWith();
}

export function closeSession(context: ApplyContext, command: CommandOf<'session-closed'>): Applied {
  const ended = context.state.sessions.end(command.session);
  if (ended === null) return refused(sessionNotAlive(command.session).failure);
  return doneWith(endSession(context, ended, 'closed'));
}

/** A renewal that was logged before this entry wins: then the session was alive after all (invariant L4). */
export function expireSession(context: ApplyContext, command: CommandOf<'session-expired'>): Applied {
  const { sessions } = context.state;
  const session = sessions.get(command.session);
  if (session === null) return refused(sessionNotAlive(command.session).failure);
  if (session.renewal !== command.renewal) {
    const message = `session ${session.id} was renewed (${session.renewal}) after renewal ${command.renewal}`;
    return refused(fail('precondition-failed', message, 'Measure its time again from that renewal.').failure);
  }
  sessions.end(session.id);
  return doneWith(endSession(context, session, 'expired'));
}

export function changeCapacity({ state }: ApplyContext, command: CommandOf<'capacity-changed'>): Applied {
  const before = state.sessions.get(command.session);
  if (before === null) return refused(sessionNotAlive(command.session).failure);
  state.sessions.setCapacity(command.session, command.capacity);
  if (!isSamePolicy(before.capacity, command.capacity)) state.tasks.forgetRejections(before.node);
  return doneWith();
}

/**
 * The session is out of the table already; now everything that hung on it ends. Only a session that was closed has
 * ended its own work: after an expiry, or a crash and a later run, somebody may still be at it.
 */
function endSession({ state, slot, at }: ApplyContext, session: Session<Capacity>, how: SessionEnd): StateEvent[] {
  const attempts = state.tasks.endSession(session, how, rulesOf(state), at);
  const locks = state.locks.endSession(session.id, how !== 'closed', { slot, at });
  const keys = state.kv.endSession(session.id, session.node, { slot, at });
  const loss = state.levels.level >= safeDefaultsLevel ? how : 'legacy';
  const queues = state.queues.endSession(session.id, loss, { slot, at }, (owner) =>
    isWithTask(state, session.id, owner),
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
  if (sortedText({ limits: before.limits }) !== sortedText({ limits: after.limits })) return false;
  if (left.from !== 'listed' || right.from !== 'listed') return left.from === right.from;
  return (
    left.members.length === right.members.length && left.members.every((member, at) => member === right.members[at])
  );
}
