import { FailureError, toFailure, failureError, makeFailure, type Failure } from '../../../shared/domain/failure.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import type { Role } from '../../../shared/domain/member.ts';
import { isSameText, type Text } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import { requests } from '../../formats/requests.ts';
import { MailRoute, type MailRouteContext } from './mail-route.ts';
import type { OutboxMessage, MailPayload } from './mail-state.ts';
import type { MailStore } from './mail-store.ts';

export interface OutboxReceipt {
  readonly id: number;
  /** Whether the message is on the recipient's disk. */
  readonly arrived: boolean;
  /** Why the message has not arrived yet. */
  readonly reason: Text;
}

interface Caller {
  readonly id: number;
  /** Whether the caller waits until the message has arrived, however long that takes. */
  readonly waitsIndefinitely: boolean;
  readonly answer: (answer: OutboxReceipt | Failure) => void;
}

export interface OutgoingMailOptions extends MailRouteContext {
  readonly store: MailStore;
  readonly roleOf: (node: NodeId) => Role | null;
  /** Returns the function that removes the listener. */
  readonly onMembersChanged: (listener: () => void) => () => void;
  readonly whyGone: (node: NodeId) => Failure;
  /** Why this machine's disk accepts no new data; null if it does. */
  readonly diskRefusal: () => Failure | null;
  readonly changed: () => void;
}

/** The outbox: stores messages for other machines until they are delivered or withdrawn, and reports the outcome. */
export class OutgoingMail {
  readonly #options: OutgoingMailOptions;
  readonly #routes = new Map<NodeId, MailRoute>();
  readonly #callers = new Set<Caller>();
  /** Why each message is still undelivered, by id. */
  readonly #reasons = new Map<number, Text>();
  readonly #stopping = new AbortController();
  readonly #subscriptions: (() => void)[] = [];

  constructor(options: OutgoingMailOptions) {
    this.#options = options;
  }

