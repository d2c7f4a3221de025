import { slot, type NodeId, type Slot } from '../../../shared/domain/ids.ts';
import type { Instant } from '../machine/time.ts';
import type { Acceptor, AcceptorSelf } from './acceptor.ts';
import { sameBallot, type Ballot } from './ballot.ts';
import type { EffectList } from './effects.ts';
import type { Epochs } from './epochs.ts';
import type { Learner } from './learner.ts';
import type { PaxosMessage } from './messages.ts';
import type { ReplicaOutcomeBuilder } from './replica-outcome.ts';
import type { ChosenEntry, SlotLog } from './slot-log.ts';

type MessageOfType<Payload, Type extends PaxosMessage<Payload>['type']> = Extract<
  PaxosMessage<Payload>,
  { type: Type }
>;

/** With a heartbeat interval at least this long, the ack may wait briefly to share a packet with other messages. */
const deferAckFromMs = 2_000;

interface FollowerOptions<Payload> {
  readonly self: AcceptorSelf;
  readonly log: SlotLog<Payload>;
  readonly acceptor: Acceptor<Payload>;
  readonly learner: Learner<Payload>;
  readonly epochs: Epochs<Payload>;
  readonly out: EffectList<Payload>;
  readonly outcome: ReplicaOutcomeBuilder<Payload>;
  readonly isVoter: () => boolean;
  /** Called after following a ballot; ends this node's own attempt under a lower one. */
  readonly yieldTo: (ballot: Ballot) => void;
  readonly recordChosen: (chosen: readonly ChosenEntry<Payload>[]) => void;
}

/** Handles a coordinator's accepts and heartbeats: votes, acknowledges, and advances the commit index. */
export class Follower<Payload> {
  readonly #options: FollowerOptions<Payload>;
  /** The last acknowledged heartbeat, so that a repeated commit notice is not acknowledged again. */
  #answered: { readonly ballot: Ballot; readonly beat: number } | null = null;
  #deferredAck: (() => void) | null = null;

  constructor(options: FollowerOptions<Payload>) {
    this.#options = options;
  }

  onAccept(now: Instant, from: NodeId, message: MessageOfType<Payload, 'accept'>): void {
    const { acceptor, learner, outcome, yieldTo } = this.#options;
    if (!acceptor.onAccept(from, message)) {
      learner.catchUpFrom(now, from, message.committed);
      return;
    }
    yieldTo(message.ballot);
    outcome.heard = { coordinator: from, ballot: message.ballot, pauseMs: null };
    this.#advanceCommit(now, from, message.ballot, message.committed);
  }

  onHeartbeat(now: Instant, from: NodeId, message: MessageOfType<Payload, 'heartbeat'>): void {
    const { log, acceptor, epochs, outcome, yieldTo, isVoter } = this.#options;
    const { ballot, beat, committed } = message;
    const { config } = log;
    const sameEpoch = ballot.epoch === config?.epoch;
    const behind = config === null || ballot.epoch > config.epoch || (sameEpoch && ballot.config > config.id);
    if (ballot.epoch < epochs.floor) return;
    if (from !== ballot.voter || (!behind && !acceptor.onHeartbeat(from, ballot))) return;
    yieldTo(ballot);
    outcome.heard = { coordinator: from, ballot, pauseMs: message.pauseMs ?? 0 };
    this.#advanceCommit(now, from, ballot, committed);
    if (this.#answered?.beat === beat && sameBallot(this.#answered.ballot, ballot)) return;
    this.#answered = { ballot, beat };
    // A voter that lags behind the configuration has not compared the ballot with its promise, and one with a new state
    // directory has forgotten its promise. Neither ack can prove that no quorum follows a higher ballot.
    const seated = !behind && isVoter();
    this.#deferredAck = () => this.#sendAck(from, ballot, beat, seated);
    // A voter acks at once, because its ack vouches for its current promise and may not be true later.
    if (seated || (message.pauseMs ?? 0) < deferAckFromMs) this.flushDeferredAck();
  }

  /**
   * Sends the deferred heartbeat ack. Called on the next input, so that the ack shares a packet with the next request,
   * usually a session renewal.
   */
  flushDeferredAck(): void {
    const deferredAck = this.#deferredAck;
    this.#deferredAck = null;
    deferredAck?.();
  }

  #sendAck(to: NodeId, ballot: Ballot, beat: number, seated: boolean): void {
    const { self, log, out } = this.#options;
    const { incarnation } = self;
    out.send(to, { type: 'heartbeat-ack', ballot, beat, committed: log.committed, incarnation, seated });
  }

  /** Advances the commit index to the coordinator's, using local votes of that ballot and fetching the other entries. */
  #advanceCommit(now: Instant, from: NodeId, ballot: Ballot, committed: Slot): void {
    const { self, log, acceptor, learner, out, recordChosen } = this.#options;
    const before = log.committed;
    while (acceptor.chosenByVote(ballot, committed)) {
      const vote = log.voteAt(slot(log.committed + 1));
      if (vote === undefined) break;
      recordChosen([log.commit(vote.entry)]);
    }
    if (log.committed > before) out.record({ type: 'committed', slot: log.committed });
    if (from !== self.node) learner.catchUpFrom(now, from, committed);
  }
}
