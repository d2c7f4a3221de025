import { slot, type NodeId, type Slot } from '../../../shared/domain/ids.ts';
import { assertNever } from '../../../shared/assert.ts';
import { entriesKeptBehindSnapshot } from '../machine/limits.ts';
import type { Instant } from '../machine/time.ts';
import { Acceptor, type AcceptorSelf, type FollowedCoordinator } from './acceptor.ts';
import { compareBallots, sameBallot, type Ballot } from './ballot.ts';
import type { SingleCopyRange } from './backup-copies.ts';
import { EffectList } from './effects.ts';
import { EpochChange } from './epoch-change.ts';
import { Epochs, type SetAsideEntries } from './epochs.ts';
import type { PaxosDurableRecord, Snapshot } from './durable-records.ts';
import { Follower } from './follower.ts';
import { Learner } from './learner.ts';
import type { LogChain } from './hash-chain.ts';
import type { PaxosMessage, RefusalReason } from './messages.ts';
import { ReplicaOutcomeBuilder, type ReplicaOutcome } from './replica-outcome.ts';
import { Proposer, type ProposerContext } from './proposer.ts';
import {
  replicaPositionOf,
  durableRecordsOf,
  replayJournal,
  type ReplicaPosition,
  type DurableParts,
} from './journal-replay.ts';
import { SlotLog, type ChosenEntry } from './slot-log.ts';
import { isVoter, findVoter, type Voter, type VoterConfig } from './voters.ts';

type MessageOfType<Payload, Type extends PaxosMessage<Payload>['type']> = Extract<
  PaxosMessage<Payload>,
  { type: Type }
>;

/**
 * One machine's Multi-Paxos replica: acceptor, learner and, when elected, proposer. Each role has its own file; this
 * class routes messages between them and advances the commit index.
 */
export class Replica<Payload> {
  readonly #self: AcceptorSelf;
  readonly #out = new EffectList<Payload>();
  readonly #outcome = new ReplicaOutcomeBuilder<Payload>(this.#out);
  readonly #log = new SlotLog<Payload>();
  readonly #acceptor: Acceptor<Payload>;
  readonly #learner: Learner<Payload>;
  readonly #proposer: Proposer<Payload>;
  readonly #epochs = new Epochs<Payload>();
  readonly #epochChange: EpochChange<Payload>;
  readonly #follower: Follower<Payload>;
  #highestRound = 0;

