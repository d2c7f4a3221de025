import type { SkeinClient } from '../../shared/contract/client.ts';
import { failureOf } from '../../shared/contract/client.ts';
import type { KvChange, KvEntry } from '../../shared/contract/kv.ts';
import type { Failure } from '../../shared/domain/failure.ts';
import { isOwnKey } from '../../shared/domain/own-keys.ts';

const pageSize = 200;
const changesMax = 50;
const retryMs = 1_000;

type Range = Awaited<ReturnType<SkeinClient['kv']['range']>>;

/** A live view of the keys under a prefix: read once, then watched from that revision on. */
export class KeyValues {
  entries = $state.raw<readonly KvEntry[]>([]);
  total = $state(0);
  next = $state<string | null>(null);
  provenance = $state.raw<Range['provenance'] | null>(null);
  /** The changes seen while watching, newest first. */
  changes = $state.raw<readonly KvChange[]>([]);
  failure = $state.raw<Failure | null>(null);
  loaded = $state(false);
  #abort: AbortController | null = null;

  /** Reads and watches one prefix until `stop`. Ends any earlier watch. */
  async follow(client: SkeinClient, prefix: string): Promise<void> {
    this.stop();
    const abort = new AbortController();
    this.#abort = abort;
    this.entries = this.changes = [];
    this.loaded = false;
    while (!abort.signal.aborted) {
      try {
        const through = await this.#read(client, prefix, abort.signal);
        const fromRevision = Math.max(1, through + 1);
        for await (const frame of await client.kv.watch({ prefix, fromRevision }, { signal: abort.signal }))
          this.#applyChanges(frame.changes.filter((change) => !isHidden(keyOf(change), prefix)));
      } catch (error) {
        if (abort.signal.aborted) return;
        this.failure = failureOf(error);
      }
      await new Promise((resolve) => setTimeout(resolve, retryMs));
    }
  }

  stop(): void {
    this.#abort?.abort();
    this.#abort = null;
  }

  /** Reads this machine's own copy, which is available without a majority and reports its age. */
  async #read(client: SkeinClient, prefix: string, signal: AbortSignal): Promise<number> {
    const read = (from?: string) => client.kv.range({ prefix, from, limit: pageSize, stale: true }, { signal });
    const range = await read();
    let { entries, next } = range;
    while (next !== null && entries.filter(({ key }) => !isHidden(key, prefix)).length < pageSize) {
      const page = await read(next);
      entries = [...entries, ...page.entries];
      next = page.next;
    }
    this.entries = entries.filter(({ key }) => !isHidden(key, prefix));
    this.total = range.total - entries.length + this.entries.length;
    this.next = next;
    this.provenance = range.provenance;
    this.failure = null;
    this.loaded = true;
    return range.provenance.slot;
  }

  #applyChanges(changes: readonly KvChange[]): void {
    if (changes.length === 0) return;
    let entries = this.entries;
    for (const change of changes) {
      const key = keyOf(change);
      const known = entries.some((entry) => entry.key === key);
      const others = entries.filter((entry) => entry.key !== key);
      entries = change.type === 'put' ? sorted([...others, change.entry]) : others;
      this.total += change.type === 'put' ? (known ? 0 : 1) : known ? -1 : 0;
    }
    this.entries = entries;
    this.changes = [...changes.toReversed(), ...this.changes].slice(0, changesMax);
  }
}

const keyOf = (change: KvChange): string => (change.type === 'put' ? change.entry.key : change.key);

/** Skein’s own keys are listed only for a prefix that asks for them. */
const isHidden = (key: string, prefix: string): boolean => isOwnKey(key) && !/^(skein|barrier)\//.test(prefix);

/** Sorts by code units, as the store does. */
const sorted = (entries: readonly KvEntry[]): readonly KvEntry[] =>
  entries.toSorted((left, right) => (left.key < right.key ? -1 : left.key > right.key ? 1 : 0));
