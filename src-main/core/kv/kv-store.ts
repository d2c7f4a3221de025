import { ok, makeFailure, type Failure, type Result } from '../../../shared/domain/failure.ts';
import { compareText } from '../../../shared/domain/ids.ts';
import type { KvKey, NodeId, SessionId, Slot } from '../../../shared/domain/ids.ts';
import { msgToStore } from '../../../shared/language/msg.ts';
import { kvBytesMax, kvKeysMax, kvKeysPerSessionMax, kvTransactionBytesMax } from '../machine/limits.ts';
import type { LogMoment } from '../machine/time.ts';
import { utf8Bytes } from '../machine/utf8-bytes.ts';
import { ChangeHistory } from './change-history.ts';
import { validateKvTransaction } from './validate-transaction.ts';
import type { KvOperation, KvTransaction } from './commands.ts';
import { evaluateKvCompare, type IsLockHeld } from './compare.ts';
import type { KvAnswer, KvChange, KvEntry } from './records.ts';
import { SortedKeys, type KeyRange } from './sorted-keys.ts';

export interface KvOutcome {
  /** Whether every comparison held. */
  readonly succeeded: boolean;
  /** One result per operation of the branch taken, in order. */
  readonly answers: readonly KvAnswer[];
  readonly changes: readonly KvChange[];
}

/** The session and lock state that a transaction depends on. */
export interface KvContext {
  readonly isSessionAlive: (session: SessionId) => boolean;
  readonly isLockHeld: IsLockHeld;
}

export interface KvSnapshot {
  /** Sorted by key. */
  readonly entries: readonly KvEntry[];
  readonly history: ReturnType<ChangeHistory['toSnapshot']>;
}

/**
 * The replicated map from keys to small values. A revision is the slot of a change; recent changes are retained for
 * watchers. All results depend only on the applied log entries.
 */
export class KvStore {
  readonly #entries = new Map<KvKey, KvEntry>();
  /** Cached UTF-8 size of each key plus value, because measuring it takes longer than the rest of a change. */
  readonly #sizes = new Map<KvKey, number>();
  #keys = new SortedKeys();
  readonly #keysBySession = new Map<SessionId, Set<KvKey>>();
  #history = new ChangeHistory();
  #bytes = 0;

  get size(): number {
    return this.#entries.size;
  }

  /** UTF-8 bytes of all keys and values. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Read-only view of the recent changes. */
  get history(): Pick<ChangeHistory, 'size' | 'bytes' | 'page'> {
    return this.#history;
  }

  /** Returns the entries at positions `from` (inclusive) to `to` (exclusive) in key order. */
  page(from: number, to: number): readonly KvEntry[] {
    return this.#keys.page(from, to).flatMap((key) => this.#entries.get(key) ?? []);
  }

  /** The oldest revision for which `changesFrom` is complete. */
  get oldestRevision(): Slot {
    return this.#history.oldest;
  }

  get(key: KvKey): KvEntry | null {
    return this.#entries.get(key) ?? null;
  }

  /** Returns the first `limit` entries of a range in key order. */
  list(range: KeyRange, limit: number): readonly KvEntry[] {
    return this.#keys.list(range, limit).flatMap((key) => this.#entries.get(key) ?? []);
  }

  count(range: KeyRange): number {
    return this.#keys.count(range);
  }

  /** Returns about `limit` changes starting at `revision`, never splitting a revision; null if some have been compacted. */
  changesFrom(revision: Slot, limit: number): readonly KvChange[] | null {
    return this.#history.from(revision, limit);
  }

