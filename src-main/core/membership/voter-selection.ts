import type { NodeId } from '../../../shared/domain/ids.ts';
import { majority, voterCounts } from '../machine/quorum.ts';
import { findAnchor } from './anchor.ts';
import type { VoterCandidate, VoterSeat, VoterSelectionInput } from './voter-selection-input.ts';
import { byVoterPreference, mayInheritSoleVote } from './voter-preference.ts';

/** A learner must be within this many entries of the coordinator to become a voter (Autopilot's number). */
export const voterLagMax = 250;

/** Steady machines required for five voters. With fewer, two more disks in the quorum cost more than they gain. */
const machinesForFiveVoters = 7;

/** Hours for which a departing voter must have been seen, before its uptime counts against a machine that stays on. */
const knownHoursMin = 12;

/** The rank of a new voter about which nothing else is known. */
export const defaultVoterRank = 100;

/**
 * Returns the voters that the swarm should have, or null if the current ones are right or cannot be improved yet
 * (docs/protocols/membership.md). One voter below three machines, three from three on, five with seven steady ones;
 * never an even number, which would need one more machine online for no gain.
 *
 * A voter that left the swarm, lost its state directory or announced its departure is replaced at once by a settled
 * machine. If there is neither such a machine nor an anchor, one that only stops or sleeps keeps its seat while a
 * majority stays, so that any majority of the machines can go on later. The last one to stay votes alone, unless a
 * departing one is known to be on much more.
 *
 * A voter that is merely silent is replaced only by a machine that has been steady for `voterStableMs`: after an equally
 * long silence, or after `voterSilentMs` if one more silent voter would lose the quorum. Without a replacement, the
 * voters shrink to the anchor, if there is one.
 */
export function chooseVoters(input: VoterSelectionInput): readonly VoterSeat[] | null {
  const { seats, timing } = input;
  const staying = seats.filter((seat) => keepsSeat(input, seat));
  const pool = eligibleLearners(input, staying);
  const anchor = findAnchor(
    input,
    input.candidates.filter((candidate) => isFit(input, candidate)),
  );
  // While the anchor is the sole voter the quorum is safe, so machines that come and go need not become voters.
  const settleMs = isSoleVoter(anchor, seats) ? timing.voterStableMs : timing.voterSettleMs;
  const settled = pool.filter(({ steadyMs }) => steadyMs >= settleMs);
  const steady = settled.filter(({ steadyMs }) => steadyMs >= timing.voterStableMs);
  const returning = anchor === null ? seats.filter((seat) => willReturn(input, seat) && !staying.includes(seat)) : [];
  const sizeMax = wantedSize(input, [...staying, ...returning], settled, steady);
  const fill = (size: number): readonly VoterSeat[] =>
    fillSeats(input, { size, anchor, staying, joining: (size > 3 ? steady : settled).map(seatOf), returning });
  const chosen =
    seats.length === 1 && staying.length === 0
      ? replaceSoleVoter(input, pool)
      : returning.length === 0
        ? fill(sizeMax)
        : largestWithMajority(input, voterCounts.filter((size) => size <= sizeMax).map(fill));
  // A live machine that has not settled yet may soon fill the seat; waiting makes it one change instead of two.
  const worthWaiting =
    chosen.length < seats.length && staying.length + pool.length >= seats.length && hasStayingMajority(input, seats);
  if (chosen.length === 0 || worthWaiting) return null;
  const better = sameSeats(chosen, seats) ? improveVoters(input, steady, anchor) : chosen;
  return better !== null && hasCaughtUpMajority(input, better) ? better : null;
}

/**
 * Whether a voter that only stops or sleeps need not wait, given that `chooseVoters` has no change: a majority stays
 * without it, or no voter stays that could or should take over.
 */
export const mayDepartWithSeat = (input: VoterSelectionInput): boolean =>
  hasStayingMajority(input, input.seats) ||
  (isTrio(input) && findMoreAvailableVoter(input) !== undefined) ||
  !input.seats.some((seat) => stays(input, seat) || isUnheard(input, seat));

/** Returns the largest of these voter sets, given in ascending size, that works after all announced departures. */
function largestWithMajority(
  input: VoterSelectionInput,
  sets: readonly (readonly VoterSeat[])[],
): readonly VoterSeat[] {
  const { seats } = input;
  const largest = sets.findLast((voters) => hasStayingMajority(input, voters)) ?? seats;
  if (largest === sets.at(-1)) return largest;
  const moreAvailable = findMoreAvailableVoter(input);
  // Three seats serve any two of three machines, which no sole voter does.
  if (moreAvailable !== undefined && isTrio(input)) return [];
  const shrunk = moreAvailable === undefined ? largest : [moreAvailable];
  // Without a quorum the change would be chosen only once a voter is back, when it would do nothing but harm.
  const hasQuorum = seats.filter((seat) => isLive(input, seat)).length >= majority(seats.length);
  return hasQuorum && !seats.some((seat) => isUnheard(input, seat)) ? shrunk : [];
}

