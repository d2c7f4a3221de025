import type { SessionId } from '../../../shared/domain/ids.ts';
import type { LockTable } from '../locks/lock-table.ts';
import type { Command } from '../state-machine/command.ts';
import type { SwarmState } from '../state-machine/state.ts';

/** How long a request with the allowed delay `moment` waits for others to share a round of the log. */
export const groupCommitMs = 2;

/**
 * The renewal of a lease at least this long can wait for a heartbeat. Batched learners get heartbeats so rarely that
 * their leases are more than eight seconds old when the next renewal is answered, and a change of coordinator must
 * still fit in.
 */
export const deferrableLeaseMinMs = 20_000;

/**
 * How long a request may be deferred. `moment`: for `groupCommitMs`. `beat`: until the next heartbeat, which wakes all
 * machines anyway.
 */
export type AllowedDelay = 'none' | 'moment' | 'beat';

/**
 * Returns how long a command can be deferred without anyone noticing. Nobody waits for a session renewal. Queueing for
 * a held lock has no immediate effect either; typically a client re-requests a lock just before the next holder
 * releases it.
 */
export function allowedDelayOf(
  command: Command,
  { locks, sessions }: Pick<SwarmState, 'locks' | 'sessions'>,
): AllowedDelay {
  switch (command.type) {
    case 'session-renewed':
      return (sessions.get(command.session)?.ttlMs ?? 0) >= deferrableLeaseMinMs ? 'beat' : 'moment';
    case 'lock-requested':
      return command.wait && isHeld(locks, command.name) ? 'moment' : 'none';
    case 'locks-requested':
      return command.wait && command.wishes.some(({ name, mode }) => mode.type === 'exclusive' && isHeld(locks, name))
        ? 'moment'
        : 'none';
    case 'lock-abandoned':
      return isHandedOffLocally(locks, command.name, command.session) ? 'moment' : 'none';
    default:
      return 'none';
  }
}

/** Whether the holder and the next waiter are on one machine, which hands the lock over locally. */
function isHandedOffLocally(locks: LockTable, name: Parameters<LockTable['get']>[0], session: SessionId): boolean {
  const lock = locks.get(name);
  const [next] = lock?.waiters ?? [];
  return next?.session === session && next.ticket !== undefined && lock?.holders[0]?.session === session;
}

const isHeld = (locks: LockTable, name: Parameters<LockTable['get']>[0]): boolean =>
  (locks.get(name)?.holders.length ?? 0) > 0;
