/**
 * Tracks the queue messages that this node's clients hold. A client subscribes with `take`, is delivered one message at a
 * time, calls `begin` before working on it, and then "settles" it by reporting the outcome.
 *
 * A message is held under the "lease" of this node's session. If the lease runs out, the swarm gives the message to another
 * client. A client may have its command "guarded", which means that this node stops the command's processes before the
 * message can go elsewhere. If a client dies while it works on a message, that uses up one of the message's tries.
 */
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
/** How many messages those abandonments are counted for. */
const abandonedMax = 1_000;

interface Peer {
  readonly replica: Replica;
  readonly sessionManager: SessionManager;
}

/** One delivery of a message, as clients identify it. */
interface DeliveryRef {
  readonly queue: string;
  readonly id: number;
  /** A fencing token, which tells this delivery from other deliveries of the same message. */
  readonly token: number;
}

interface Delivery {
  readonly peer: Peer;
  readonly taken: QueueDelivery;
  /** Identifies the message among all queues. */
  readonly messageKey: string;
  /** Resolves like `stopped`, but exists from the start, so it can be awaited before the stopping has begun. */
  readonly ended: PromiseWithResolvers<void>;
  /** `settling`: the client has reported an outcome. `revoked`: this node took the message back because of the lease. */
  state: 'delivered' | 'begun' | 'settling' | 'revoked';
  /** The guarded process; null if there is none. A client passes 0 to announce a process that it is about to start. */
  pid: number | null;
  /** Set when the delivery's processes are told to stop. Resolves when they have exited. */
  stopped?: Promise<void>;
}