/**
 * When only one voter stays: returns a departing voter that is known to be on much more than every machine that stays,
 * or undefined. Otherwise the vote would end the evening on the last laptop, and be missing all the next day.
 */
function findMoreAvailableVoter(input: VoterSelectionInput): VoterSeat | undefined {
  const { seats, candidates, departing, hoursOf } = input;
  const heirs = candidates.filter((candidate) => isFit(input, candidate));
  if (heirs.length !== 1) return undefined;
  return seats
    .filter((seat) => departing.has(seat.node) && willReturn(input, seat) && isCaughtUp(input, seat))
    .filter(
      (seat) => hoursOf(seat.node) >= knownHoursMin && !heirs.some((heir) => mayInheritSoleVote(input, heir, seat)),
    )
    .sort(byVoterPreference(input))[0];
}

/** Whether the swarm has three machines, which all vote. */
const isTrio = (input: VoterSelectionInput): boolean =>
  input.memberCount === 3 && input.seats.filter((seat) => willReturn(input, seat)).length === 3;

const isLive = ({ candidates, isMember }: VoterSelectionInput, { node, incarnation }: VoterSeat): boolean =>
  isMember(node) && candidates.some((candidate) => candidate.node === node && candidate.incarnation === incarnation);

const stays = (input: VoterSelectionInput, seat: VoterSeat): boolean =>
  isLive(input, seat) && !input.departing.has(seat.node);

/** Whether it is too early to tell that the voter is off: a new coordinator has yet to hear from everyone. */
const isUnheard = ({ candidates, departing, absentMs, timing }: VoterSelectionInput, { node }: VoterSeat): boolean =>
  !departing.has(node) && !candidates.some((other) => other.node === node) && absentMs(node) < timing.voterSettleMs;

const hasStayingMajority = (input: VoterSelectionInput, voters: readonly VoterSeat[]): boolean =>
  voters.filter((seat) => stays(input, seat)).length >= majority(voters.length);

/**
 * For when the number of voters is right and none has to be replaced: replaces silent voters, shrinks an endangered
 * quorum, or promotes the anchor.
 */
function improveVoters(
  input: VoterSelectionInput,
  steady: readonly VoterCandidate[],
  anchor: VoterCandidate | null,
): readonly VoterSeat[] | null {
  return replaceSilentVoters(input, steady) ?? shrinkVoters(input, anchor) ?? promoteAnchor(input, steady, anchor);
}

/** Whether the machine is a member, nearly caught up with the log, and not departing. */
const isFit = ({ isMember, departing }: VoterSelectionInput, { node, lag }: VoterCandidate): boolean =>
  lag <= voterLagMax && isMember(node) && !departing.has(node);

/** The fit machines that do not already keep a seat, best first. */
function eligibleLearners(input: VoterSelectionInput, staying: readonly VoterSeat[]): VoterCandidate[] {
  return input.candidates
    .filter((candidate) => isFit(input, candidate) && !staying.some((seat) => seat.node === candidate.node))
    .sort(byVoterPreference(input));
}

/** Whether the voter is here or can come back: it has not left, been removed or lost its state directory. */
function willReturn({ candidates, isMember, departing }: VoterSelectionInput, seat: VoterSeat): boolean {
  const { incarnation } = candidates.find(({ node }) => node === seat.node) ?? seat;
  return isMember(seat.node) && incarnation === seat.incarnation && departing.get(seat.node) !== 'leave';
}

function keepsSeat(input: VoterSelectionInput, seat: VoterSeat): boolean {
  const { candidates, departing, seats } = input;
  if (!willReturn(input, seat)) return false;
  if (!departing.has(seat.node)) return true;
  return (
    seats.length === 1 && !candidates.some((other) => isFit(input, other) && mayInheritSoleVote(input, other, seat))
  );
}

function wantedSize(
  { seats, candidates, timing }: VoterSelectionInput,
  staying: readonly VoterSeat[],
  settled: readonly VoterCandidate[],
  steady: readonly VoterCandidate[],
): number {
  const steadyMachines = candidates.filter(({ steadyMs }) => steadyMs >= timing.voterStableMs).length;
  const five = seats.length === 5 || steadyMachines >= machinesForFiveVoters;
  if (five && staying.length + steady.length >= 5) return 5;
  return staying.length + settled.length >= 3 ? 3 : 1;
}

interface Sizing {
  readonly size: number;
  readonly anchor: VoterCandidate | null;
  readonly staying: readonly VoterSeat[];
  readonly joining: readonly VoterSeat[];
  /** Voters that stop or sleep. They keep the seats that nobody else fills. */
  readonly returning: readonly VoterSeat[];
}

/**
 * Picks `size` voters, staying ones before new ones. Among staying voters the anchor comes first, then live machines,
 * because a sole remaining voter must have the log.
 */
