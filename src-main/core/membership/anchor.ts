import { compareText } from '../../../shared/domain/ids.ts';
import { rankPerBand, topBand } from '../ranks/rank-table.ts';
import type { VoterCandidate, VoterSelectionInput } from './voter-selection-input.ts';
import { clearLeadBands } from './voter-preference.ts';

/**
 * Returns the anchor, or null: the machine among `fit` that may be the sole voter because it is expected to stay awake.
 * Either a user pinned it (`home-base`), or days of uptime put it in the top rank band, clearly above all others. Among
 * several pinned machines a current voter is preferred, so that the vote does not move needlessly.
 */
export function findAnchor(choice: VoterSelectionInput, fit: readonly VoterCandidate[]): VoterCandidate | null {
  const { seats, timing } = choice;
  // A seat that belongs to an earlier incarnation (state directory) of the machine cannot be used.
  const eligible = fit.filter(({ node, incarnation, pin }) => {
    const seat = seats.find((each) => each.node === node);
    return pin !== 'never' && (seat === undefined || seat.incarnation === incarnation);
  });
  const votes = ({ node }: VoterCandidate): number => (seats.some((seat) => seat.node === node) ? 0 : 1);
  const [pinned] = eligible
    .filter(({ pin, steadyMs }) => pin === 'home-base' && steadyMs >= timing.voterSilentMs)
    .sort((left, right) => votes(left) - votes(right) || compareText(left.node, right.node));
  if (pinned !== undefined) return pinned;
  const proven = eligible.find(
    (candidate) => candidate.steadyMs >= timing.voterStableMs && clearlyOutranksOthers(choice, candidate),
  );
  return proven ?? null;
}

/** Silent voters are compared by their last known rank. */
function clearlyOutranksOthers({ candidates, seats }: VoterSelectionInput, { node, rank }: VoterCandidate): boolean {
  if (rank < topBand * rankPerBand) return false;
  const others = [...candidates, ...seats.filter((seat) => !candidates.some((other) => other.node === seat.node))];
  const next = Math.max(0, ...others.filter((other) => other.node !== node).map((other) => other.rank));
  return rank >= next + clearLeadBands * rankPerBand;
}