  /** Applies a transaction atomically, or refuses it and changes nothing. Called at most once per slot. */
  transact(transaction: KvTransaction, position: LogMoment, context: KvContext): Result<KvOutcome> {
    const problem = validateKvTransaction(transaction);
    if (problem !== null) return { ok: false, failure: problem };
    const succeeded = transaction.compares.every((compare) =>
      evaluateKvCompare(compare, 'key' in compare ? this.get(compare.key) : null, context.isLockHeld),
    );
    const operations = succeeded ? transaction.thenOperations : transaction.elseOperations;
    const refusal = this.#checkOperations(operations, context);
    if (refusal !== null) return { ok: false, failure: refusal };
    const changes: KvChange[] = [];
    const answers = operations.map((operation) => this.#execute(operation, transaction.by, position, changes));
    this.#history.add(changes);
    return ok({ succeeded, answers, changes });
  }

  /** Deletes the keys attached to a session. */
  endSession(session: SessionId, by: NodeId, position: LogMoment): readonly KvChange[] {
    // Sorted, because the order in which keys were put does not survive a snapshot.
    const keys = [...(this.#keysBySession.get(session) ?? [])].sort(compareText);
    const changes = keys.map((key) => this.#remove(key, 'session-ended', by, position));
    this.#history.add(changes);
    return changes;
  }

  toSnapshot(): KvSnapshot {
    return { entries: this.list({ from: '', to: null }, this.size), history: this.#history.toSnapshot() };
  }

  static restore(snapshot: KvSnapshot): KvStore {
    const store = new KvStore();
    for (const entry of snapshot.entries) store.#store(entry);
    store.#keys = new SortedKeys([...store.#entries.keys()].sort(compareText));
    store.#history = ChangeHistory.restore(snapshot.history);
    return store;
  }

  #execute(operation: KvOperation, by: NodeId, position: LogMoment, changes: KvChange[]): KvAnswer {
    const { key } = operation;
    const existing = this.get(key);
    const previous = existing?.revision ?? 0;
    if (operation.type === 'get') return { type: 'got', key, entry: existing };
    if (operation.type === 'delete') {
      if (existing !== null) changes.push(this.#remove(key, 'deleted', by, position));
      return { type: 'deleted', key, previous };
    }
    const { value, session } = operation;
    const entry: KvEntry = {
      key,
      value,
      session,
      by,
      created: existing?.created ?? position.slot,
      revision: position.slot,
      version: (existing?.version ?? 0) + 1,
      at: position.at,
    };
    if (existing === null) this.#keys.add(key);
    else this.#untrack(existing);
    this.#store(entry);
    changes.push({ type: 'put', entry });
    return { type: 'put', key, previous, version: entry.version };
  }

  #remove(key: KvKey, cause: 'deleted' | 'session-ended', by: NodeId, { slot, at }: LogMoment): KvChange {
    const existing = this.get(key);
    if (existing !== null) this.#untrack(existing);
    this.#entries.delete(key);
    this.#sizes.delete(key);
    this.#keys.remove(key);
    return { type: 'removed', key, revision: slot, cause, by, at };
  }

  #store(entry: KvEntry): void {
    const size = bytesOf(entry.key, entry.value);
    this.#entries.set(entry.key, entry);
    this.#sizes.set(entry.key, size);
    this.#bytes += size;
    if (entry.session === null) return;
    const keys = this.#keysBySession.get(entry.session) ?? new Set<KvKey>();
    keys.add(entry.key);
    this.#keysBySession.set(entry.session, keys);
  }

  /** Reverts the byte count and session index of `#store` for an entry that is replaced or removed. */
  #untrack(entry: KvEntry): void {
    this.#bytes -= this.#sizes.get(entry.key) ?? 0;
    if (entry.session === null) return;
    const keys = this.#keysBySession.get(entry.session);
    keys?.delete(entry.key);
    if (keys?.size === 0) this.#keysBySession.delete(entry.session);
  }

  /** Returns the reason why the operations cannot all be applied in the current state, or null. */
  #checkOperations(operations: readonly KvOperation[], { isSessionAlive }: KvContext): Failure | null {
    let keys = this.size;
    let bytes = this.#bytes;
    let answerBytes = 0;
    const bySession = new Map<SessionId, number>();
    for (const operation of operations) {
      const existing = this.get(operation.key);
      const existingBytes = this.#sizes.get(operation.key) ?? 0;
      if (operation.type === 'get') {
        answerBytes += existingBytes;
        continue;
      }
      const session = operation.type === 'put' ? operation.session : null;
      if (session !== null && !isSessionAlive(session)) return deadSession(session);
      keys += (operation.type === 'put' ? 1 : 0) - (existing === null ? 0 : 1);
      bytes += (operation.type === 'put' ? bytesOf(operation.key, operation.value) : 0) - existingBytes;
      if (session !== null && session !== existing?.session) bySession.set(session, (bySession.get(session) ?? 0) + 1);
    }
    if (keys > kvKeysMax && keys > this.size) return storeFull(msgToStore('stored.tooManyKeys', { max: kvKeysMax }));
    if (bytes > kvBytesMax && bytes > this.#bytes)
      return storeFull(msgToStore('stored.storeFull', { bytes, max: kvBytesMax }));
    if (answerBytes > kvTransactionBytesMax) return responseTooLarge(answerBytes);
    for (const [session, added] of bySession) {
      if ((this.#keysBySession.get(session)?.size ?? 0) + added > kvKeysPerSessionMax) {
        return storeFull(msgToStore('stored.tooManySessionKeys', { max: kvKeysPerSessionMax }));
      }
    }
    return null;
  }
}

const bytesOf = (key: string, value: string): number => utf8Bytes(key) + utf8Bytes(value);

const deadSession = (session: SessionId): Failure =>
  makeFailure('not-found', msgToStore('stored.keySessionEnded', { session }), msgToStore('stored.retryWithSession'));

const storeFull = (what: string): Failure => makeFailure('limit-reached', what, msgToStore('stored.deleteKeys'));

const responseTooLarge = (bytes: number): Failure =>
  makeFailure(
    'limit-reached',
    msgToStore('stored.responseTooLarge', { bytes, max: kvTransactionBytesMax }),
    msgToStore('stored.readKeysSeparately'),
  );
