import type { NodeId, Slot } from '../../../shared/domain/ids.ts';
import type { Instant } from '../machine/time.ts';
import type { Entry } from './messages.ts';
import { quorumOf, type VoterConfig } from './voters.ts';

/** Length of a trial: rounds in which all voters get entries at once, to see which answer first. */
const trialRoundsMin = 64;
const trialRoundsMax = 4_096;

/** The preferred voters must answer within this time. A laptop's disk on a bad day does not. */
const promptMs = 5;

/**
 * Consecutive late releases that start a new trial. After `onTimeReleasesToReset` timely ones, the next trial is short
 * again.
 */
const slowReleasesMax = 2;
const onTimeReleasesToReset = 64;

/** Entries that were proposed together. They are sent as the same array, so that they are encoded only once. */
export interface ProposedBatch<Payload> {
  readonly firstSlot: Slot;
  readonly entries: readonly Entry<Payload>[];
}

/**
 * Decides which voters a coordinator sends entries to late. A quorum is enough to choose an entry, so while one quorum
 * answers promptly, the other voters get their entries a little later, many in one message and one sync ("thrifty" in
 * Moraru, Andersen and Kaminsky, SOSP 2013): two machines of three work for every write instead of three. An entry that
 * the preferred voters do not choose in that time goes to all voters anyway, and if that happens again all get entries
 * at once for a while.
 */
export class ThriftyAccepts<Payload> {
  readonly #self: NodeId;
  readonly #config: VoterConfig;
  #skipped: ReadonlySet<NodeId> = new Set();
  #held: (ProposedBatch<Payload> & { readonly since: Instant })[] = [];
  #heldCount = 0;
  #trialRounds = trialRoundsMin;
  #rounds = 0;
  /** Consecutive releases whose entries were all chosen in time; `#slow` counts the opposite. */
  #onTime = 0;
  #slow = 0;
  /** By voter index: trial rounds in which that voter was part of the choosing quorum. */
  #quorumCounts: number[];

  constructor(self: NodeId, config: VoterConfig) {
    this.#self = self;
    this.#config = config;
    this.#quorumCounts = config.voters.map(() => 0);
  }

  /** Number of entries held back from the skipped voters. */
  get heldCount(): number {
    return this.#heldCount;
  }

  skips(node: NodeId): boolean {
    return this.#skipped.has(node);
  }

  /** Holds back entries that were sent only to the preferred voters. */
  hold(now: Instant, { firstSlot, entries }: ProposedBatch<Payload>): void {
    this.#held.push({ firstSlot, entries, since: now });
    this.#heldCount += entries.length;
  }

  /**
   * Returns and clears the held-back entries, in order, for sending now. `committed` is the commit index reached
   * without the skipped voters.
   */
  release(now: Instant, committed: Slot): readonly ProposedBatch<Payload>[] {
    const held = this.#held;
    this.#held = [];
    this.#heldCount = 0;
    const late = held.find(({ firstSlot }) => firstSlot > committed);
    if (held.length > 0) this.#recordRelease(late !== undefined && now - late.since >= promptMs);
    return held;
  }

  /** One late release may be a pause of this machine; two in a row mean that the preferred voters are slow or gone. */
  #recordRelease(tooSlow: boolean): void {
    this.#slow = tooSlow ? this.#slow + 1 : 0;
    this.#onTime = tooSlow ? 0 : this.#onTime + 1;
    if (this.#slow >= slowReleasesMax) this.#stopSkipping();
    else if (this.#onTime >= onTimeReleasesToReset) this.#trialRounds = trialRoundsMin;
  }

  /** Records a finished round. `heldBy` is the bit mask of the voters that held its entries when they were chosen. */
  recordRound(heldBy: number): void {
    if (this.#skipped.size > 0 || this.#config.voters.length < 3) return;
    this.#quorumCounts = this.#quorumCounts.map((count, seat) => count + ((heldBy >> seat) & 1));
    this.#rounds += 1;
    if (this.#rounds >= this.#trialRounds) this.#chooseSkipped();
  }

  /** Starts a trial of twice the length, so that persistently slow voters are relied on less and less often. */
  #stopSkipping(): void {
    this.#skipped = new Set();
    this.#trialRounds = Math.min(trialRoundsMax, 2 * this.#trialRounds);
    this.#restart();
  }

  #restart(): void {
    this.#rounds = 0;
    this.#onTime = 0;
    this.#slow = 0;
    this.#quorumCounts = this.#quorumCounts.map(() => 0);
  }

  /** Skips the voters that were least often in the quorum, unless this machine's own disk is the slow one. */
  #chooseSkipped(): void {
    const own = this.#config.voters.findIndex(({ node }) => node === this.#self);
    const prompt = (this.#quorumCounts[own] ?? 0) >= this.#rounds / 2;
    const others = this.#config.voters
      .map(({ node }, seat) => ({ node, seat, chose: this.#quorumCounts[seat] ?? 0 }))
      .filter(({ seat }) => seat !== own)
      .sort((left, right) => right.chose - left.chose || left.seat - right.seat);
    this.#restart();
    if (prompt) this.#skipped = new Set(others.slice(quorumOf(this.#config) - 1).map(({ node }) => node));
  }
}
