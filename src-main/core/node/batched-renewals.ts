import type { SessionId } from '../../../shared/domain/ids.ts';
import type { CommandOf, Request } from '../state-machine/command.ts';
import type { SwarmState } from '../state-machine/state.ts';

/**
 * One renewal in this many gets its own log entry, because the client table evicts the clients that have had no entry
 * for longest.
 */
export const unbatchedRenewalInterval = 128;

export interface BatchedRenewals {
  readonly command: CommandOf<'sessions-renewed'>;
  /** The requests that `command` replaces. */
  readonly requests: ReadonlySet<Request>;
}

/**
 * Combines the renewals among these requests into one entry of a few bytes per session; returns null if there are fewer
 * than two. With one entry each, every machine would receive, write, apply and retain an entry for every other machine
 * every few seconds. Sessions are identified by position, so `sessions` must be those of the chosen slot just before
 * the entry's own.
 */
export function batchRenewals(waiting: readonly Request[], sessions: SwarmState['sessions']): BatchedRenewals | null {
  const renewalBySession = new Map<SessionId, number>();
  const requests = new Set<Request>();
  for (const request of waiting) {
    const { command } = request;
    if (command.type !== 'session-renewed' || command.renewal % unbatchedRenewalInterval === 0) continue;
    // A repeated renewal, or one for an ended session, gets its result from a separate entry.
    if (sessions.get(command.session)?.renewal !== command.renewal - 1) continue;
    renewalBySession.set(command.session, command.renewal);
    requests.add(request);
  }
  if (requests.size < 2) return null;
  const renewals = sessions.list().map(({ id }) => renewalBySession.get(id) ?? 0);
  return { command: { type: 'sessions-renewed', renewals }, requests };
}

/** Whether the request is a renewal that has already been applied to its session. */
export const isRenewed = ({ command }: Request, sessions: SwarmState['sessions']): boolean =>
  command.type === 'session-renewed' && command.renewal <= (sessions.get(command.session)?.renewal ?? -1);
