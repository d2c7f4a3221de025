import { slot, type NodeId, type Slot } from '../../../shared/domain/ids.ts';
import { entriesPerMessageMax, snapshotChunkCharsMax } from '../machine/limits.ts';
import type { Instant } from '../machine/time.ts';
import type { EffectList } from './effects.ts';
import type { Snapshot } from './durable-records.ts';
import type { Entry, PaxosMessage } from './messages.ts';
import type { ChosenEntry, SlotLog } from './slot-log.ts';

type MessageOfType<Payload, Type extends PaxosMessage<Payload>['type']> = Extract<
  PaxosMessage<Payload>,
  { type: Type }
>;

/** An unanswered request for entries is repeated after this long, possibly to another peer. */
const learnTimeoutMs = 400;

/** Estimated bytes of one learn message, as measured by `weigh`. */
const learnWeightMax = 1_000_000;

/** Entries pushed unrequested when a configuration ends. A peer that lags further requests the rest. */
const pushedEntries = 8;

/** The largest snapshot, in characters. One that is announced as larger is ignored. */
const snapshotCharsMax = 256 * 1_024 * 1_024;

interface EntryBatch<Payload> {
  readonly fromSlot: Slot;
  readonly committed: Slot;
  readonly entries: readonly Entry<Payload>[];
  readonly weight: number;
}

interface PeerProgress {
  /** The last slot that the peer has, unless messages to it were lost. */
  readonly reached: Slot;
  /** Estimated bytes sent to the peer since it last reported its progress. */
  readonly weight: number;
}

/** Fetches chosen entries from any replica, or a snapshot if they were compacted, and serves them to other learners. */
export class Learner<Payload> {
  readonly #log: SlotLog<Payload>;
  readonly #out: EffectList<Payload>;
  readonly #weigh: (payload: Payload) => number;
  #asked: { readonly peer: NodeId; readonly at: Instant } | null = null;
  #partial: { readonly slot: Slot; readonly totalChars: number; parts: string[]; chars: number } | null = null;
  readonly #peerProgress = new Map<NodeId, PeerProgress>();
  /** The batch sent last. Many peers need the same one, and its encoded bytes are cached per array. */
  #lastBatch: EntryBatch<Payload> | null = null;

  /** `weigh` estimates the encoded bytes of a payload, so that no message outgrows a frame. */
  constructor(log: SlotLog<Payload>, out: EffectList<Payload>, weigh: (payload: Payload) => number) {
    this.#log = log;
    this.#out = out;
    this.#weigh = weigh;
  }

  hasAsked(peer: NodeId): boolean {
    return this.#asked?.peer === peer;
  }

  /** Abandons the outstanding request for entries. */
  cancelRequest(): void {
    this.#asked = null;
  }

