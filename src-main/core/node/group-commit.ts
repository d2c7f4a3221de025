import type { SessionId } from '../../../shared/domain/ids.ts';
import type { LockTable } from '../locks/lock-table.ts';
import type { Command } from '../state-machine/command.ts';
import type { SwarmState } from '../state-machine/state.ts';

/** How long a request that can wait for a `moment` waits for others to share a round of the log. */
export const groupCommitMs = 2;

/**
 * The renewal of a lease at least this long can wait for a heartbeat. Those of a crowd come so seldom that its leases are more
 * than eight seconds old when the next renewal is answered, and a change of coordinator must still fit in.
 */
export const calmLeaseMs = 20_000;

/** `beat`: until the next heartbeat, which all machines are woken by anyway. */
export type Patience = 'none' | 'moment' | 'beat';

/**
 * Whether somebody would notice if this took effect later. Nobody waits for the renewal of a session; and getting in line
 * for a lock that is held, as whoever gave it back and wants it again does while the next holder is about to give it back,
 * too, changes nothing at once.
 */
export function patienceOf(command: Command, { locks, sessions }: Pick<SwarmState, 'locks' | 'sessions'>): Patience {
  switch (command.type) {
    case 'session-renewed':
      return (sessions.get(command.session)?.ttlMs ?? 0) >= calmLeaseMs ? 'beat' : 'moment';
    case 'lock-requested':
      return command.wait && isHeld(locks, command.name) ? 'moment' : 'none';
    case 'locks-requested':
      return command.wait && command.wishes.some(({ name, mode }) => mode.type === 'exclusive' && isHeld(locks, name))
        ? 'moment'
        : 'none';
    case 'lock-abandoned':
      return staysWith(locks, command.name, command.session) ? 'moment' : 'none';
    default:
      return 'none';
  }
}

/** Whoever holds the lock and whoever is next belong to one machine, which passes it on by itself. */
function staysWith(locks: LockTable, name: Parameters<LockTable['get']>[0], session: SessionId): boolean {
  const lock = locks.get(name);
  const [next] = lock?.waiters ?? [];
  return next?.session === session && next.ticket !== undefined && lock?.holders[0]?.session === session;
}

const isHeld = (locks: LockTable, name: Parameters<LockTable['get']>[0]): boolean =>
  (locks.get(name)?.holders.length ?? 0) > 0;
