import { evictOldest } from '../../../shared/domain/collections.ts';
import type { QueueName } from '../../../shared/domain/ids.ts';
import type { MessageOutcome } from '../../core/queues/commands.ts';
import { consumerDiedReason, type QueueDelivery } from '../../core/queues/records.ts';
import type { Clock } from '../../ports/clock.ts';
import type { ProcessGuard } from '../../ports/process-runner.ts';
import { pause } from '../common/backoff.ts';
import { GuardedProcesses } from '../locks/guarded-processes.ts';
import { noTimeoutMs, type Replica } from '../replica/replica.ts';
import type { SessionManager } from '../replica/session-manager.ts';

/** How long a stopping node waits for messages in progress to be settled. */
const drainMs = 2_000;
/** How often a client that never calls `begin` may abandon the same message before that counts as a failed try. */
const freeReturns = 2;
const abandonedMax = 1_000;

interface Peer {
  readonly replica: Replica;
  readonly sessionManager: SessionManager;
}

/** One delivery of a message, as clients identify it. */
interface DeliveryRef {
  readonly queue: string;
  readonly id: number;
  readonly token: number;
}

interface Delivery {
  readonly peer: Peer;
  readonly taken: QueueDelivery;
  /** Identifies the message among all queues. */
  readonly name: string;
  readonly over: PromiseWithResolvers<void>;
  state: 'delivered' | 'begun' | 'settling' | 'revoked';
  /** The process that works on the message; 0 while it is about to start, null if none is guarded. */
  pid: number | null;
  /** Resolves when the delivery's processes have exited. */
  stopped?: Promise<void>;
}

/** One `take` subscription. */
interface Subscription {
  /** Records that the client is given this message. Returns the mark for the processes that will work on it. */
  deliver(taken: QueueDelivery): string;
  /** The client has left: stops its command, then releases its message and its place in the queue. */
  close(): Promise<void>;
}

/**
 * The messages that this node's clients hold. Ensures that a guarded command is gone before its message can go to another taker,
 * and that a message whose taker dies uses up a try.
 */
export class MessageDeliveries {
  readonly #processes: GuardedProcesses;
  readonly #clock: Clock;
  readonly #open = new Map<string, Delivery>();
  /** How often each message was abandoned by clients that never call `begin`, oldest first. */
  readonly #abandoned = new Map<string, number>();
  #isDraining = false;

  constructor(guard: ProcessGuard, clock: Clock) {
    this.#processes = new GuardedProcesses(guard);
    this.#clock = clock;
  }

  subscribe(peer: Peer, queue: QueueName, owner: string, callsBegin: boolean): Subscription {
    let current: Delivery | null = null;
    let count = 0;
    const unwatch = peer.sessionManager.onState((state) => {
      if (state !== 'held' && current !== null && current.pid !== null) void this.#revoke(current);
    });
    return {
      deliver: (taken) => {
        if (current !== null) void this.#release(current);
        const name = nameOf({ queue, id: taken.message });
        current = { peer, taken, name, over: Promise.withResolvers(), state: 'delivered', pid: null };
        count += 1;
        this.#open.set(keyOf(name, taken.token), current);
        return this.#processes.open(name, taken.token);
      },
      close: async () => {
        unwatch();
        if (current !== null) {
          // Only the first message is suspect: later ones are prefetched, and a client that wanted just one never reads
          // them.
          const hasDied = this.#hasDied(current, !callsBegin && count === 1);
          await this.#release(current);
          if (hasDied) report(current, { type: 'failed', reason: consumerDiedReason });
        }
        // Do this even if the session is uncertain: should it survive, nothing else would remove this taker.
        const { session } = peer.sessionManager;
        if (session !== null)
          void peer.replica.propose({ type: 'message-unwanted', queue, session, owner }, { timeoutMs: noTimeoutMs });
      },
    };
  }

  /** Returns false if the client must not work on the message. `pid` is as in `Delivery`. */
  begin(ref: DeliveryRef, pid: number | null): boolean {
    const delivery = this.#open.get(keyOf(nameOf(ref), ref.token));
    if (delivery?.state !== 'begun' && (delivery?.state !== 'delivered' || this.#isDraining)) return false;
    if (!isLeased(delivery)) {
      void this.#revoke(delivery);
      return false;
    }
    delivery.state = 'begun';
    if (pid === null) return true;
    if (delivery.pid === null) delivery.peer.sessionManager.trackWork(delivery.over.promise);
    delivery.pid = pid;
    return this.#processes.add(delivery.name, ref.token, pid);
  }

  /**
   * Resolves when the client's outcome may be logged: unless the message is done, nothing works on it any more. False if its
   * command was stopped because the lease ran out, so that the exit code says nothing about the message.
   */
  async finish(ref: DeliveryRef, outcome: MessageOutcome): Promise<boolean> {
    const delivery = this.#open.get(keyOf(nameOf(ref), ref.token));
    if (delivery === undefined) return true;
    // After a sleep or a hang, this call can come before the session's lease timer has fired.
    if (delivery.pid !== null && !isLeased(delivery)) await this.#revoke(delivery);
    if (delivery.state === 'revoked') return false;
    delivery.state = 'settling';
    // A command that succeeded may leave a daemon behind on purpose.
    if (outcome.type === 'done' && delivery.pid !== null)
      this.#processes.forget(delivery.name, ref.token, delivery.pid);
    await this.#stop(delivery);
    return true;
  }

  /** Prepares for shutdown: lets short commands finish, and stops counting client disconnects as failed tries. */
  async drain(): Promise<void> {
    this.#isDraining = true;
    const busy = [...this.#open.values()].filter(({ state }) => state === 'begun');
    const drained = new AbortController();
    void Promise.all(busy.map(({ over }) => over.promise)).then(() => drained.abort());
    await pause(this.#clock, drainMs, drained.signal);
  }

  #hasDied(delivery: Delivery, isSuspect: boolean): boolean {
    if (this.#isDraining || !isLeased(delivery)) return false;
    if (delivery.state !== 'delivered' || !isSuspect) return delivery.state === 'begun';
    const times = (this.#abandoned.get(delivery.name) ?? 0) + 1;
    this.#abandoned.set(delivery.name, times);
    evictOldest(this.#abandoned, abandonedMax);
    return times > freeReturns;
  }

  /** The lease may be over. If the session survives after all, the message goes back without using up a try. */
  async #revoke(delivery: Delivery): Promise<void> {
    if (delivery.state === 'settling' || delivery.state === 'revoked') return;
    delivery.state = 'revoked';
    await this.#stop(delivery);
    report(delivery, { type: 'back' });
  }

  async #release(delivery: Delivery): Promise<void> {
    this.#open.delete(keyOf(delivery.name, delivery.taken.token));
    await this.#stop(delivery);
  }

  #stop(delivery: Delivery): Promise<void> {
    const { name, taken, peer, over } = delivery;
    return (delivery.stopped ??= this.#processes
      .end(name, taken.token, peer.sessionManager.graceMs)
      .then(over.resolve));
  }
}

const nameOf = ({ queue, id }: Omit<DeliveryRef, 'token'>): string => `${id} ${queue}`;
const keyOf = (name: string, token: number): string => `${token} ${name}`;

const isLeased = ({ peer: { sessionManager }, taken }: Delivery): boolean =>
  sessionManager.held === taken.session && sessionManager.trustLeftMs() > 0;

function report({ peer, taken: { queue, session, message, token } }: Delivery, outcome: MessageOutcome): void {
  const command = { type: 'message-settled', queue, session, message, token, outcome } as const;
  void peer.replica.propose(command, { timeoutMs: noTimeoutMs });
}
