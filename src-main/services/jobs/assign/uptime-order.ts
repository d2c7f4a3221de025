import { compareText, type NodeId } from '../../../../shared/domain/ids.ts';
import { defaultVoterRank } from '../../../core/membership/voter-selection.ts';
import type { SwarmStateView } from '../../../core/state-machine/state.ts';

/** Orders machines by how likely they are to stay on: by their rank, which follows from past uptime, then by their current uptime. */
export function byExpectedUptime({
  ranks,
  sessions,
}: Pick<SwarmStateView, 'ranks' | 'sessions'>): (left: NodeId, right: NodeId) => number {
  const rank = (node: NodeId): number => ranks.rankOf(node) ?? defaultVoterRank;
  const upSince = (node: NodeId): number => sessions.ofNode(node)?.openedAt ?? Number.MAX_SAFE_INTEGER;
  return (left, right) => rank(right) - rank(left) || upSince(left) - upSince(right) || compareText(left, right);
}
