import { slot, type NodeId, type Slot } from '../../../shared/domain/ids.ts';
import { votesAheadMax } from '../machine/limits.ts';
import { compareBallots, sameBallot, type Ballot } from './ballot.ts';
import type { EffectList } from './effects.ts';
import type { PaxosMessage, RefusalReason } from './messages.ts';
import type { SlotLog } from './slot-log.ts';
import { isVoter } from './voters.ts';

type MessageOfType<Payload, Type extends PaxosMessage<Payload>['type']> = Extract<
  PaxosMessage<Payload>,
  { type: Type }
>;

export interface AcceptorSelf {
  readonly node: NodeId;
  readonly incarnation: string;
}

/**
 * The coordinator that a node hears. `leave` is the ballot that a prepare must cite to show that this coordinator
 * permitted it.
 */
export interface FollowedCoordinator {
  readonly node: NodeId;
  readonly leave: Ballot | null;
}

/**
 * The Paxos acceptor. It never accepts a ballot below one it has promised, even across restarts: each promise and vote
 * is persisted before the reply is sent ("Paxos Made Simple", section 2.2, P1a and the end of 2.2).
 */
export class Acceptor<Payload> {
  readonly #self: AcceptorSelf;
  readonly #log: SlotLog<Payload>;
  readonly #out: EffectList<Payload>;
  #promised: Ballot | null = null;
  #lowestEpoch = 0;

  constructor(self: AcceptorSelf, log: SlotLog<Payload>, out: EffectList<Payload>) {
    this.#self = self;
    this.#log = log;
    this.#out = out;
  }

  get promised(): Ballot | null {
    return this.#promised;
  }

  /** Refuses ballots of lower epochs from now on, after a new epoch was promised. */
  ignoreBelow(epoch: number): void {
    this.#lowestEpoch = Math.max(this.#lowestEpoch, epoch);
  }

  /** Replays a promise or a vote from disk. */
  restore(ballot: Ballot): void {
    if (this.#promised === null || compareBallots(ballot, this.#promised) > 0) this.#promised = ballot;
  }

  /**
   * Persists a candidate's promise to itself before its first prepare is sent; otherwise a restart could reuse the
   * ballot.
   */
  promiseSelf(ballot: Ballot): void {
    this.#promised = ballot;
    this.#out.persist({ type: 'promised', ballot });
    this.#sendPromise(this.#self.node, ballot);
  }

  /**
   * `followed` is the coordinator that this node believes alive, if any. Other candidates are refused while there is
   * one.
   */
  onPrepare(from: NodeId, message: MessageOfType<Payload, 'prepare'>, followed: FollowedCoordinator | null): void {
    const { ballot } = message;
    const reason = this.#refusal(from, ballot);
    if (reason !== null) return this.#refuse(from, ballot, reason);
    // Pre-vote results can go stale while a candidate waits for replies, so leader stickiness needs this refusal too.
    const isPermitted = message.leave !== null && sameBallot(message.leave, followed?.leave ?? null);
    if (followed !== null && followed.node !== from && !isPermitted) {
      return this.#refuse(from, ballot, 'coordinator-alive');
    }
    if (!sameBallot(this.#promised, ballot)) {
      this.#promised = ballot;
      this.#out.persist({ type: 'promised', ballot });
    }
    this.#sendPromise(from, ballot);
  }

  #sendPromise(to: NodeId, ballot: Ballot): void {
    this.#out.send(to, { type: 'promise', ballot, committed: this.#log.committed, votes: this.#log.votes() });
  }

  /**
   * Returns whether the entries were accepted. A learner stores what a sole voter sends it as a voter would, and its
   * answer is counted as a copy, never as a vote.
   */
  onAccept(from: NodeId, message: MessageOfType<Payload, 'accept'>): boolean {
    const { ballot, firstSlot, entries } = message;
    const lastSlot = firstSlot + entries.length - 1;
    const refusal = this.#refusal(from, ballot);
    const effectiveRefusal =
      refusal === 'not-a-voter' && this.#storesBackupCopies(from, ballot) ? this.#outbid(ballot) : refusal;
    const reason = effectiveRefusal ?? (lastSlot > this.#log.committed + votesAheadMax ? 'behind' : null);
    if (reason !== null) {
      this.#refuse(from, ballot, reason);
      return false;
    }
    this.#promised = ballot;
    entries.forEach((entry, index) => {
      this.#log.vote(slot(firstSlot + index), ballot, entry);
    });
    this.#out.persist({ type: 'accepted', ballot, firstSlot, entries });
    this.#out.send(from, { type: 'accepted', ballot, firstSlot, lastSlot: slot(lastSlot) });
    return true;
  }

  /** Following a coordinator raises the durable promise to its ballot. Returns whether the heartbeat was accepted. */
  onHeartbeat(from: NodeId, ballot: Ballot): boolean {
    const reason = this.#refusal(from, ballot);
    if (reason === 'not-a-voter') return true;
    if (reason !== null) {
      this.#refuse(from, ballot, reason);
      return false;
    }
    if (!sameBallot(this.#promised, ballot)) {
      this.#promised = ballot;
      this.#out.persist({ type: 'promised', ballot });
    }
    return true;
  }

  #refusal(from: NodeId, ballot: Ballot): RefusalReason | null {
    const config = this.#log.config;
    if (ballot.epoch < this.#lowestEpoch) return 'stopped';
    if (config === null || ballot.epoch > config.epoch) return 'behind';
    if (ballot.epoch < config.epoch || ballot.config < config.id) return 'stopped';
    if (ballot.config > config.id) return 'behind';
    if (from !== ballot.voter || !isVoter(config, this.#self.node, this.#self.incarnation)) return 'not-a-voter';
    return this.#outbid(ballot);
  }

  #outbid(ballot: Ballot): RefusalReason | null {
    if (this.#promised !== null && compareBallots(ballot, this.#promised) < 0) return 'lower-ballot';
    return null;
  }

  #storesBackupCopies(from: NodeId, ballot: Ballot): boolean {
    const voters = this.#log.config?.voters;
    return from === ballot.voter && voters?.length === 1 && voters[0]?.node === from && from !== this.#self.node;
  }

  #refuse(to: NodeId, ballot: Ballot, reason: RefusalReason): void {
    this.#out.send(to, { type: 'refuse', ballot, reason, promised: this.#promised, committed: this.#log.committed });
  }

  /**
   * Whether the next slot is chosen: it is at most `upTo`, the commit index of `ballot`'s coordinator, and this
   * acceptor voted for it in that ballot.
   */
  chosenByVote(ballot: Ballot, upTo: Slot): boolean {
    const next = slot(this.#log.committed + 1);
    return next <= upTo && sameBallot(this.#log.voteAt(next)?.ballot ?? null, ballot);
  }
}