function fillSeats(input: VoterSelectionInput, sizing: Sizing): readonly VoterSeat[] {
  const { size, anchor, staying, joining, returning } = sizing;
  if (size === 1 && input.seats.length > 1 && anchor !== null) return [seatOf(anchor)];
  const order = ({ node }: VoterSeat): number => {
    const heard = findCaughtUp(input, node);
    if (heard === undefined) return 4;
    if (node === anchor?.node) return 0;
    // With several voters, prefer the current coordinator to avoid a change. A sole voter should be the best-suited
    // machine.
    return heard.pin === 'never' ? 3 : node === input.self && size > 1 ? 1 : 2;
  };
  const sorted = [...staying].sort(
    (left, right) => order(left) - order(right) || byVoterPreference(input)(left, right),
  );
  return [...sorted, ...joining, ...returning].slice(0, size);
}

/** Returns the node's candidate record; undefined if the machine is silent or lags. */
const findCaughtUp = ({ candidates }: VoterSelectionInput, node: NodeId): VoterCandidate | undefined =>
  candidates.find((candidate) => candidate.node === node && candidate.lag <= voterLagMax);

const isCaughtUp = (input: VoterSelectionInput, { node }: VoterSeat): boolean =>
  findCaughtUp(input, node) !== undefined;

/** A new configuration may start only if a majority of its voters already has the log. */
const hasCaughtUpMajority = (input: VoterSelectionInput, chosen: readonly VoterSeat[]): boolean =>
  chosen.filter((seat) => isCaughtUp(input, seat)).length >= majority(chosen.length);

/** The sole voter is departing: moves the vote to another machine, or to three if three are ready. */
function replaceSoleVoter(input: VoterSelectionInput, pool: readonly VoterCandidate[]): readonly VoterSeat[] {
  if (pool.length >= 3) return pool.slice(0, 3).map(seatOf);
  const heir = pool.find((candidate) => input.seats.some((owner) => mayInheritSoleVote(input, candidate, owner)));
  return [heir ?? pool[0]].flatMap((one) => (one === undefined ? [] : [seatOf(one)]));
}

const silentFor = ({ self, seats, absentMs }: VoterSelectionInput, forMs: number): readonly VoterSeat[] =>
  seats.filter(({ node }) => node !== self && absentMs(node) >= forMs);

/** Whether one more silent voter would lose the quorum. */
const isQuorumAtRisk = (input: VoterSelectionInput): boolean =>
  input.seats.length - silentFor(input, input.timing.voterSilentMs).length <= majority(input.seats.length);

/** Replaces voters that have been silent for too long with machines that have long been steady. */
function replaceSilentVoters(
  input: VoterSelectionInput,
  steady: readonly VoterCandidate[],
): readonly VoterSeat[] | null {
  const { seats, timing } = input;
  const silent = silentFor(input, isQuorumAtRisk(input) ? timing.voterSilentMs : timing.voterStableMs);
  const spare = steady.map(seatOf);
  const chosen = seats.map((seat) => (silent.includes(seat) ? (spare.shift() ?? seat) : seat));
  return sameSeats(chosen, seats) ? null : chosen;
}

/**
 * Reduces the voters while a quorum still exists and no machine can replace the silent ones. Five become the three that
 * are live. Three become one only if that one is the anchor: two voters that must both stay awake are worse than the
 * anchor alone, but a sole voter that is about to sleep would be worse still.
 */
function shrinkVoters(input: VoterSelectionInput, anchor: VoterCandidate | null): readonly VoterSeat[] | null {
  const { seats } = input;
  if (seats.length < 3 || !isQuorumAtRisk(input)) return null;
  const heard = seats.filter((seat) => isCaughtUp(input, seat));
  if (seats.length === 5) return heard.length === 3 ? heard : null;
  const alone = heard.find(({ node }) => node === anchor?.node);
  return alone === undefined ? null : [alone];
}

/** Makes the anchor a voter once it has long been steady, replacing the sole voter or the least preferred one. */
function promoteAnchor(
  input: VoterSelectionInput,
  steady: readonly VoterCandidate[],
  anchor: VoterCandidate | null,
): readonly VoterSeat[] | null {
  const { self, seats } = input;
  const [only] = seats;
  const unwanted = only !== undefined && seats.length === 1 && findCaughtUp(input, only.node)?.pin === 'never';
  const better = steady.find(({ node, pin }) => (anchor === null ? unwanted && pin !== 'never' : node === anchor.node));
  if (better === undefined) return null;
  if (seats.length === 1) return [seatOf(better)];
  const order = (seat: VoterSeat): number =>
    isCaughtUp(input, seat) ? (findCaughtUp(input, seat.node)?.rank ?? 0) + 1 : 0;
  const [least] = seats.filter(({ node }) => node !== self).sort((left, right) => order(left) - order(right));
  return seats.map((seat) => (seat === least ? seatOf(better) : seat));
}

const isSoleVoter = (anchor: VoterCandidate | null, seats: readonly VoterSeat[]): boolean =>
  seats.length === 1 && anchor !== null && seats[0]?.node === anchor.node;

const seatOf = ({ node, incarnation, rank }: VoterCandidate): VoterSeat => ({ node, incarnation, rank });

function sameSeats(left: readonly VoterSeat[], right: readonly VoterSeat[]): boolean {
  return (
    left.length === right.length &&
    left.every((seat) => right.some((other) => other.node === seat.node && other.incarnation === seat.incarnation))
  );
}
