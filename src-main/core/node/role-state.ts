import type { NodeId } from '../../../shared/domain/ids.ts';
import type { Text } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import { sameBallot, type Ballot } from '../paxos/ballot.ts';
import type { Victory } from '../paxos/replica-outcome.ts';
import type { NodeEvent, NodeRole } from './messages.ts';

export interface KnownCoordinator {
  readonly node: NodeId;
  readonly ballot: Ballot;
}

/** This node's role and known coordinator. Every change emits an event with a reason. */
export class RoleState {
  readonly #emit: (event: NodeEvent) => void;
  #role: NodeRole = 'learner';
  #reason: Text = 'started';
  #coordinator: KnownCoordinator | null = null;

  constructor(emit: (event: NodeEvent) => void) {
    this.#emit = emit;
  }

  get role(): NodeRole {
    return this.#role;
  }

  get coordinator(): KnownCoordinator | null {
    return this.#coordinator;
  }

  /** Returns the ballot under which `node` is known to coordinate; null if it is not the known coordinator. */
  ballotOf(node: NodeId): Ballot | null {
    return this.#coordinator?.node === node ? this.#coordinator.ballot : null;
  }

  setRole(role: NodeRole, ballot: Ballot | null, reason: Text): void {
    this.#reason = reason;
    if (role === this.#role) return;
    this.#role = role;
    this.#emit({ type: 'role-changed', role, ballot, reason });
  }

  /** Returns whether the coordinator or its ballot changed. */
  follow(node: NodeId, ballot: Ballot): boolean {
    const known = this.#coordinator;
    if (known?.node === node && sameBallot(known.ballot, ballot)) return false;
    this.#coordinator = { node, ballot };
    this.#emit({
      type: 'coordinator-changed',
      coordinator: node,
      ballot,
      reason: msg('log.elected'),
    });
    return true;
  }

  /** Records this node as the coordinator. The event carries the reason for its candidacy. */
  coordinate(self: NodeId, ballot: Ballot, victory: Victory): void {
    this.#coordinator = { node: self, ballot };
    this.#emit({ type: 'coordinator-changed', coordinator: self, ballot, reason: this.#reason, victory });
  }

  /** Stops participating, even if this node is a voter. */
  retire(reason: Text): void {
    this.clearCoordinator(reason);
    this.setRole('learner', null, reason);
  }

  clearCoordinator(reason: Text): void {
    if (this.#coordinator === null) return;
    this.#coordinator = null;
    this.#emit({ type: 'coordinator-changed', coordinator: null, ballot: null, reason });
  }
}

/** Maps a replica's phase to the role shown to users. */
export function nodeRoleOf(replica: {
  readonly phase: 'idle' | 'preparing' | 'leading';
  readonly isVoter: boolean;
}): NodeRole {
  if (replica.phase === 'leading') return 'coordinator';
  if (replica.phase === 'preparing') return 'candidate';
  return replica.isVoter ? 'voter' : 'learner';
}
