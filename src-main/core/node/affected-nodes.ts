import type { NodeId } from '../../../shared/domain/ids.ts';
import type { StateEvent } from '../state-machine/events.ts';
import type { SwarmState } from '../state-machine/state.ts';

/** Returns the machines that are waiting for these events: a task assignment, a lock grant, or the end of a task. */
export function nodesAffectedBy(
  events: readonly StateEvent[],
  { sessions }: Pick<SwarmState, 'sessions'>,
): Set<NodeId> {
  const affected = new Set<NodeId>();
  for (const event of events) {
    if (event.type === 'attempt-assigned') affected.add(event.node);
    if (event.type === 'attempt-ended') affected.add(event.submitter);
    const holder = event.type === 'lock-granted' ? sessions.get(event.session) : null;
    if (holder !== null) affected.add(holder.node);
  }
  return affected;
}
