import type { LevelCommand } from '../levels/commands.ts';
import { doneWith, refused, type ApplyResult, type ApplyContext } from './apply-result.ts';

/** Checks the sessions again, because a machine with an older version may have opened one since the raise was proposed. */
export function raiseLevel({ state }: ApplyContext, { level }: LevelCommand): ApplyResult {
  const raised = state.levels.raise(
    level,
    state.sessions.list().map(({ node }) => node),
  );
  if (!raised.ok) return refused(raised.failure);
  return doneWith(raised.value ? [{ type: 'level-raised', level }] : []);
}
