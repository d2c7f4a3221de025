import type { Failure } from '../../../shared/domain/failure.ts';
import type { LockName, NodeId, SessionId, Slot } from '../../../shared/domain/ids.ts';
import type { Role } from '../../../shared/domain/member.ts';
import { isEssential, permissionFor } from '../../core/state-machine/command-table.ts';
import { checkPermission } from '../../core/state-machine/permissions.ts';
import type { NodeMachine } from '../../core/node/node.ts';
import type { NodeEvent } from '../../core/node/messages.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Logger } from '../../ports/logger.ts';
import type { ReadIndex } from '../../runtime/read-index.ts';
import { refusal, type RequestTracker } from '../../runtime/request-tracker.ts';
import { LevelWaiter } from './level-waiter.ts';
import type { ProposeOptions, Replica, ReplicaStatus } from './replica.ts';

export interface NodeReplicaOptions {
  readonly self: NodeId;
  readonly node: NodeMachine;
  readonly requests: RequestTracker;
  readonly reads: ReadIndex;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Returns the reason why only essential commands may be proposed now; null if all are allowed. */
  readonly refusal: () => Failure | null;
  /** This machine's role in the swarm; null if it is no longer a member. */
  readonly role: () => Role | null;
  readonly members: () => ReadonlySet<NodeId>;
}

/** Implements `Replica` for the services on top of the node's state machine, its requests and its read index. */
export class NodeReplica implements Replica {
  readonly self: NodeId;
  readonly #options: NodeReplicaOptions;
  readonly #listeners = new Set<(event: NodeEvent) => void>();
  readonly #levelWaiter: LevelWaiter;

  constructor(options: NodeReplicaOptions) {
    this.self = options.self;
    this.#options = options;
    const levels = () => ({ state: this.state(), members: options.members() });
    this.#levelWaiter = new LevelWaiter({ replica: this, levels, clock: options.clock });
  }

  state(): ReturnType<Replica['state']> {
    return this.#options.node.state;
  }

  hasReached({ token }: Parameters<Replica['hasReached']>[0]): boolean {
    return token <= this.#options.node.committed;
  }

  status(): ReplicaStatus {
    const { role, coordinator, ballot, config, committed, singleCopies, checkpoint, outdated, isSeatKept } =
      this.#options.node;
    return {
      role,
      coordinator: coordinator?.node ?? null,
      ballot: coordinator?.ballot ?? ballot,
      config,
      committed,
      applied: committed,
      isSeatKept,
      singleCopies,
      comparedSlot: checkpoint?.slot ?? null,
      outdated,
    };
  }

  /** This machine's consensus progress, which it would bring into a new recovery epoch. */
  get advance(): NodeMachine['advance'] {
    return this.#options.node.advance;
  }

  /** Requests from ended epochs that the current epoch may not contain. */
  get setAside(): NodeMachine['setAside'] {
    return this.#options.node.setAside;
  }

  propose(command: Parameters<Replica['propose']>[0], options?: ProposeOptions): ReturnType<Replica['propose']> {
    const role = this.#options.role();
    const failure =
      (role === null ? null : checkPermission(role, permissionFor(command))) ??
      (isEssential(command) ? null : this.#options.refusal());
    if (failure !== null) return Promise.resolve(refusal(failure));
    const { requests } = this.#options;
    if (this.#levelWaiter.isReached(command)) return requests.propose(command, options);
    return this.#levelWaiter
      .wait(command, options ?? {})
      .then((tooEarly) => (tooEarly === null ? requests.propose(command, options) : { ok: false, failure: tooEarly }));
  }

  readIndex(signal?: AbortSignal): ReturnType<Replica['readIndex']> {
    return this.#options.reads.readIndex(signal);
  }

  progress(): ReadonlyMap<NodeId, Slot> {
    return this.#options.node.progress;
  }

  leaseLeftMs(session: SessionId): number | null {
    const ttlMs = this.#options.node.state.sessions.get(session)?.ttlMs;
    return ttlMs === undefined ? null : this.#options.node.leaseLeftMs(this.#options.clock.now(), session, ttlMs);
  }

  delayLeftMs(name: LockName, since: Slot, delayMs: number): number | null {
    return this.#options.node.delayLeftMs(this.#options.clock.now(), name, since, delayMs);
  }

  onJobEvent(listener: (event: NodeEvent) => void): () => void {
    return this.onEvent(listener);
  }

  onEvent(listener: (event: NodeEvent) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /**
   * Delivers an event to the listeners. A failing listener must not stop the node. Requests are answered last, so that
   * every listener has seen the event when a proposer resumes.
   */
  dispatch(event: NodeEvent): void {
    for (const listener of [...this.#listeners]) {
      try {
        listener(event);
      } catch (error) {
        this.#options.logger.error('a service failed on an event', {
          event: event.type,
          reason: error instanceof Error ? (error.stack ?? error.message) : String(error),
        });
      }
    }
    this.#options.requests.onEvent(event);
    this.#options.reads.onEvent(event);
  }
}
