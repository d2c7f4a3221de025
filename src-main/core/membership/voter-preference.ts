import { compareText, type NodeId } from '../../../shared/domain/ids.ts';
import { rankPerBand } from '../ranks/rank-table.ts';
import type { VoterCandidate, VoterSeat, VoterSelectionInput } from './voter-selection-input.ts';

/** Rank bands by which a machine must lead another to be clearly better. */
export const clearLeadBands = 2;

/** Fraction of the sole voter's hours in which another machine must also have been awake to be an equally good voter. */
const uptimeOverlapMin = 0.75;

/** Discount on a machine's own hours in comparisons, because it alone observes itself in every hour that it is awake. */
const ownHoursWeight = 0.9;

type Ranked = Pick<VoterSeat, 'node' | 'rank'>;

/**
 * Whether `heir` may take over from a sole voter that is going to sleep. Owners' pins decide first, then a clear
 * difference in rank. Between similar machines, `heir` must have been awake in three quarters of the departing voter's
 * hours: if two machines are mostly awake together, the vote follows the one that stays; if they rarely overlap, it
 * would end up on a sleeping machine.
 */
export function mayInheritSoleVote(input: VoterSelectionInput, heir: VoterCandidate, owner: Ranked): boolean {
  if (heir.node === owner.node || heir.pin === 'never') return false;
  const ownerPin = input.candidates.find(({ node }) => node === owner.node)?.pin ?? 'none';
  if (ownerPin !== heir.pin) return ownerPin === 'never' || heir.pin === 'home-base';
  if (ownerPin === 'home-base') return false;
  const above = heir.rank - owner.rank;
  if (Math.abs(above) >= clearLeadBands * rankPerBand) return above > 0;
  const hours = input.hoursOf(owner.node);
  return hours > 0 && input.hoursOf(heir.node) >= uptimeOverlapMin * hours;
}

/**
 * Orders machines by their suitability as voters: by rank, then by observed hours online. A machine that this one
 * almost always sees is preferred to this one, because it is probably online in other hours too.
 */
export function byVoterPreference(input: VoterSelectionInput): (left: Ranked, right: Ranked) => number {
  const hours = (node: NodeId): number => (node === input.self ? ownHoursWeight : 1) * input.hoursOf(node);
  const own = ({ node }: Ranked): number => (node === input.self ? 0 : 1);
  return (left, right) =>
    right.rank - left.rank ||
    hours(right.node) - hours(left.node) ||
    own(left) - own(right) ||
    compareText(left.node, right.node);
}
