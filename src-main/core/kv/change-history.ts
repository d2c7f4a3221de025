import { firstIndex } from '../../../shared/domain/collections.ts';
import { slot, type Slot } from '../../../shared/domain/ids.ts';
import { kvChangesBytesMax, kvChangesKeptMax } from '../machine/limits.ts';
import { utf8Bytes } from '../machine/utf8-bytes.ts';
import { keyOf, revisionOf, type KvChange } from './records.ts';

/** Dropped entries are removed from the front of the array in batches of this size, to amortise the cost. */
const droppedEntriesMax = 1_000;

const bytesOf = (change: KvChange): number =>
  utf8Bytes(keyOf(change)) + (change.type === 'put' ? utf8Bytes(change.entry.value) : 0);

/**
 * The most recent key-value changes in log order. They are replicated so that a watcher can resume on any machine. A
 * revision is retained completely or not at all.
 */
export class ChangeHistory {
  #changes: KvChange[] = [];
  /** UTF-8 size of each entry of `#changes`. */
  #sizes: number[] = [];
  /** Index of the first retained change; earlier entries are dropped and await `#compact`. */
  #start = 0;
  #bytes = 0;
  #compactedThrough: Slot = slot(0);

  /** The oldest revision from which the history is complete. */
  get oldest(): Slot {
    return slot(this.#compactedThrough + 1);
  }

  get size(): number {
    return this.#changes.length - this.#start;
  }

  /** UTF-8 size of the retained changes. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Returns the retained changes at positions `from` (inclusive) to `to` (exclusive). */
  page(from: number, to: number): readonly KvChange[] {
    return this.#changes.slice(this.#start + from, this.#start + to);
  }

  /** Appends all changes of one revision. Revisions must be added in increasing order. */
  add(changes: readonly KvChange[]): void {
    for (const change of changes) this.#push(change);
    while (this.#changes.length - this.#start > kvChangesKeptMax || this.#bytes > kvChangesBytesMax) {
      if (!this.#dropOldestRevision()) break;
    }
    if (this.#start > droppedEntriesMax) this.#compact();
  }

  /** Returns about `limit` changes starting at `revision`, never splitting a revision; null if some have been compacted. */
  from(revision: Slot, limit: number): readonly KvChange[] | null {
    if (revision <= this.#compactedThrough) return null;
    const found: KvChange[] = [];
    for (let at = this.#firstIndexFrom(revision); at < this.#changes.length; at++) {
      const change = this.#changes[at];
      if (change === undefined) break;
      const last = found.at(-1);
      if (found.length >= limit && last !== undefined && revisionOf(last) !== revisionOf(change)) break;
      found.push(change);
    }
    return found;
  }

  toSnapshot(): { readonly compactedThrough: Slot; readonly changes: readonly KvChange[] } {
    return { compactedThrough: this.#compactedThrough, changes: this.#changes.slice(this.#start) };
  }

  static restore(snapshot: ReturnType<ChangeHistory['toSnapshot']>): ChangeHistory {
    const history = new ChangeHistory();
    history.#compactedThrough = snapshot.compactedThrough;
    for (const change of snapshot.changes) history.#push(change);
    return history;
  }

  /** Returns false if only one revision is left, which is retained however large it is. */
  #dropOldestRevision(): boolean {
    const first = this.#changes[this.#start];
    const last = this.#changes.at(-1);
    if (first === undefined || last === undefined || revisionOf(first) === revisionOf(last)) return false;
    this.#compactedThrough = revisionOf(first);
    for (;;) {
      const change = this.#changes[this.#start];
      if (change === undefined || revisionOf(change) !== this.#compactedThrough) return true;
      this.#bytes -= this.#sizes[this.#start] ?? 0;
      this.#start += 1;
    }
  }

  #push(change: KvChange): void {
    const size = bytesOf(change);
    this.#changes.push(change);
    this.#sizes.push(size);
    this.#bytes += size;
  }

  #compact(): void {
    this.#changes = this.#changes.slice(this.#start);
    this.#sizes = this.#sizes.slice(this.#start);
    this.#start = 0;
  }

  #firstIndexFrom(revision: Slot): number {
    const isReached = (offset: number): boolean => {
      const change = this.#changes[this.#start + offset];
      return change === undefined || revisionOf(change) >= revision;
    };
    return this.#start + firstIndex(this.#changes.length - this.#start, isReached);
  }
}
