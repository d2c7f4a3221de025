import type { NodeId } from '../../../shared/domain/ids.ts';
import type { Ballot } from './ballot.ts';
import type { EffectList, PaxosEffect } from './effects.ts';
import type { Snapshot } from './durable-records.ts';
import type { ChosenEntry } from './slot-log.ts';
import type { VoterConfig } from './voters.ts';

/** A live coordinator whose heartbeat or accept this node followed. */
export interface HeardCoordinator {
  readonly coordinator: NodeId;
  readonly ballot: Ballot;
  /** The coordinator's announced idle heartbeat interval; null if the message did not announce one. */
  readonly pauseMs: number | null;
}

/** What only the winner of phase 1 knows about it. For display. */
export interface Victory {
  /** The voters that promised, including the winner. */
  readonly promisedBy: readonly NodeId[];
  /** The latest earlier ballot with a barrier in the log, which the winner may never have followed. */
  readonly predecessor: Ballot | null;
}

/** The results of one step of the replica. */
export interface ReplicaOutcome<Payload> {
  readonly effects: readonly PaxosEffect<Payload>[];
  /** Newly chosen entries, in order. Their effects come after `effects`. */
  readonly chosen: readonly ChosenEntry<Payload>[];
  /** A snapshot that replaces the state; `chosen` then follows it. */
  readonly installed: Snapshot | null;
  /**
   * Set if this machine opened a new epoch, to which `chosen` belongs. A snapshot must cover those entries before
   * anything is sent.
   */
  readonly opened: VoterConfig | null;
  readonly heard: HeardCoordinator | null;
  /** Set if this node's attempt to lead ended: with a phase-1 quorum, or because another node was preferred. */
  readonly attempt: Victory | 'lost' | null;
}

/** Collects the outcome of a step from the acceptor, learner and proposer. */
export class ReplicaOutcomeBuilder<Payload> {
  readonly #out: EffectList<Payload>;
  #chosen: ChosenEntry<Payload>[] = [];
  #installed: Snapshot | null = null;
  opened: VoterConfig | null = null;
  heard: ReplicaOutcome<Payload>['heard'] = null;
  attempt: ReplicaOutcome<Payload>['attempt'] = null;

  constructor(out: EffectList<Payload>) {
    this.#out = out;
  }

  addChosen(one: ChosenEntry<Payload>): void {
    this.#chosen.push(one);
  }

  /** The snapshot supersedes all entries chosen before it. */
  install(snapshot: Snapshot): void {
    this.#installed = snapshot;
    this.#chosen = [];
  }

  /** Returns and clears everything collected since the last call. */
  take(): ReplicaOutcome<Payload> {
    const outcome: ReplicaOutcome<Payload> = {
      effects: this.#out.take(),
      chosen: this.#chosen,
      installed: this.#installed,
      opened: this.opened,
      heard: this.heard,
      attempt: this.attempt,
    };
    this.#chosen = [];
    this.#installed = null;
    this.opened = null;
    this.heard = null;
    this.attempt = null;
    return outcome;
  }
}
