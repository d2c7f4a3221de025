import { slot, type NodeId, type Slot } from '../../../shared/domain/ids.ts';
import { entriesPerMessageMax, slotsInFlightMax } from '../machine/limits.ts';
import type { Instant } from '../machine/time.ts';
import { compareBallots, sameBallot, type Ballot } from './ballot.ts';
import { BackupCopies, type SingleCopyRange } from './backup-copies.ts';
import type { EffectList } from './effects.ts';
import type { Entry, PaxosMessage, Vote } from './messages.ts';
import { entriesToRepropose } from './repropose.ts';
import type { SlotLog } from './slot-log.ts';
import { ThriftyAccepts } from './thrifty-accepts.ts';
import { isValidVoterSet, quorumOf, findVoter, type Voter, type VoterConfig } from './voters.ts';

type MessageOfType<Payload, Type extends PaxosMessage<Payload>['type']> = Extract<
  PaxosMessage<Payload>,
  { type: Type }
>;

interface Preparing<Payload> {
  readonly type: 'preparing';
  readonly ballot: Ballot;
  readonly leave: Ballot | null;
  readonly config: VoterConfig;
  readonly promises: Map<NodeId, { readonly committed: Slot; readonly votes: readonly Vote<Payload>[] }>;
  /** Voters that refuse to promise for now because they hear a coordinator. */
  readonly refusedBy: Set<NodeId>;
}

interface InFlight<Payload> {
  readonly entry: Entry<Payload>;
  readonly proposedAt: Instant;
  /** When the entry was last sent to the voters that do not hold it. */
  sentAt: Instant;
  /** Bit mask, by voter index, of the voters that have the entry on disk. */
  heldBy: number;
}

interface Leading<Payload> {
  readonly type: 'leading';
  readonly ballot: Ballot;
  readonly config: VoterConfig;
  /** Whether the barrier is chosen, so that the coordinator serves requests. */
  open: boolean;
  /** Whether a stop-sign has been proposed, after which this configuration allows no further entries. */
  closing: boolean;
  nextSlot: Slot;
  /** Proposed and not yet chosen: the entry, and which voters (by index) hold it on disk. */
  readonly inFlight: Map<Slot, InFlight<Payload>>;
  beat: number;
  readonly beatSentAt: Map<number, Instant>;
  readonly ackedBeat: Map<NodeId, number>;
  /** The commit index of other machines; tracked only with a sole voter. */
  readonly progress: Map<NodeId, Slot>;
  quorumAt: Instant;
  /** The commit index last sent to all machines. `lastCommitHurried` is the one last sent early to waiting machines. */
  lastCommitSent: Slot;
  lastCommitHurried: Slot;
  /** With a sole voter: tracks the learner that stores a second copy. */
  readonly copies: BackupCopies | null;
  /** With several voters: tracks which of them get entries slightly later. */
  readonly thrifty: ThriftyAccepts<Payload>;
}

type State<Payload> = { readonly type: 'idle' } | Preparing<Payload> | Leading<Payload>;

/** How many unacknowledged heartbeats have their send time recorded. */
const trackedBeatsMax = 32;

/** What a proposer needs from the node that embeds it. */
export interface ProposerContext {
  /** The feature level of the state at `committed`, which every heartbeat carries. */
  readonly level: () => number;
  /** Whether a client on that machine is waiting for entries, which are then sent to it at once. */
  readonly waits: (now: Instant, node: NodeId) => boolean;
  /** The longest gap between heartbeats to that machine when idle; 0 for the normal interval. */
  readonly pauseMs: (node: NodeId) => number;
  /** Sends that machine the chosen entries that it lacks. */
  readonly feed: (node: NodeId) => void;
}

/** The Paxos proposer: a candidate in phase 1, then the coordinator of its ballot in phase 2. */
export class Proposer<Payload> {
  readonly #self: NodeId;
  readonly #log: SlotLog<Payload>;
  readonly #out: EffectList<Payload>;
  readonly #context: ProposerContext;
  #state: State<Payload> = { type: 'idle' };

  constructor(self: NodeId, log: SlotLog<Payload>, out: EffectList<Payload>, context: ProposerContext) {
    this.#self = self;
    this.#log = log;
    this.#out = out;
    this.#context = context;
  }

  get phase(): State<Payload>['type'] {
    return this.#state.type;
  }

  get ballot(): Ballot | null {
    return this.#state.type === 'idle' ? null : this.#state.ballot;
  }

