import { assertNever } from '../../shared/assert.ts';
import type { Failure } from '../../shared/domain/failure.ts';
import type { NodeId } from '../../shared/domain/ids.ts';
import type { Effect } from '../core/machine/effect.ts';
import type { NodeEvent, NodeDurableRecord, NodeMessage, NodeTimer } from '../core/node/messages.ts';
import type { Snapshot } from '../core/paxos/durable-records.ts';
import type { Journal } from '../ports/journal.ts';
import { encodeDurableRecord, encodeSnapshotParts } from '../wire/journal-records.ts';

export type NodeEffect = Effect<NodeId, NodeMessage, NodeDurableRecord, NodeEvent, NodeTimer>;

export interface EffectQueueOptions {
  readonly self: NodeId;
  readonly journal: Journal;
  /** The durable records that the journal must currently hold in addition to the latest snapshot. */
  readonly durableRecords: () => readonly NodeDurableRecord[];
  /** Sends all messages due for one peer, in order; called once per peer and drain. */
  readonly sendAll: (to: NodeId, messages: readonly NodeMessage[]) => void;
  readonly sendToSelf: (message: NodeMessage) => void;
  readonly emit: (event: NodeEvent) => void;
  readonly setTimer: (timer: NodeTimer, afterMs: number) => void;
  readonly cancelTimer: (timer: NodeTimer) => void;
  /** Called from the journal's callback, outside any step, when queued effects may be released. */
  readonly wake: () => void;
  /** Called when the journal has failed. The node sends nothing from then on. */
  readonly onFailure: (failure: Failure) => void;
}

type QueuedEffect =
  | { readonly type: 'barrier'; readonly number: number }
  | { readonly type: 'send'; readonly to: NodeId; readonly message: NodeMessage }
  | { readonly type: 'emit'; readonly event: NodeEvent };

/** How many effects a slow disk may hold back before the driver drops incoming frames; a lost frame is harmless. */
export const queuedEffectsMax = 65_536;

/**
 * Performs effects in step order. Effects after a `persist` wait until its records are on disk. Records of all steps
 * during one flush share the next flush (group commit). A crash loses the queue, which to other nodes looks like a
 * slightly earlier crash.
 */
export class EffectQueue {
  readonly #options: EffectQueueOptions;
  #waiting: QueuedEffect[] = [];
  #next = 0;
  /** Encoded records that have not been passed to the journal yet, in order. */
  #records: Uint8Array[] = [];
  #recordsNeedSync = false;
  #flushing = false;
  /** Write barriers are numbered; the records of all barriers up to `#durableBarrier` are on disk. */
  #lastBarrier = 0;
  #durableBarrier = 0;
  #failed = false;

  constructor(options: EffectQueueOptions) {
    this.#options = options;
  }

  /** The number of effects that wait for the disk. */
  get waitingCount(): number {
    return this.#waiting.length - this.#next;
  }

  /** Queues the effects of one step. Timers are set immediately, because they do not depend on durability. */
  take(effects: readonly NodeEffect[]): void {
    for (const effect of effects) {
      switch (effect.type) {
        case 'persist':
          this.#record(effect.facts);
          this.#recordsNeedSync = true;
          this.#waiting.push({ type: 'barrier', number: ++this.#lastBarrier });
          break;
        case 'record':
          this.#record(effect.facts);
          break;
        case 'emit':
          // A snapshot that replaces log entries must be on disk before this node reports having them.
          if (effect.event.type === 'snapshot-taken') this.#replaceHead(effect.event.snapshot);
          this.#waiting.push(effect);
          break;
        case 'send':
          this.#waiting.push(effect);
          break;
        case 'set-timer':
          this.#options.setTimer(effect.timer, effect.afterMs);
          break;
        case 'cancel-timer':
          this.#options.cancelTimer(effect.timer);
          break;
        default:
          assertNever(effect);
      }
    }
  }

  /** Passes the collected records to the journal. If a flush is in flight, they join the next one. */
  flush(): void {
    if (this.#flushing || this.#failed || this.#records.length === 0) return;
    this.#append();
  }

  /** Releases all effects whose records are on disk. */
  drain(): void {
    if (this.#failed) return;
    const sends = new Map<NodeId, NodeMessage[]>();
    while (this.#next < this.#waiting.length) {
      const first = this.#waiting[this.#next];
      if (first === undefined || (first.type === 'barrier' && first.number > this.#durableBarrier)) break;
      this.#next += 1;
      if (first.type === 'emit') this.#options.emit(first.event);
      else if (first.type === 'send') this.#collect(sends, first.to, first.message);
    }
    this.#compact();
    for (const [to, messages] of sends) this.#options.sendAll(to, messages);
  }

  #collect(sends: Map<NodeId, NodeMessage[]>, to: NodeId, message: NodeMessage): void {
    if (to === this.#options.self) {
      this.#options.sendToSelf(message);
      return;
    }
    const known = sends.get(to);
    if (known === undefined) sends.set(to, [message]);
    else known.push(message);
  }

  /** Discards released effects. Copying only occasionally keeps dequeuing cheap. */
  #compact(): void {
    if (this.#next === this.#waiting.length) this.#waiting = [];
    else if (this.#next < 1_024) return;
    else this.#waiting = this.#waiting.slice(this.#next);
    this.#next = 0;
  }

  #record(facts: readonly NodeDurableRecord[]): void {
    for (const fact of facts) this.#records.push(...encodeDurableRecord(fact));
  }

  #append(): void {
    const records = this.#records;
    const sync = this.#recordsNeedSync;
    const barrier = this.#lastBarrier;
    this.#records = [];
    this.#recordsNeedSync = false;
    if (sync) this.#flushing = true;
    this.#options.journal.append(records, { sync }, (failure) => {
      if (sync) this.#flushing = false;
      this.#onJournal(failure, sync ? barrier : 0);
    });
  }

  /** Appends all earlier records first: recovery must never find an older vote after a newer one. */
  #replaceHead(snapshot: Snapshot): void {
    if (this.#failed) return;
    if (this.#records.length > 0) this.#append();
    const barrier = ++this.#lastBarrier;
    this.#waiting.push({ type: 'barrier', number: barrier });
    this.#options.journal.replaceHead(encodeJournalHead(snapshot, this.#options.durableRecords()), (failure) =>
      this.#onJournal(failure, barrier),
    );
  }

  #onJournal(failure: Failure | undefined, barrier: number): void {
    if (this.#failed) return;
    if (failure !== undefined) {
      this.#failed = true;
      this.#waiting = [];
      this.#next = 0;
      this.#options.onFailure(failure);
      return;
    }
    this.#durableBarrier = Math.max(this.#durableBarrier, barrier);
    this.#options.wake();
  }
}

/** Encodes lazily, part by part, because encoding a large snapshot at once would delay heartbeats. */
const encodeJournalHead = (snapshot: Snapshot, facts: readonly NodeDurableRecord[]): Iterable<Uint8Array> => ({
  *[Symbol.iterator]() {
    yield* encodeSnapshotParts(snapshot);
    for (const fact of facts) yield* encodeDurableRecord(fact);
  },
});
