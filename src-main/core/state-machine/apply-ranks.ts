import { doneWith, refused, type ApplyResult, type ApplyContext } from './apply-result.ts';
import type { CommandOf } from './command.ts';
import { msgToStore } from '../../../shared/language/msg.ts';

export function pinRank({ state }: ApplyContext, { node, pin, by }: CommandOf<'rank-pinned'>): ApplyResult {
  if (state.ranks.pin(node, pin)) return doneWith([{ type: 'rank-pinned', node, pin, by }]);
  return refused({ code: 'limit-reached', message: msgToStore('stored.rankTableFull', { node }) });
}

export function changeRanks({ state, at }: ApplyContext, { moves }: CommandOf<'ranks-changed'>): ApplyResult {
  const moved = state.ranks.move(moves, at);
  return doneWith(moved.length === 0 ? [] : [{ type: 'ranks-changed', moves: moved }]);
}
