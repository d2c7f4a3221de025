import { doneWith, refused } from './apply-result.ts';
import type { ApplyResult, ApplyContext } from './apply-result.ts';
import type { CommandOf } from './command.ts';

export function pinRank({ state }: ApplyContext, { node, pin, by }: CommandOf<'rank-pinned'>): ApplyResult {
  if (state.ranks.pin(node, pin)) return doneWith([{ type: 'rank-pinned', node, pin, by }]);
  return refused({ code: 'limit-reached', message: `no more machines can be given a rank, ${node} among them` });
}

export function changeRanks({ state, at }: ApplyContext, { moves }: CommandOf<'ranks-changed'>): ApplyResult {
  const moved = state.ranks.move(moves, at);
  return doneWith(moved.length === 0 ? [] : [{ type: 'ranks-changed', moves: moved }]);
}
