import { slot, type NodeId, type Slot } from '../../../shared/domain/ids.ts';
import type { Instant } from '../machine/time.ts';
import { countEntries, nextEntrySlot } from './epochs.ts';
import type { EpochCut } from './voters.ts';

/** An entry waits at most this long for its second copy; then it is chosen with one copy and reported as such. */
export const copyWaitMs = 200;

/** Entries that, as far as this coordinator knows, only its own disk holds. */
export interface SingleCopyRange {
  readonly firstSlot: Slot;
  readonly count: number;
}

/**
 * The second disk of a swarm with one voter (docs/protocols/membership.md): a learner, the holder, is sent every entry
 * together with the voter, stores it before it is chosen, and acknowledges it. It provides a copy, never a vote: a
 * quorum never counts it, and no entry waits for it longer than `copyWaitMs`.
 */
export class BackupCopies {
  /** Entries up to here were chosen before this term. Whether other disks hold them is unknown until a learner answers. */
  readonly #knownFrom: Slot;
  #holder: NodeId | null = null;
  /** Whether the holder acknowledged the last entries sent, and so is worth waiting for. */
  #isResponsive = false;
  /** The longest prefix that some other disk is known to hold. */
  #copiedThrough: Slot | null = null;

  constructor(committed: Slot) {
    this.#knownFrom = committed;
  }

  get holder(): NodeId | null {
    return this.#holder;
  }

  /** Keeps the current holder while it is connected; otherwise picks the machine with the longest log. */
  chooseHolder(connected: readonly NodeId[], progressOf: (node: NodeId) => Slot | null): void {
    if (this.#holder !== null && connected.includes(this.#holder)) return;
    let best: { readonly node: NodeId; readonly committed: Slot } | null = null;
    for (const node of connected) {
      const committed = progressOf(node);
      if (committed !== null && (best === null || committed > best.committed)) best = { node, committed };
    }
    this.#holder = best?.node ?? null;
    this.#isResponsive = false;
  }

  /** Records that a learner has the log on disk up to `committed`. */
  recordProgress(committed: Slot): void {
    this.#copiedThrough = slot(Math.max(committed, this.#copiedThrough ?? 0));
  }

  /** Records that the holder stored these entries. Returns false if `from` is not the holder. */
  recordCopy(from: NodeId, firstSlot: Slot, lastSlot: Slot): boolean {
    if (from !== this.#holder) return false;
    this.#isResponsive = true;
    // Advance only contiguously: entries after a gap do not count as copied.
    if (this.#copiedThrough !== null && firstSlot <= this.#copiedThrough + 1 && lastSlot > this.#copiedThrough)
      this.#copiedThrough = lastSlot;
    return true;
  }

  /** A holder that has the whole log is waited for, so that the first write after an idle period has two copies too. */
  markCaughtUp(from: NodeId): void {
    if (from === this.#holder) this.#isResponsive = true;
  }

  /** Stops waiting for a holder that cannot keep up, until it answers again. */
  markLate(from: NodeId): void {
    if (from === this.#holder) this.#isResponsive = false;
  }

  /** Returns how many more milliseconds an entry must wait for its backup copy; 0 if it need not wait. */
  waitLeftMs(now: Instant, at: Slot, proposedAt: Instant): number {
    if (this.#holder === null || !this.#isResponsive || at <= (this.#copiedThrough ?? 0)) return 0;
    return Math.max(0, proposedAt + copyWaitMs - now);
  }

  /** Returns the entries up to `committed` that would be lost with this machine's disk; null if there are none. */
  singleCopyRange(committed: Slot, cuts: readonly EpochCut[]): SingleCopyRange | null {
    const through = this.#copiedThrough ?? this.#knownFrom;
    const count = countEntries(through, committed, cuts);
    return count > 0 ? { firstSlot: nextEntrySlot(through, cuts), count } : null;
  }
}
