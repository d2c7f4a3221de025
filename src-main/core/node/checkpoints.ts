import { slot, type NodeId, type Slot } from '../../../shared/domain/ids.ts';
import { checkpointsKept, entriesPerCheckpoint } from '../machine/limits.ts';
import type { LogChain } from '../paxos/hash-chain.ts';
import { quorumOf, type VoterConfig } from '../paxos/voters.ts';

/** Digests of one machine's log and state at a slot where machines compare them. */
export interface Checkpoint {
  /** Slot numbers are comparable only within an epoch. */
  readonly epoch: number;
  readonly slot: Slot;
  readonly chain: LogChain;
  readonly state: string;
}

/** The part in which two checkpoints differ. */
export type CheckpointDifference = 'log' | 'state';

/** A machine's checkpoint differs from that of other machines at the same slot. */
export interface Divergence {
  readonly slot: Slot;
  readonly node: NodeId;
  readonly which: CheckpointDifference;
  readonly own: Checkpoint;
  readonly theirs: Checkpoint;
  /**
   * True if a majority of the voters, and at least two machines, have `theirs`. Otherwise it is unknown which side is
   * right.
   */
  readonly settled: boolean;
}

/** Returns null if the checkpoints are equal or not comparable, for example because their digest versions differ. */
export function compareCheckpoints(one: Checkpoint, other: Checkpoint): CheckpointDifference | null {
  if (one.epoch !== other.epoch || one.slot !== other.slot) return null;
  if (one.chain.version !== other.chain.version) return null;
  if (one.chain.origin === other.chain.origin && one.chain.link !== other.chain.link) return 'log';
  return one.state === other.state ? null : 'state';
}

const isSame = (one: Checkpoint, other: Checkpoint): boolean =>
  one.epoch === other.epoch && one.chain.version === other.chain.version && compareCheckpoints(one, other) === null;

/**
 * This machine's recent checkpoints and, while it coordinates, those that others reported. Digests show that two
 * machines differ but not which one is right; that takes a third machine.
 */
export class Checkpoints {
  readonly #self: NodeId;
  readonly #own = new Map<Slot, Checkpoint>();
  readonly #reports = new Map<Slot, Map<NodeId, Checkpoint>>();
  /** Divergences already returned, so that each is reported once. */
  readonly #reported = new Set<string>();
  #latest: Checkpoint | null = null;

  constructor(self: NodeId) {
    this.#self = self;
  }

  get latest(): Checkpoint | null {
    return this.#latest;
  }

  ownAt(at: Slot): Checkpoint | undefined {
    return this.#own.get(at);
  }

  recordOwn(checkpoint: Checkpoint): void {
    const oldest = slot(checkpoint.slot - checkpointsKept * entriesPerCheckpoint);
    this.#own.set(checkpoint.slot, checkpoint);
    this.#latest = checkpoint;
    for (const at of this.#own.keys()) if (at <= oldest) this.#own.delete(at);
    for (const at of this.#reports.keys()) if (at <= oldest) this.#reports.delete(at);
  }

  /** Updates the stored checkpoints after this machine adopted a hash chain with an earlier origin. */
  relink(chainAt: (at: Slot) => LogChain | undefined): void {
    for (const [at, checkpoint] of this.#own) {
      const relinked = { ...checkpoint, chain: chainAt(at) ?? checkpoint.chain };
      this.#own.set(at, relinked);
      if (at === this.#latest?.slot) this.#latest = relinked;
    }
  }

  /** Discards all reports, because another coordinator may have compared checkpoints in the meantime. */
  beginTerm(): void {
    this.#reports.clear();
    this.#reported.clear();
  }

  /** Stores another machine's checkpoint. Bounded to the slots that this machine retains or will soon reach. */
  report(from: NodeId, checkpoint: Checkpoint): void {
    const known = this.#reports.get(checkpoint.slot);
    if (known === undefined && this.#reports.size >= 2 * checkpointsKept) return;
    const reports = known ?? new Map<NodeId, Checkpoint>();
    this.#reports.set(checkpoint.slot, reports);
    reports.set(from, checkpoint);
  }

  /**
   * Returns the known divergences at a slot that have not been reported yet. With `late`, voters that have not reported
   * are no longer waited for, because they may be offline for long.
   */
  findDivergences(at: Slot, config: VoterConfig, late = false): readonly Divergence[] {
    const own = this.#own.get(at);
    if (own === undefined) return [];
    const all = new Map(this.#reports.get(at)).set(this.#self, own);
    const ofVoters = config.voters.flatMap(({ node }) => all.get(node) ?? []);
    const best = mostCommon(own, ofVoters, [...all.values()]);
    const votes = countMatching(best, ofVoters);
    const agreed = votes >= quorumOf(config);
    // Wait: the remaining voters' reports may still produce an agreement.
    if (!agreed && !late && ofVoters.length < config.voters.length) return [];
    const settled = agreed && countMatching(best, [...all.values()]) > 1;
    return [...all].flatMap(([node, theirOwn]) => {
      const which = compareCheckpoints(theirOwn, best);
      if (which === null || !this.#markReported(at, node, settled)) return [];
      return [{ slot: at, node, which, own: theirOwn, theirs: best, settled }];
    });
  }

  #markReported(at: Slot, node: NodeId, settled: boolean): boolean {
    const key = `${at}/${node}/${settled}`;
    if (this.#reported.has(key)) return false;
    // Bound the set: reporting an old divergence twice is better than growing forever.
    if (this.#reported.size > 1_000) this.#reported.clear();
    this.#reported.add(key);
    return true;
  }
}

const countMatching = (candidate: Checkpoint, among: readonly Checkpoint[]): number =>
  among.filter((one) => isSame(one, candidate)).length;

/** Returns the checkpoint that most voters have. Ties go to the one that most machines have, then to this machine's. */
function mostCommon(own: Checkpoint, ofVoters: readonly Checkpoint[], all: readonly Checkpoint[]): Checkpoint {
  let best = own;
  for (const candidate of ofVoters) {
    const more = countMatching(candidate, ofVoters) - countMatching(best, ofVoters);
    if (more > 0 || (more === 0 && countMatching(candidate, all) > countMatching(best, all))) best = candidate;
  }
  return best;
}