/** One `take` subscription. */
interface Subscription {
  /**
   * Records that the client is given this message. Returns a marker that the client puts in the environment of its
   * command, by which the guard finds all of the command's processes.
   */
  deliver(taken: QueueDelivery): string;
  /** The client has left: stops its command, then releases its message and its place in the queue. */
  close(): Promise<void>;
}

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

  /**
   * `owner` identifies the subscription among those that wait on the queue. `callsBegin` is the client's promise to call
   * `begin` for each message that it works on.
   */
  subscribe(peer: Peer, queue: QueueName, owner: string, callsBegin: boolean): Subscription {
    let current: Delivery | null = null;
    let deliveredCount = 0;
    const unwatch = peer.sessionManager.onState((state) => {
      const isLeaseInDoubt = state !== 'held';
      if (isLeaseInDoubt && current !== null && current.pid !== null) void this.#revoke(current);
    });
    return {
      deliver: (taken) => {
        // The next message only comes once the previous one has been settled or taken back, so there is nothing to report.
        if (current !== null) void this.#release(current);
        const messageKey = messageKeyOf({ queue, id: taken.message });
        current = { peer, taken, messageKey, ended: Promise.withResolvers(), state: 'delivered', pid: null };
        deliveredCount += 1;
        this.#open.set(deliveryKeyOf(messageKey, taken.token), current);
        return this.#processes.open(messageKey, taken.token);
      },
      close: async () => {
        unwatch();
        if (current !== null) {
          // Without `begin`, it is unknown whether the client was working on the message. Assume so only for its first one.
          // Each later one is sent as soon as the previous one is settled, even if the client was about to leave.
          const mayHaveBegunSilently = !callsBegin && deliveredCount === 1;
          const isFailedTry = this.#recordDisconnect(current, mayHaveBegunSilently) === 'failed-try';
          await this.#release(current);
          if (isFailedTry) report(current, { type: 'failed', reason: consumerDiedReason });
        }
        // Do this even if the session is uncertain: should it survive, nothing else would remove this subscription from the queue.
        const { session } = peer.sessionManager;
        if (session !== null)
          void peer.replica.propose({ type: 'message-unwanted', queue, session, owner }, { timeoutMs: noTimeoutMs });
      },
    };
  }

  /** Returns false if the client must not work on the message. `pid` is as in `Delivery`. */
  begin(ref: DeliveryRef, pid: number | null): boolean {
    const delivery = this.#open.get(deliveryKeyOf(messageKeyOf(ref), ref.token));
    if (delivery === undefined) return false;
    // A client may call again to name its process, even during shutdown. New work does not start then.
    const mayBegin = delivery.state === 'begun' || (delivery.state === 'delivered' && !this.#isDraining);
    if (!mayBegin) return false;
    if (!isLeased(delivery)) {
      void this.#revoke(delivery);
      return false;
    }
    delivery.state = 'begun';
    if (pid === null) return true;

    // With the first guarded process, tell the session not to give up what it holds until the processes have exited.
    if (delivery.pid === null) delivery.peer.sessionManager.trackWork(delivery.ended.promise);
    delivery.pid = pid;
    // This fails if the delivery's processes are already being stopped.
    return this.#processes.add(delivery.messageKey, ref.token, pid);
  }

  /**
   * Resolves when the client's outcome may be logged: unless the message is done, nothing works on it any more. False if its
   * command was stopped because the lease ran out, so that the exit code says nothing about the message.
   */
  async finish(ref: DeliveryRef, outcome: MessageOutcome): Promise<boolean> {
    const delivery = this.#open.get(deliveryKeyOf(messageKeyOf(ref), ref.token));
    if (delivery === undefined) return true;
    // After a sleep or a hang, this call can come before the session's lease timer has fired.
    if (delivery.pid !== null && !isLeased(delivery)) await this.#revoke(delivery);
    if (delivery.state === 'revoked') return false;
    delivery.state = 'settling';
    // A command that succeeded may leave a daemon behind on purpose.
    if (outcome.type === 'done' && delivery.pid !== null)
      this.#processes.forget(delivery.messageKey, ref.token, delivery.pid);
    await this.#stop(delivery);
    return true;
  }

  /** Prepares for shutdown: lets short commands finish, and stops counting client disconnects as failed tries. */
  async drain(): Promise<void> {
    this.#isDraining = true;
    const busy = [...this.#open.values()].filter(({ state }) => state === 'begun');
    const cutPauseShort = new AbortController();
    void Promise.all(busy.map(({ ended }) => ended.promise)).then(() => cutPauseShort.abort());
    await pause(this.#clock, drainMs, cutPauseShort.signal);
  }

  /** Decides whether a client that has left with this message uses up a try, and counts the cases that are uncertain. */
  #recordDisconnect(delivery: Delivery, mayHaveBegunSilently: boolean): 'failed-try' | 'no-penalty' {
    // The message is not to blame for a shutdown or a lost lease.
    if (this.#isDraining || !isLeased(delivery)) return 'no-penalty';
    if (delivery.state === 'begun') return 'failed-try';
    if (delivery.state !== 'delivered' || !mayHaveBegunSilently) return 'no-penalty';

    const times = (this.#abandoned.get(delivery.messageKey) ?? 0) + 1;
    this.#abandoned.set(delivery.messageKey, times);
    evictOldest(this.#abandoned, abandonedMax);
    return times > freeReturns ? 'failed-try' : 'no-penalty';
  }

  /** The lease may be over. If the session survives after all, the message goes back without using up a try. */
  async #revoke(delivery: Delivery): Promise<void> {
    if (delivery.state === 'settling' || delivery.state === 'revoked') return;
    delivery.state = 'revoked';
    await this.#stop(delivery);
    report(delivery, { type: 'back' });
  }

  async #release(delivery: Delivery): Promise<void> {
    this.#open.delete(deliveryKeyOf(delivery.messageKey, delivery.taken.token));
    await this.#stop(delivery);
  }

  #stop(delivery: Delivery): Promise<void> {
    const { messageKey, taken, peer, ended } = delivery;
    delivery.stopped ??= this.#processes.end(messageKey, taken.token, peer.sessionManager.graceMs).then(ended.resolve);
    return delivery.stopped;
  }
}

const messageKeyOf = ({ queue, id }: Omit<DeliveryRef, 'token'>): string => `${id} ${queue}`;
const deliveryKeyOf = (messageKey: string, token: number): string => `${token} ${messageKey}`;

/** Whether the session that took the message is still this node's, and its lease has time left. */
const isLeased = ({ peer: { sessionManager }, taken }: Delivery): boolean =>
  sessionManager.held === taken.session && sessionManager.trustLeftMs() > 0;

function report({ peer, taken: { queue, session, message, token } }: Delivery, outcome: MessageOutcome): void {
  const command = { type: 'message-settled', queue, session, message, token, outcome } as const;
  void peer.replica.propose(command, { timeoutMs: noTimeoutMs });
}
