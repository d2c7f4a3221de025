import { slot, type NodeId, type Slot } from '../../../shared/domain/ids.ts';
import type { EpochCut, Voter, VoterConfig } from './voters.ts';
import type { Entry, Vote } from './messages.ts';

/**
 * A new epoch starts this many slots after the end of the old one, so that the two share no slot and therefore no
 * fencing token.
 */
export const epochJumpSlots = 2 ** 20;

/** Entries of an ended epoch that this machine had and the new epoch lacks, kept for users to review. */
export interface SetAsideEntries<Payload> {
  /** The epoch that has ended. */
  readonly epoch: number;
  readonly entries: readonly Entry<Payload>[];
}

/** A machine's commit index and votes when it promised the epoch. */
interface EpochPromise<Payload> {
  readonly committed: Slot;
  readonly votes: readonly Vote<Payload>[];
}

interface Opening {
  readonly epoch: number;
  readonly voters: readonly Voter[];
  readonly from: ReadonlySet<NodeId>;
}

/**
 * A forced new quorum (docs/protocols/recovery.md). Machines durably promise to refuse lower epochs and report their
 * logs, as in phase 1 of Paxos but over epochs. Once all that were asked have promised, one of them opens the new epoch
 * with the most advanced log among them. Only a user decides this, never a machine.
 */
export class Epochs<Payload> {
  /** The most recently promised epoch, and the node that it was promised to. */
  #promised: { readonly epoch: number; readonly to: NodeId } | null = null;
  #opening: Opening | null = null;
  readonly #promises = new Map<NodeId, EpochPromise<Payload>>();
  #setAside: SetAsideEntries<Payload>[] = [];

  get promised(): { readonly epoch: number; readonly to: NodeId } | null {
    return this.#promised;
  }

  /** Messages of lower epochs are refused. */
  get floor(): number {
    return this.#promised?.epoch ?? 0;
  }

  /**
   * Whether a snapshot of this epoch may replace the log. One from an epoch that is being ended may not, because its
   * entries could not be set aside individually. The exception is the machine that opens the next epoch, which must
   * catch up first.
   */
  mayInstallSnapshot(epoch: number): boolean {
    return epoch >= this.floor || this.#opening?.epoch === this.floor;
  }

  /** Set-aside entries that no user has reviewed yet. */
  get setAside(): readonly SetAsideEntries<Payload>[] {
    return this.#setAside;
  }

  /** Returns false for an epoch that is not above all earlier ones, or that was promised to another machine. */
  mayPromise(epoch: number, to: NodeId, config: VoterConfig | null): boolean {
    if (epoch <= (config?.epoch ?? 0) || epoch < this.floor) return false;
    return this.#promised?.epoch !== epoch || this.#promised.to === to;
  }

  promise(epoch: number, to: NodeId): void {
    if (this.#promised?.epoch !== epoch) this.#promises.clear();
    this.#promised = { epoch, to };
  }

  keepAside(aside: SetAsideEntries<Payload>): void {
    this.#setAside.push(aside);
  }

  forgetAside(): void {
    this.#setAside = [];
  }

  /** Requests opening the epoch with these voters once every machine in `from` has promised it. */
  open(opening: Opening): void {
    this.#opening = opening;
  }

  recordPromise(from: NodeId, epoch: number, promise: EpochPromise<Payload>): void {
    if (epoch === this.#promised?.epoch) this.#promises.set(from, promise);
  }

  /** The combined promises, once every machine that was asked has promised; null before. */
  get report(): {
    readonly opening: Opening;
    readonly committed: Slot;
    readonly at: NodeId;
    readonly votes: Vote<Payload>[];
  } | null {
    const opening = this.#opening;
    if (opening === null || opening.epoch !== this.#promised?.epoch) return null;
    let best: { readonly committed: Slot; readonly at: NodeId } | null = null;
    const votes: Vote<Payload>[] = [];
    for (const node of opening.from) {
      const promise = this.#promises.get(node);
      if (promise === undefined) return null;
      votes.push(...promise.votes);
      if (best === null || promise.committed > best.committed) best = { committed: promise.committed, at: node };
    }
    return best === null ? null : { opening, ...best, votes };
  }

  opened(): void {
    this.#opening = null;
    this.#promises.clear();
  }
}

/** The first configuration of a new epoch. Ends the epoch of `last` at `committed`. */
export function firstConfigOf(
  epoch: number,
  last: VoterConfig,
  committed: Slot,
  voters: readonly Voter[],
): VoterConfig {
  const cuts = [...last.cuts, { epoch: last.epoch, lastSlot: committed }];
  return { epoch, id: last.id + 1, firstSlot: slot(committed + epochJumpSlots + 1), voters, cuts };
}

/** Counts the entries after slot `after` up to `through`. The slots that a new epoch has skipped hold none. */
export function countEntries(after: number, through: number, cuts: readonly EpochCut[]): number {
  const skipped = cuts.map(({ lastSlot }) => Math.min(through, lastSlot + epochJumpSlots) - Math.max(after, lastSlot));
  return skipped.reduce((count, slots) => count - Math.max(0, slots), Math.max(0, through - after));
}

/** The slot of the first entry after `after`. */
export const nextEntrySlot = (after: number, cuts: readonly EpochCut[]): Slot =>
  slot(
    cuts.reduce((last, { lastSlot }) => (last >= lastSlot ? Math.max(last, lastSlot + epochJumpSlots) : last), after) +
      1,
  );

/** Returns the last slot of an ended epoch that was carried over into a later one; null if the epoch has not ended. */
export function lastSlotOfEpoch(epoch: number, cuts: readonly EpochCut[]): Slot | null {
  return cuts.find((cut) => cut.epoch >= epoch)?.lastSlot ?? null;
}
