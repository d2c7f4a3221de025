import { sessionNotAlive } from '../locks/sessions.ts';
import { doneWith, refused, type ApplyResult, type ApplyContext } from './apply-result.ts';
import type { CommandOf } from './command.ts';

export function describeMachine({ state }: ApplyContext, command: CommandOf<'machine-described'>): ApplyResult {
  const session = state.sessions.get(command.session);
  if (session === null) return refused(sessionNotAlive(command.session).failure);
  state.inventory.record(session.node, command.facts, (node) => state.sessions.ofNode(node) !== null);
  return doneWith();
}