  /** Resumes the deliveries that were pending when the node stopped. */
  start(): void {
    const { store, onMembersChanged } = this.#options;
    const resumeRoutes = (): void => {
      for (const to of new Set(store.state.outgoing.values().map((letter) => letter.to))) this.#startRoute(to);
    };
    resumeRoutes();
    this.#subscriptions.push(
      store.onChange((isReloaded) => (isReloaded ? resumeRoutes() : undefined)),
      onMembersChanged(resumeRoutes),
    );
  }

  stop(): void {
    this.#stopping.abort();
    for (const unsubscribe of this.#subscriptions.splice(0)) unsubscribe();
    for (const { answer } of [...this.#callers]) answer(stopped);
  }

  /** Returns why a message is still undelivered; empty while it is being sent. */
  reasonFor({ id }: OutboxMessage): Text {
    return this.#reasons.get(id) ?? '';
  }

  /**
   * Resolves when the message has arrived or, unless `waitsIndefinitely`, as soon as it is clear that it must wait in the
   * outbox. Throws a FailureError if the message is refused, in which case it is not kept.
   */
  async send(
    to: NodeId,
    letter: MailPayload,
    { waitsIndefinitely, signal }: { readonly waitsIndefinitely: boolean; readonly signal: AbortSignal },
  ): Promise<OutboxReceipt> {
    const { store, clock } = this.#options;
    await store.ready();
    const { outgoing, nextId } = store.state;
    const known = [...outgoing.values()].find((each) => each.key === letter.key && each.to === to && !each.isGivenUp);
    const id = known?.id ?? nextId;
    const refusal = known === undefined ? this.#refusal(to, letter) : null;
    if (refusal !== null) throw new FailureError(refusal);
    // A peer that a disk problem has halted still gets requests.
    if (this.#stopping.signal.aborted) throw new FailureError(this.#options.diskRefusal() ?? notRunning);
    const answer = this.#waitForOutcome(id, waitsIndefinitely, signal);
    const written =
      known === undefined
        ? store.commit({ type: 'sending', id, to, at: clock.wall(), isGivenUp: false, ...letter })
        : store.commit();
    // Start sending while the local write is still in progress.
    this.#startRoute(to);
    const [receipt] = await Promise.all([answer, written.catch(notStored)]);
    return receipt;
  }

  /** Withdraws a message that has not arrived yet. */
  async withdraw(id: number): Promise<void> {
    const outgoing = this.#options.store.state.outgoing.get(id);
    if (outgoing !== undefined) await this.#finish([outgoing], withdrawn);
  }

  #refusal(to: NodeId, letter: MailPayload): Failure | null {
    const { self, store, roleOf, nameOf, diskRefusal } = this.#options;
    return (
      requests.deliverMail.who(roleOf(self) ?? 'observer') ??
      diskRefusal() ??
      store.state.checkOutboxLimits({ ...letter, to }, nameOf(to))
    );
  }

  #waitForOutcome(id: number, waitsIndefinitely: boolean, signal: AbortSignal): Promise<OutboxReceipt> {
    return new Promise((resolve, reject) => {
      const leave = (): void => caller.answer(callerLeft);
      const caller: Caller = {
        id,
        waitsIndefinitely,
        answer: (outcome) => {
          this.#callers.delete(caller);
          signal.removeEventListener('abort', leave);
          if ('code' in outcome) reject(new FailureError(outcome));
          else resolve(outcome);
        },
      };
      this.#callers.add(caller);
      signal.addEventListener('abort', leave, { once: true });
      if (signal.aborted) leave();
    });
  }

  #startRoute(to: NodeId): void {
    const activeRoute = this.#routes.get(to);
    if (activeRoute !== undefined) return activeRoute.wake();
    const route = new MailRoute(to, this.#options, {
      pending: () => this.#pendingFor(to),
      arrived: (letters) => this.#finish(letters, null),
      refused: (letters, failure) => this.#refuse(letters, failure),
      postpone: (letters, reason) => this.#postpone(letters, reason),
    });
    this.#routes.set(to, route);
    void route.run(this.#stopping.signal).finally(() => {
      this.#routes.delete(to);
      // A message queued just as the route was finishing has started no new route.
      if (!this.#stopping.signal.aborted && this.#pendingFor(to).length > 0) this.#startRoute(to);
    });
  }

  /** Returns the messages pending for `to`, in order. */
  #pendingFor(to: NodeId): readonly OutboxMessage[] {
    const { store, roleOf, whyGone } = this.#options;
    const pending = [...store.state.outgoing.values()].filter((letter) => letter.to === to && !letter.isGivenUp);
    if (roleOf(to) !== null) return pending;
    // The messages stay for a machine that joins again, but nobody should wait for that.
    const failure = { ...whyGone(to), hint: msg('messaging.staysInOutbox') };
    for (const { id } of pending) this.#notifyCallers(id, failure);
    return [];
  }

  /** Removes messages from the outbox and notifies their callers. A null `failure` means that they have arrived. */
  async #finish(letters: readonly OutboxMessage[], failure: Failure | null): Promise<void> {
    if (letters.length === 0) return;
    const committed = this.#options.store.commit(...letters.map(({ id }) => ({ type: 'sent' as const, id })));
    for (const { id } of letters) this.#notifyCallers(id, failure ?? { id, arrived: true, reason: '' });
    await committed;
  }

  /**
   * Fails and removes the refused messages whose callers want an immediate outcome. The others stay in the outbox for a
   * retry.
   */
  async #refuse(letters: readonly OutboxMessage[], failure: Failure): Promise<void> {
    const nonBlocking = new Set(
      [...this.#callers].filter(({ waitsIndefinitely }) => !waitsIndefinitely).map(({ id }) => id),
    );
    const ended = letters.filter(({ id }) => nonBlocking.has(id));
    const others = letters.filter(({ id }) => !nonBlocking.has(id));
    this.#postpone(others, failure.message);
    await this.#finish(ended, failure);
  }

  #postpone(letters: readonly OutboxMessage[], reason: Text): void {
    const ids = new Set(letters.map(({ id }) => id));
    for (const { id, waitsIndefinitely, answer } of [...this.#callers])
      if (!waitsIndefinitely && ids.has(id)) answer({ id, arrived: false, reason });
    if (letters.every(({ id }) => isSameText(this.#reasons.get(id), reason))) return;
    for (const id of ids) this.#reasons.set(id, reason);
    this.#options.changed();
  }

  #notifyCallers(id: number, answer: OutboxReceipt | Failure): void {
    this.#reasons.delete(id);
    for (const caller of [...this.#callers]) if (caller.id === id) caller.answer(answer);
  }
}

/** The message was already on its way when the disk refused it. */
function notStored(error: unknown): never {
  const { message } = toFailure(error);
  throw failureError('unknown-outcome', message, msg('messaging.checkArrivalFirst'), error);
}

const withdrawn = makeFailure('cancelled', msg('messaging.messageCancelled'));
const callerLeft = makeFailure('cancelled', msg('messaging.stoppedWaiting'));
const notRunning = makeFailure('not-running', msg('status.leavingOrStopping'));
const stopped = makeFailure('unknown-outcome', msg('messaging.deliveryResumes'));