  /** Whether this ballot's barrier entry is chosen, so that requests may be proposed. */
  get open(): boolean {
    return this.#state.type === 'leading' && this.#state.open;
  }

  get promisedBy(): NodeId[] {
    return this.#state.type === 'preparing' ? [...this.#state.promises.keys()] : [];
  }

  get closing(): boolean {
    return this.#state.type === 'leading' && this.#state.closing;
  }

  /** How many more slots fit in the proposal window. */
  get freeSlots(): number {
    if (this.#state.type !== 'leading' || !this.#state.open || this.#state.closing) return 0;
    return slotsInFlightMax - this.#state.inFlight.size;
  }

  get inFlight(): number {
    return this.#state.type === 'leading' ? this.#state.inFlight.size : 0;
  }

  /** The send time of the latest heartbeat that a quorum answered. */
  get quorumAt(): Instant | null {
    return this.#state.type === 'leading' ? this.#state.quorumAt : null;
  }

  stop(): void {
    this.#state = { type: 'idle' };
  }

  /** Phase 1. The caller must have added this node's own promise to the effect list first. */
  prepare(ballot: Ballot, config: VoterConfig, leave: Ballot | null): void {
    this.#state = { type: 'preparing', ballot, leave, config, promises: new Map(), refusedBy: new Set() };
    this.repeatPrepare();
  }

  repeatPrepare(): void {
    const state = this.#state;
    if (state.type !== 'preparing') return;
    const fromSlot = slot(this.#log.committed + 1);
    for (const { node } of state.config.voters) {
      if (node === this.#self || state.promises.has(node)) continue;
      this.#out.send(node, { type: 'prepare', ballot: state.ballot, fromSlot, leave: state.leave });
    }
  }

  onPromise(from: NodeId, message: MessageOfType<Payload, 'promise'>): void {
    const state = this.#state;
    if (state.type !== 'preparing' || !sameBallot(state.ballot, message.ballot)) return;
    if (findVoter(state.config, from) === undefined) return;
    state.refusedBy.delete(from);
    state.promises.set(from, { committed: message.committed, votes: message.votes });
  }

  /**
   * Records that a voter refused to promise because it hears a coordinator. Returns whether a quorum is now out of
   * reach: a single voter with stale knowledge must not hold up those that would promise.
   */
  onRefusedByFollower(from: NodeId): boolean {
    const state = this.#state;
    if (state.type !== 'preparing') return false;
    if (findVoter(state.config, from) !== undefined && !state.promises.has(from)) state.refusedBy.add(from);
    return state.config.voters.length - state.refusedBy.size < quorumOf(state.config);
  }

  /**
   * Returns the highest commit index in a phase-1 quorum and the node that has it; null without a quorum. A candidate
   * must have that prefix before it fills gaps, or it would overwrite chosen entries with no-ops.
   */
  catchUpTarget(): { readonly committed: Slot; readonly node: NodeId } | null {
    const state = this.#state;
    if (state.type !== 'preparing' || state.promises.size < quorumOf(state.config)) return null;
    let target = { committed: this.#log.committed, node: this.#self };
    for (const [node, promise] of state.promises) {
      if (promise.committed > target.committed) target = { committed: promise.committed, node };
    }
    return target;
  }

  /** Starts phase 2: re-proposes under this ballot every value that may have been chosen, then proposes the barrier. */
  lead(now: Instant): void {
    const state = this.#state;
    if (state.type !== 'preparing') return;
    const first = slot(this.#log.committed + 1);
    const votes = [...state.promises.values()].flatMap((promise) => promise.votes);
    const { entries, stopped } = entriesToRepropose(first, votes);
    const leading: Leading<Payload> = {
      type: 'leading',
      ballot: state.ballot,
      config: state.config,
      open: false,
      closing: stopped,
      nextSlot: first,
      inFlight: new Map(),
      beat: 0,
      beatSentAt: new Map(),
      ackedBeat: new Map(),
      progress: new Map(),
      quorumAt: now,
      lastCommitSent: this.#log.committed,
      lastCommitHurried: this.#log.committed,
      copies: state.config.voters.length === 1 ? new BackupCopies(this.#log.committed) : null,
      thrifty: new ThriftyAccepts(this.#self, state.config),
    };
    this.#state = leading;
    // Nothing may follow a stop-sign in its configuration, not even the barrier.
    this.#propose(now, stopped ? entries : [...entries, { type: 'open', ballot: state.ballot }]);
  }

  /** Proposes payloads in the next slots. The caller must stay within `freeSlots`. */
  propose(now: Instant, payloads: readonly Payload[]): void {
    this.#propose(
      now,
      payloads.map((payload) => ({ type: 'payload', payload })),
    );
  }

  /**
   * Proposes a stop-sign, which ends this configuration. Allowed only after this ballot's barrier is chosen (Ongaro's
   * 2015 fix for single-server changes), with no other change in progress and nothing in flight, so that the stop-sign
   * is the last entry of its ballot.
   */
  proposeStopSign(now: Instant, voters: readonly Voter[]): boolean {
    const state = this.#state;
    if (state.type !== 'leading' || !state.open || state.closing || state.inFlight.size > 0) return false;
    if (!isValidVoterSet(voters)) return false;
    state.closing = true;
    this.#propose(now, [{ type: 'stop-sign', voters }]);
    return true;
  }

  #propose(now: Instant, entries: readonly Entry<Payload>[]): void {
    const state = this.#state;
    if (state.type !== 'leading') return;
    for (let start = 0; start < entries.length; start += entriesPerMessageMax) {
      const part = entries.slice(start, start + entriesPerMessageMax);
      const firstSlot = state.nextSlot;
      part.forEach((entry, index) => {
        state.inFlight.set(slot(firstSlot + index), { entry, proposedAt: now, sentAt: now, heldBy: 0 });
      });
      state.nextSlot = slot(firstSlot + part.length);
      const skips = this.#mayBeThrifty(state, now);
      // This node's own vote is sent like any other and counts only once it is on disk.
      for (const { node } of state.config.voters) {
        if (!skips || !state.thrifty.skips(node)) this.#sendAccept(state, node, firstSlot, part);
      }
      if (skips) state.thrifty.hold(now, { firstSlot, entries: part });
      if (state.thrifty.heldCount >= entriesPerMessageMax) this.#sendHeld(state, now);
      const holder = state.copies?.holder ?? null;
      if (holder !== null) this.#sendAccept(state, holder, firstSlot, part);
    }
  }

  /**
   * Whether the entries proposed now may reach some voters later. Entries that start or end a configuration go to all
   * voters, and a voter waiting for a result is never skipped. If skipping stops, the held-back entries are sent first.
   */
  #mayBeThrifty(state: Leading<Payload>, now: Instant): boolean {
    const { config, thrifty } = state;
    const skipped = config.voters.filter(({ node }) => thrifty.skips(node));
    if (skipped.length === 0) return false;
    if (state.open && !state.closing && !skipped.some(({ node }) => this.#context.waits(now, node))) return true;
    this.#sendHeld(state, now);
    return false;
  }

  #sendHeld(state: Leading<Payload>, now: Instant): void {
    const skipped = state.config.voters.filter(({ node }) => state.thrifty.skips(node));
    for (const { firstSlot, entries } of state.thrifty.release(now, this.#log.committed)) {
      for (const { node } of skipped) this.#sendAccept(state, node, firstSlot, entries);
    }
  }

  /** Whether entries are being held back from some voters. */
  get hasHeldEntries(): boolean {
    return this.#state.type === 'leading' && this.#state.thrifty.heldCount > 0;
  }

  /** Sends the entries that were held back from the skipped voters. */
  sendHeld(now: Instant): void {
    if (this.#state.type === 'leading') this.#sendHeld(this.#state, now);
  }

  #sendAccept(state: Leading<Payload>, to: NodeId, firstSlot: Slot, entries: readonly Entry<Payload>[]): void {
    const committed = this.#log.committed;
    this.#out.send(to, { type: 'accept', ballot: state.ballot, firstSlot, entries, committed });
    state.lastCommitSent = committed;
  }

  /** Counts votes. Returns the entries that are now chosen, for slots from `committed` + 1 on, in order. */
  onAccepted(now: Instant, from: NodeId, message: MessageOfType<Payload, 'accepted'>): Entry<Payload>[] {
    const state = this.#state;
    if (state.type !== 'leading' || !sameBallot(state.ballot, message.ballot)) return [];
    const seat = state.config.voters.findIndex((voter) => voter.node === from);
    if (seat < 0) {
      const kept = state.copies?.recordCopy(from, message.firstSlot, message.lastSlot) === true;
      return kept ? this.#takeChosen(now, state) : [];
    }
    for (let at: number = message.firstSlot; at <= message.lastSlot; at++) {
      const flight = state.inFlight.get(slot(at));
      if (flight !== undefined) flight.heldBy |= 1 << seat;
    }
    return this.#takeChosen(now, state);
  }

  /** Returns the entries that are chosen because their wait for a second copy timed out. */
  copiesOverdue(now: Instant): Entry<Payload>[] {
    const state = this.#state;
    if (state.type !== 'leading' || state.copies === null) return [];
    const chosen = this.#takeChosen(now, state);
    // A holder that timed out is not waited for again until it answers.
    if (chosen.length > 0 && state.copies.holder !== null) state.copies.markLate(state.copies.holder);
    return chosen;
  }

  /** Called when a learner refuses to store copies because it lags or has promised a higher ballot. */
  onCopyRefused(from: NodeId): void {
    if (this.#state.type === 'leading') this.#state.copies?.markLate(from);
  }

  /** Milliseconds until the next entry stops waiting for its copy; null if no entry is waiting for one. */
  copyWaitLeftMs(now: Instant): number | null {
    const state = this.#state;
    if (state.type !== 'leading' || state.copies === null) return null;
    const next = slot(this.#log.committed + 1);
    const flight = state.inFlight.get(next);
    if (flight === undefined || bitCount(flight.heldBy) < quorumOf(state.config)) return null;
    return state.copies.waitLeftMs(now, next, flight.proposedAt);
  }

  /** Entries that only this disk is known to hold; null if there are none, or with several voters. */
  get singleCopies(): SingleCopyRange | null {
    const state = this.#state;
    if (state.type !== 'leading') return null;
    return state.copies?.singleCopyRange(this.#log.committed, state.config.cuts) ?? null;
  }

  #takeChosen(now: Instant, state: Leading<Payload>): Entry<Payload>[] {
    const chosen: Entry<Payload>[] = [];
    const needed = quorumOf(state.config);
    let heldBy = 0;
    for (let at = slot(this.#log.committed + 1); ; at = slot(at + 1)) {
      const flight = state.inFlight.get(at);
      if (flight === undefined || bitCount(flight.heldBy) < needed) break;
      if ((state.copies?.waitLeftMs(now, at, flight.proposedAt) ?? 0) > 0) break;
      state.inFlight.delete(at);
      chosen.push(flight.entry);
      heldBy = flight.heldBy;
    }
    if (chosen.length > 0) state.thrifty.recordRound(heldBy);
    return chosen;
  }

  /**
   * Records that an entry was chosen, by votes counted here or by learning. It leaves the in-flight window, and may be
   * this ballot's barrier.
   */
  onChosen(at: Slot, entry: Entry<Payload>): void {
    const state = this.#state;
    if (state.type === 'leading') state.inFlight.delete(at);
    if (state.type === 'leading' && entry.type === 'open' && sameBallot(entry.ballot, state.ballot)) state.open = true;
  }

  /** Sends a numbered heartbeat to `to`. The acks show that a quorum still follows this ballot. */
  heartbeat(now: Instant, to: readonly NodeId[]): void {
    const state = this.#state;
    if (state.type !== 'leading') return;
    state.copies?.chooseHolder(
      to.filter((node) => node !== this.#self),
      (node) => state.progress.get(node) ?? null,
    );
    this.#nextBeat(state, now, to);
  }

  #nextBeat(state: Leading<Payload>, now: Instant, to: readonly NodeId[]): void {
    state.beat += 1;
    state.beatSentAt.set(state.beat, now);
    state.beatSentAt.delete(state.beat - trackedBeatsMax);
    state.ackedBeat.set(this.#self, state.beat);
    this.#updateQuorumTime(state);
    this.#sendHeartbeat(state, now, to);
  }

  /** Sends a heartbeat to the voters only, to confirm the quorum. Returns its number. */
  confirm(now: Instant): number {
    const state = this.#state;
    if (state.type !== 'leading') return 0;
    this.#nextBeat(
      state,
      now,
      state.config.voters.map(({ node }) => node),
    );
    return state.beat;
  }

  /** Whether some machines have not been told the commit index, and no accept is in flight that would carry it. */
  get hasUnannouncedCommit(): boolean {
    const state = this.#state;
    return state.type === 'leading' && state.lastCommitSent < this.#log.committed && state.inFlight.size === 0;
  }

  /**
   * Sends a new commit index to `to`. `everybody` means that no other machine needs it; otherwise this early notice is
   * sent once per index.
   */
  announceCommit(now: Instant, to: readonly NodeId[], everybody: boolean): void {
    const state = this.#state;
    if (state.type !== 'leading' || !this.hasUnannouncedCommit) return;
    if (everybody) this.#sendHeartbeat(state, now, to);
    else if (state.lastCommitHurried < this.#log.committed) this.#sendCommit(state, now, to);
    state.lastCommitHurried = this.#log.committed;
  }

  /** Sends the commit index to these machines, even while entries are in flight. */
  sendCommitIndex(now: Instant, to: readonly NodeId[]): void {
    if (this.#state.type === 'leading') this.#sendCommit(this.#state, now, to);
  }

  #sendHeartbeat(state: Leading<Payload>, now: Instant, to: readonly NodeId[]): void {
    this.#sendCommit(state, now, to);
    state.lastCommitSent = this.#log.committed;
  }

  #sendCommit(state: Leading<Payload>, now: Instant, to: readonly NodeId[]): void {
    // Send held-back entries first: a voter told of a chosen entry that it never received would request it.
    if (to.some((node) => state.thrifty.skips(node))) this.#sendHeld(state, now);
    const { ballot, beat, config } = state;
    const committed = this.#log.committed;
    // With a sole voter, learners instead get copies of entries before they are chosen.
    const feeds = config.voters.length > 1;
    const level = this.#context.level();
    for (const node of to) {
      if (node === this.#self) continue;
      if (feeds && findVoter(config, node) === undefined) this.#context.feed(node);
      const pauseMs = this.#context.pauseMs(node) || undefined;
      this.#out.send(node, { type: 'heartbeat', ballot, committed, beat, level, pauseMs });
    }
  }

  onHeartbeatAck(from: NodeId, message: MessageOfType<Payload, 'heartbeat-ack'>): void {
    const state = this.#state;
    if (state.type !== 'leading' || !sameBallot(state.ballot, message.ballot)) return;
    if (message.beat > state.beat) return;
    if (message.seated) state.ackedBeat.set(from, Math.max(message.beat, state.ackedBeat.get(from) ?? 0));
    if (state.copies !== null && from !== this.#self) {
      state.progress.set(from, message.committed);
      state.copies.recordProgress(message.committed);
      if (message.committed === state.nextSlot - 1) state.copies.markCaughtUp(from);
    }
    if (message.seated) this.#updateQuorumTime(state);
  }

  /** The latest heartbeat sent under this ballot; 0 before the first. */
  get lastBeat(): number {
    return this.#state.type === 'leading' ? this.#state.beat : 0;
  }

  /** The latest heartbeat that a quorum of voters has answered under this ballot; 0 before the first. */
  get confirmedBeat(): number {
    const state = this.#state;
    if (state.type !== 'leading') return 0;
    const acked = state.config.voters.map((voter) => state.ackedBeat.get(voter.node) ?? 0).sort((a, b) => b - a);
    return acked[quorumOf(state.config) - 1] ?? 0;
  }

  #updateQuorumTime(state: Leading<Payload>): void {
    const beat = this.confirmedBeat;
    const sentAt = state.beatSentAt.get(beat);
    if (sentAt !== undefined && sentAt > state.quorumAt) state.quorumAt = sentAt;
  }

  /** Resends entries last sent before `before` to the voters that have not accepted them. At most one message per voter. */
  repeatAccepts(now: Instant, before: Instant): void {
    const state = this.#state;
    if (state.type !== 'leading') return;
    const repeated = new Set<InFlight<Payload>>();
    state.config.voters.forEach(({ node }, seat) => {
      let firstSlot: Slot | null = null;
      const run: Entry<Payload>[] = [];
      for (const [at, flight] of state.inFlight) {
        const wanted = flight.sentAt < before && (flight.heldBy & (1 << seat)) === 0;
        // A message carries only its first slot number, so a batch ends at the first gap.
        const continues = firstSlot === null || at === firstSlot + run.length;
        if (wanted && continues && run.length < entriesPerMessageMax) {
          firstSlot ??= at;
          run.push(flight.entry);
          repeated.add(flight);
        } else if (firstSlot !== null) {
          break;
        }
      }
      if (firstSlot !== null) this.#sendAccept(state, node, firstSlot, run);
    });
    // Resending the same entries at every heartbeat would slow down voters that are merely slow.
    for (const flight of repeated) flight.sentAt = now;
  }

  /** Whether a refusal shows that another ballot has preempted this one. */
  isOutbid(message: MessageOfType<Payload, 'refuse'>): boolean {
    const ballot = this.ballot;
    return (
      ballot !== null &&
      sameBallot(ballot, message.ballot) &&
      message.promised !== null &&
      compareBallots(message.promised, ballot) > 0
    );
  }
}

function bitCount(bits: number): number {
  let count = 0;
  for (let rest = bits; rest !== 0; rest &= rest - 1) count += 1;
  return count;
}
