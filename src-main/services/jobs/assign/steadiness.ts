import { compareText, type NodeId } from '../../../../shared/domain/ids.ts';
import { newSeatRank } from '../../../core/membership/voter-choice.ts';
import type { KnownState } from '../../../core/state-machine/state.ts';

/** Orders machines by how likely they are to stay on: by their rank, which follows from past uptime, then by their current uptime. */
export function bySteadiness({
  ranks,
  sessions,
}: Pick<KnownState, 'ranks' | 'sessions'>): (left: NodeId, right: NodeId) => number {
  const rank = (node: NodeId): number => ranks.rankOf(node) ?? newSeatRank;
  const upSince = (node: NodeId): number => sessions.ofNode(node)?.openedAt ?? Number.MAX_SAFE_INTEGER;
  return (left, right) => rank(right) - rank(left) || upSince(left) - upSince(right) || compareText(left, right);
}
