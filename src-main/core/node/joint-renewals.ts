import type { SessionId } from '../../../shared/domain/ids.ts';
import type { CommandOf, Request } from '../state-machine/command.ts';
import type { SwarmState } from '../state-machine/state.ts';

/** One renewal in so many keeps an entry of its own: the table of clients forgets those first of whom it has had none for long. */
export const ownEntryEvery = 128;

export interface JointRenewals {
  readonly command: CommandOf<'sessions-renewed'>;
  /** What it stands for. */
  readonly requests: ReadonlySet<Request>;
}

/**
 * The renewals among these requests as one entry of a few bytes for each; null where there are fewer than two. With an entry
 * for each, every machine would receive, write, apply and keep one for every other machine every few seconds. Sessions are
 * named by their place, so `sessions` must be those of the chosen slot just before the entry's own.
 */
export function joinRenewals(waiting: readonly Request[], sessions: SwarmState['sessions']): JointRenewals | null {
  const asked = new Map<SessionId, number>();
  const requests = new Set<Request>();
  for (const request of waiting) {
    const { command } = request;
    if (command.type !== 'session-renewed' || command.renewal % ownEntryEvery === 0) continue;
    // A repetition, or one of a session that is over, gets its answer from an entry of its own.
    if (sessions.get(command.session)?.renewal !== command.renewal - 1) continue;
    asked.set(command.session, command.renewal);
    requests.add(request);
  }
  if (requests.size < 2) return null;
  const renewals = sessions.list().map(({ id }) => asked.get(id) ?? 0);
  return { command: { type: 'sessions-renewed', renewals }, requests };
}

/** Whether this asks for a renewal that its session has had. */
export const isRenewed = ({ command }: Request, sessions: SwarmState['sessions']): boolean =>
  command.type === 'session-renewed' && command.renewal <= (sessions.get(command.session)?.renewal ?? -1);