  /**
   * `peer` has at least the entries up to `committed`. Requests the missing ones from it, unless a request is
   * outstanding.
   */
  catchUpFrom(now: Instant, peer: NodeId, committed: Slot): void {
    const nothingYet = this.#log.config === null;
    if (!nothingYet && committed <= this.#log.committed) return;
    if (this.#asked !== null && now - this.#asked.at < learnTimeoutMs) return;
    this.#ask(now, peer);
  }

  /** Requests any entries that a peer has beyond this log, unless a request is outstanding. */
  pull(now: Instant, peer: NodeId): void {
    if (this.#asked === null || now - this.#asked.at >= learnTimeoutMs) this.#ask(now, peer);
  }

  /**
   * Sends the latest chosen entries unrequested, to a peer that would otherwise not learn that a configuration has
   * ended.
   */
  push(to: NodeId): void {
    const oldest = Math.max(this.#log.firstKept, this.#log.committed - pushedEntries + 1);
    this.#sendEntries(to, slot(oldest));
  }

  /**
   * Sends a peer the entries it lacks before it is told that they are chosen, which saves it a request. Skipped if the
   * peer's progress is unknown or it is not keeping up.
   */
  feed(to: NodeId): void {
    const progress = this.#peerProgress.get(to);
    if (progress === undefined || progress.reached >= this.#log.committed || progress.weight > learnWeightMax) return;
    const next = slot(progress.reached + 1);
    if (this.#log.canServeFrom(next)) this.#sendEntries(to, next);
  }

  /** Records a peer's commit index. 0 means that the peer does not even have a configuration. */
  recordProgress(of: NodeId, committed: Slot): void {
    if (committed === 0) this.#peerProgress.delete(of);
    else
      this.#peerProgress.set(of, {
        reached: slot(Math.max(committed, this.#peerProgress.get(of)?.reached ?? 0)),
        weight: 0,
      });
  }

  #ask(now: Instant, peer: NodeId): void {
    this.#asked = { peer, at: now };
    // Slot 0 means that this node has no configuration yet and needs a snapshot.
    const fromSlot = this.#log.config === null ? slot(0) : slot(this.#log.committed + 1);
    this.#out.send(peer, { type: 'learn-request', fromSlot });
  }

  onLearnRequest(from: NodeId, message: MessageOfType<Payload, 'learn-request'>): void {
    if (this.#log.config === null) return;
    this.#peerProgress.delete(from);
    if (!this.#log.canServeFrom(message.fromSlot)) return this.#sendSnapshotPart(from, null, 0);
    this.#sendEntries(from, message.fromSlot);
  }

  #sendEntries(to: NodeId, fromSlot: Slot): void {
    const { committed } = this.#log;
    const last = this.#lastBatch;
    this.#lastBatch = last?.fromSlot === fromSlot && last.committed === committed ? last : this.#chosenFrom(fromSlot);
    const { entries, weight } = this.#lastBatch;
    this.#peerProgress.set(to, {
      reached: slot(fromSlot + entries.length - 1),
      weight: (this.#peerProgress.get(to)?.weight ?? 0) + weight,
    });
    this.#out.send(to, { type: 'learn-reply', firstSlot: fromSlot, entries, committed });
  }

  #chosenFrom(fromSlot: Slot): EntryBatch<Payload> {
    const { committed } = this.#log;
    const entries: Entry<Payload>[] = [];
    let weight = 0;
    for (let at = fromSlot; at <= committed; at = slot(at + 1)) {
      const entry = this.#log.chosenAt(at);
      if (entry === undefined || entries.length >= entriesPerMessageMax || weight > learnWeightMax) break;
      weight += entry.type === 'payload' ? this.#weigh(entry.payload) : 0;
      entries.push(entry);
    }
    return { fromSlot, committed, entries, weight };
  }

  /** Commits the entries that extend the local prefix, persisting them first. Returns the newly chosen entries in order. */
  onLearnReply(now: Instant, from: NodeId, message: MessageOfType<Payload, 'learn-reply'>): ChosenEntry<Payload>[] {
    this.#asked = null;
    const skip = this.#log.committed + 1 - message.firstSlot;
    if (this.#log.config === null || skip < 0) {
      this.#ask(now, from);
      return [];
    }
    const entries = message.entries.slice(skip);
    if (entries.length > 0) {
      this.#out.persist({ type: 'learned', firstSlot: slot(this.#log.committed + 1), entries });
    }
    const chosen = entries.map((entry) => this.#log.commit(entry));
    if (chosen.length > 0 && message.committed > this.#log.committed) this.#ask(now, from);
    return chosen;
  }

  onSnapshotRequest(from: NodeId, message: MessageOfType<Payload, 'snapshot-request'>): void {
    this.#sendSnapshotPart(from, message.slot, message.offsetChars);
  }

  #sendSnapshotPart(to: NodeId, wanted: Slot | null, offsetChars: number): void {
    const snapshot = this.#log.snapshot;
    if (snapshot === null) return;
    // A newer snapshot has replaced the one being read: start again with that one.
    const offset = wanted === snapshot.slot ? Math.min(offsetChars, snapshot.state.length) : 0;
    this.#out.send(to, {
      type: 'snapshot-part',
      slot: snapshot.slot,
      config: snapshot.config,
      chain: snapshot.chain,
      offsetChars: offset,
      totalChars: snapshot.state.length,
      text: snapshot.state.slice(offset, offset + snapshotChunkCharsMax),
    });
  }

  /** Returns the whole snapshot once its last part has arrived, if it is ahead of this log. */
  onSnapshotPart(now: Instant, from: NodeId, message: MessageOfType<Payload, 'snapshot-part'>): Snapshot | null {
    if (this.#log.config !== null && message.slot <= this.#log.committed) return null;
    if (message.totalChars > snapshotCharsMax) return null;
    let partial = this.#partial;
    if (message.offsetChars === 0) {
      partial = { slot: message.slot, totalChars: message.totalChars, parts: [], chars: 0 };
      this.#partial = partial;
    }
    const fits = partial?.slot === message.slot && partial.totalChars === message.totalChars;
    if (partial === null || !fits || partial.chars !== message.offsetChars) return null;
    partial.parts.push(message.text);
    partial.chars += message.text.length;
    this.#asked = { peer: from, at: now };
    if (partial.chars < partial.totalChars) {
      if (message.text === '') return null;
      this.#out.send(from, { type: 'snapshot-request', slot: partial.slot, offsetChars: partial.chars });
      return null;
    }
    this.#partial = null;
    this.#asked = null;
    return { slot: message.slot, config: message.config, state: partial.parts.join(''), chain: message.chain };
  }
}