  constructor(self: AcceptorSelf, weigh: (payload: Payload) => number, context: Omit<ProposerContext, 'feed'>) {
    this.#self = self;
    this.#acceptor = new Acceptor(self, this.#log, this.#out);
    this.#learner = new Learner(this.#log, this.#out, weigh);
    this.#proposer = new Proposer(self.node, this.#log, this.#out, {
      ...context,
      feed: (node) => this.#learner.feed(node),
    });
    this.#epochChange = new EpochChange({
      ...this.#durable,
      self: self.node,
      proposer: this.#proposer,
      out: this.#out,
    });
    this.#follower = new Follower({
      ...this.#durable,
      self,
      learner: this.#learner,
      out: this.#out,
      outcome: this.#outcome,
      isVoter: () => this.isVoter,
      yieldTo: (ballot) => this.#yieldTo(ballot),
      recordChosen: (chosen) => this.#onChosen(chosen),
    });
  }

  get committed(): Slot {
    return this.#log.committed;
  }
  get config(): VoterConfig | null {
    return this.#log.config;
  }
  get snapshot(): Snapshot | null {
    return this.#log.snapshot;
  }
  /** Hash chain of the log up to `committed`. */
  get chain(): LogChain {
    return this.#log.chain;
  }
  get promised(): Ballot | null {
    return this.#acceptor.promised;
  }
  get phase(): 'idle' | 'preparing' | 'leading' {
    return this.#proposer.phase;
  }
  get ballot(): Ballot | null {
    return this.#proposer.ballot;
  }
  /** Whether requests may be proposed on this replica. */
  get serving(): boolean {
    return this.#proposer.open;
  }
  /** Whether a stop-sign is in flight. */
  get closing(): boolean {
    return this.#proposer.closing;
  }
  get freeSlots(): number {
    return this.#proposer.freeSlots;
  }
  /** On a sole voter: the entries that no other disk is known to hold. */
  get singleCopies(): SingleCopyRange | null {
    return this.#proposer.singleCopies;
  }
  get inFlight(): number {
    return this.#proposer.inFlight;
  }
  get quorumAt(): Instant | null {
    return this.#proposer.quorumAt;
  }
  get lastBeat(): number {
    return this.#proposer.lastBeat;
  }
  get confirmedBeat(): number {
    return this.#proposer.confirmedBeat;
  }
  get isVoter(): boolean {
    const config = this.#log.config;
    return config !== null && !this.awaitsEpoch && isVoter(config, this.#self.node, this.#self.incarnation);
  }

  /** Replays the snapshot and journal. Returns the chosen entries after the snapshot, in order. */
  recover(snapshot: Snapshot | null, records: readonly PaxosDurableRecord<Payload>[]): readonly ChosenEntry<Payload>[] {
    const { chosen, highestRound } = replayJournal(this.#durable, snapshot, records);
    this.#highestRound = Math.max(this.#highestRound, highestRound);
    return chosen;
  }

  /**
   * The records that the journal needs besides the snapshot: the promise, later chosen entries, and the votes above
   * them.
   */
  durableRecords(): PaxosDurableRecord<Payload>[] {
    return durableRecordsOf(this.#durable);
  }

  get #durable(): DurableParts<Payload> {
    return { log: this.#log, acceptor: this.#acceptor, epochs: this.#epochs };
  }

  #observeRound(ballot: Ballot): void {
    this.#highestRound = Math.max(this.#highestRound, ballot.round);
  }

  /**
   * Starts phase 1 with a round above every round seen, when the election permits it. `leave` is the ballot of the
   * coordinator that handed over, if any.
   */
  tryToLead(now: Instant, extraRounds: number, leave: Ballot | null = null): void {
    const config = this.#log.config;
    if (config === null || !this.isVoter) return;
    const seat = findVoter(config, this.#self.node);
    this.#highestRound += 1 + extraRounds;
    const ballot: Ballot = {
      epoch: config.epoch,
      config: config.id,
      round: this.#highestRound,
      rank: seat?.rank ?? 0,
      voter: this.#self.node,
    };
    this.#acceptor.promiseSelf(ballot);
    this.#proposer.prepare(ballot, config, leave);
    this.#continueAttempt(now);
  }

  repeatPrepare(now: Instant): void {
    this.#proposer.repeatPrepare();
    this.#continueAttempt(now);
  }

  /** Gives up candidacy or coordination. Entries in flight may still be chosen under the next coordinator. */
  stepDown(): void {
    this.#proposer.stop();
  }

  propose(now: Instant, payloads: readonly Payload[]): void {
    this.#proposer.propose(now, payloads);
  }

  /** Ends the configuration in favour of these voters. Returns false while entries are in flight. */
  changeVoters(now: Instant, voters: readonly Voter[]): boolean {
    return this.#proposer.proposeStopSign(now, voters);
  }

  /** Commits entries with a single copy once the wait for their backup copy has timed out. */
  stopWaitingForCopies(now: Instant): void {
    this.#commitAll(this.#proposer.copiesOverdue(now));
  }

  /** Milliseconds until `stopWaitingForCopies` has something to do; null when nothing waits for a copy. */
  copyWaitLeftMs(now: Instant): number | null {
    return this.#proposer.copyWaitLeftMs(now);
  }

  heartbeat(now: Instant, to: readonly NodeId[], repeatBefore: Instant): void {
    this.#proposer.heartbeat(now, to);
    this.#proposer.repeatAccepts(now, repeatBefore);
  }

  /** Asks the voters whether they still follow. Returns the number of the heartbeat that `confirmedBeat` will reach. */
  confirm(now: Instant): number {
    return this.#proposer.confirm(now);
  }

  /** See `Follower.flushDeferredAck`. */
  flushDeferredAck(): void {
    this.#follower.flushDeferredAck();
  }

  /** Requests any entries that a peer has beyond this log. Used when no coordinator announces the commit index. */
  pull(now: Instant, peer: NodeId): void {
    this.#learner.pull(now, peer);
  }

  /** Pushes the latest entries to peers that may have missed the end of a configuration. */
  push(to: readonly NodeId[]): void {
    for (const node of to) this.#learner.push(node);
  }

  get hasUnannouncedCommit(): boolean {
    return this.#proposer.hasUnannouncedCommit;
  }

  announceCommit(now: Instant, to: readonly NodeId[], everybody: boolean): void {
    this.#proposer.announceCommit(now, to, everybody);
  }

  /** See `Proposer.sendCommitIndex`. */
  sendCommitIndex(now: Instant, to: readonly NodeId[]): void {
    this.#proposer.sendCommitIndex(now, to);
  }

  /** Whether entries are being held back from voters that the quorum does not need. */
  get hasHeldEntries(): boolean {
    return this.#proposer.hasHeldEntries;
  }

  sendHeld(now: Instant): void {
    this.#proposer.sendHeld(now);
  }

  /** See `SlotLog.chainAt` and `SlotLog.adoptChain`. */
  chainAt(at: Slot): LogChain | undefined {
    return this.#log.chainAt(at);
  }

  adoptChain(at: Slot, chain: LogChain): boolean {
    return this.#log.adoptChain(at, chain);
  }

  /** Replaces the log up to `committed` with this snapshot of the state. */
  compact(snapshot: Snapshot): void {
    this.#log.compact(snapshot, entriesKeptBehindSnapshot);
  }

  /** `followed` is the coordinator that the election believes alive. */
  receive(now: Instant, from: NodeId, message: PaxosMessage<Payload>, followed: FollowedCoordinator | null): void {
    switch (message.type) {
      case 'prepare':
        this.#observeRound(message.ballot);
        this.#acceptor.onPrepare(from, message, followed);
        // A candidate in an ended configuration is sent the stop-sign, not just a refusal.
        if (this.#isEnded(message.ballot)) this.#learner.push(from);
        this.#yieldTo(message.ballot);
        break;
      case 'promise':
        this.#proposer.onPromise(from, message);
        this.#continueAttempt(now);
        break;
      case 'refuse':
        this.#onRefuse(now, from, message);
        break;
      case 'accept':
        this.#observeRound(message.ballot);
        this.#follower.onAccept(now, from, message);
        break;
      case 'accepted':
        this.#commitAll(this.#proposer.onAccepted(now, from, message));
        break;
      case 'heartbeat':
        this.#observeRound(message.ballot);
        this.#follower.onHeartbeat(now, from, message);
        break;
      case 'heartbeat-ack':
        this.#proposer.onHeartbeatAck(from, message);
        this.#learner.recordProgress(from, message.committed);
        break;
      case 'learn-request':
        this.#learner.onLearnRequest(from, message);
        break;
      case 'learn-reply':
        // Ignore unrequested entries: a coordinator of the epoch being ended may still be sending what it chose.
        if (this.awaitsEpoch && !this.#learner.hasAsked(from)) break;
        this.#onChosen(this.#learner.onLearnReply(now, from, message));
        this.#continueAttempt(now);
        this.#continueOpening(now);
        break;
      case 'epoch-promise':
        this.#epochs.recordPromise(from, message.epoch, message);
        this.#continueOpening(now);
        break;
      case 'snapshot-request':
        this.#learner.onSnapshotRequest(from, message);
        break;
      case 'snapshot-part':
        this.#onSnapshotPart(now, from, message);
        break;
      default:
        assertNever(message);
    }
  }

  #isEnded(ballot: Ballot): boolean {
    const config = this.#log.config;
    return config !== null && ballot.epoch === config.epoch && ballot.config < config.id;
  }

  /** Ends this node's candidacy or coordination if it has promised a higher ballot. */
  #yieldTo(ballot: Ballot): void {
    const own = this.#proposer.ballot;
    const promised = this.#acceptor.promised;
    if (own === null || promised === null || ballot.voter === this.#self.node) return;
    if (compareBallots(promised, own) > 0) this.#lose();
  }

  #lose(): void {
    this.#proposer.stop();
    this.#outcome.attempt = 'lost';
  }

  #onRefuse(now: Instant, from: NodeId, message: MessageOfType<Payload, 'refuse'>): void {
    if (message.promised !== null) this.#observeRound(message.promised);
    this.#learner.catchUpFrom(now, from, message.committed);
    this.#proposer.onCopyRefused(from);
    if (this.#proposer.phase === 'idle' || message.reason === 'behind' || message.reason === 'not-a-voter') return;
    const current = this.#proposer.ballot;
    if (current === null || compareBallots(current, message.ballot) !== 0) return;
    if (this.#proposer.isOutbid(message) || this.#endsAttempt(from, message.reason)) this.#lose();
  }

  #endsAttempt(from: NodeId, reason: RefusalReason): boolean {
    if (this.#proposer.phase !== 'preparing') return false;
    return reason === 'stopped' || (reason === 'coordinator-alive' && this.#proposer.onRefusedByFollower(from));
  }

  #onSnapshotPart(now: Instant, from: NodeId, message: MessageOfType<Payload, 'snapshot-part'>): void {
    const snapshot = this.#learner.onSnapshotPart(now, from, message);
    if (snapshot === null || !this.#epochs.mayInstallSnapshot(snapshot.config.epoch)) return;
    this.#epochChange.setTailAside(snapshot.config);
    if (!this.#log.install(snapshot)) return;
    this.#outcome.install(snapshot);
    this.#continueAttempt(now);
    this.#continueOpening(now);
  }

  /** Whether a new epoch was promised but is not open yet. This machine then takes no part in the old one. */
  get awaitsEpoch(): boolean {
    return this.#epochs.floor > (this.#log.config?.epoch ?? 0);
  }

  get advance(): ReplicaPosition {
    return replicaPositionOf(this.#self.incarnation, this.#durable);
  }

  /** Requests of ended epochs that may be missing from the current one. */
  get setAside(): readonly SetAsideEntries<Payload>[] {
    return this.#epochs.setAside;
  }

  forgetAside(): void {
    this.#epochChange.forgetAside();
  }

  /**
   * A user ordered a new epoch: durably promises to refuse lower ones, and sends this node's commit index and votes to
   * `to`.
   */
  promiseEpoch(epoch: number, to: NodeId): boolean {
    const isPromised = this.#epochChange.promise(epoch, to);
    if (isPromised) this.#learner.cancelRequest();
    return isPromised;
  }

  /** Opens the epoch as soon as every machine in `from` has promised it to this one. */
  openEpoch(now: Instant, epoch: number, voters: readonly Voter[], from: ReadonlySet<NodeId>): void {
    if (this.#epochChange.requestOpen(epoch, voters, from)) this.#continueOpening(now);
  }

  #continueOpening(now: Instant): void {
    const step = this.#epochChange.advance();
    if (step === null) return;
    if (step.type === 'behind') return this.#learner.catchUpFrom(now, step.node, step.committed);
    this.#outcome.opened = step.config;
    this.#onChosen(step.entries.map((entry) => this.#log.commit(entry)));
  }

  /** A candidate with a phase-1 quorum first catches up to the highest commit index in it, then leads. */
  #continueAttempt(now: Instant): void {
    if (this.#proposer.phase !== 'preparing') return;
    const ballot = this.#proposer.ballot;
    const config = this.#log.config;
    if (config === null || ballot === null || ballot.config !== config.id || ballot.epoch !== config.epoch) {
      return this.#lose();
    }
    const target = this.#proposer.catchUpTarget();
    if (target === null) return;
    if (target.committed > this.#log.committed) {
      this.#learner.catchUpFrom(now, target.node, target.committed);
      return;
    }
    this.#outcome.attempt = { promisedBy: this.#proposer.promisedBy, predecessor: this.#log.lastBarrier };
    this.#proposer.lead(now);
  }

  /**
   * A quorum may choose before the proposer's own vote is on its disk. The journal may then hold a vote of an older
   * ballot for another value at that slot, so a `committed` record would be wrong; the entries themselves are recorded
   * instead.
   */
  #commitAll(entries: readonly ChosenEntry<Payload>['entry'][]): void {
    if (entries.length === 0) return;
    const ballot = this.#proposer.ballot;
    const firstSlot = slot(this.#log.committed + 1);
    const voted = entries.every((_, index) =>
      sameBallot(this.#log.voteAt(slot(firstSlot + index))?.ballot ?? null, ballot),
    );
    this.#onChosen(entries.map((entry) => this.#log.commit(entry)));
    this.#out.record(
      voted ? { type: 'committed', slot: this.#log.committed } : { type: 'learned', firstSlot, entries },
    );
  }

  #onChosen(chosen: readonly ChosenEntry<Payload>[]): void {
    for (const one of chosen) {
      this.#outcome.addChosen(one);
      this.#proposer.onChosen(one.slot, one.entry);
      if (one.entry.type === 'stop-sign') this.#endConfig();
    }
  }

  /** The configuration has ended, so this node's ballots in it are void. */
  #endConfig(): void {
    if (this.#proposer.phase !== 'idle') this.#lose();
  }

  /** Returns and clears the outcome collected since the last call. */
  take(): ReplicaOutcome<Payload> {
    return this.#outcome.take();
  }
}
