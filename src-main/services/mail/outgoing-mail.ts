import { FailureError, fail, type Failure } from '../../../shared/domain/failure.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import type { Role } from '../../../shared/domain/member.ts';
import { memberRemoved } from '../common/removal.ts';
import type { SentLetter } from './mail-line.ts';
import { MailRoute, type RouteWorld } from './mail-route.ts';
import type { Outgoing } from './mail-state.ts';
import type { MailStore } from './mail-store.ts';
import { Overdue } from './overdue.ts';

const dayMs = 24 * 3_600_000;
/** A machine that is away for longer does not get it any more. */
const underwayMsMax = 7 * dayMs;
/** For so long people can see that. */
const givenUpMsMax = 30 * dayMs;

export interface Receipt {
  readonly id: number;
  /** The other machine has it on its disk. */
  readonly arrived: boolean;
  /** Why not yet. */
  readonly reason: string;
}

interface Caller {
  readonly id: number;
  /** Waits until it has arrived, however long that takes. */
  readonly isPatient: boolean;
  readonly answer: (answer: Receipt | Failure) => void;
}

export interface OutgoingMailOptions extends RouteWorld {
  readonly store: MailStore;
  readonly roleOf: (node: NodeId) => Role | null;
  /** Why this machine's disk takes nothing new; null when it does. */
  readonly diskRefusal: () => Failure | null;
  readonly changed: () => void;
}

/** Messages for other machines: they wait here until they are there, and whoever sent them is told. */
export class OutgoingMail {
  readonly #options: OutgoingMailOptions;
  readonly #routes = new Map<NodeId, MailRoute>();
  readonly #callers = new Set<Caller>();
  /** Why messages are still here. */
  readonly #reasons = new Map<number, string>();
  readonly #stopping = new AbortController();
  readonly #underway: Overdue;

  constructor(options: OutgoingMailOptions) {
    this.#options = options;
    this.#underway = new Overdue(options.clock, underwayMsMax);
  }

  /** Goes on with what was under way when this machine stopped. */
  start(): void {
    const { store } = this.#options;
    const goOn = (): void => {
      for (const { to } of store.state.outgoing.values()) this.#go(to);
    };
    goOn();
    store.onChange((isReadAnew) => (isReadAnew ? goOn() : undefined));
  }

  stop(): void {
    this.#stopping.abort();
    for (const { answer } of [...this.#callers]) answer(stopped);
  }

  /** Why a message is still here; empty while it is on its way. */
  reasonFor(outgoing: Outgoing): string {
    return outgoing.isGivenUp ? this.#whyGivenUp(outgoing).message : (this.#reasons.get(outgoing.id) ?? '');
  }

  /** The reason is not stored. Only a removal ends a message early, even if its recipient has joined again since. */
  #whyGivenUp({ to, at }: Outgoing): Failure {
    const { clock, roleOf, nameOf } = this.#options;
    return roleOf(to) === null || clock.wall() - at < underwayMsMax ? memberRemoved(nameOf(to)) : notInTime;
  }

  /**
   * Resolves when the message has arrived, or, unless the caller is patient, when it is clear that it cannot now and waits here.
   * Throws a FailureError where it was refused; then nothing of it stays.
   */
  async send(
    to: NodeId,
    letter: SentLetter,
    { isPatient, signal }: { readonly isPatient: boolean; readonly signal: AbortSignal },
  ): Promise<Receipt> {
    const { store, clock } = this.#options;
    await store.ready();
    const { outgoing, nextId } = store.state;
    const known = [...outgoing.values()].find(({ key, isGivenUp }) => key === letter.key && !isGivenUp);
    const id = known?.id ?? nextId;
    const refusal = known === undefined ? this.#refusal(letter.body) : null;
    if (refusal !== null) throw new FailureError(refusal);
    const answer = this.#answerTo(id, isPatient, signal);
    const written =
      known === undefined
        ? store.commit({ type: 'sending', id, to, at: clock.wall(), isGivenUp: false, ...letter })
        : store.commit();
    // It leaves while it is still being written here.
    this.#go(to);
    const [receipt] = await Promise.all([answer, written]);
    return receipt;
  }

  /** Takes it back, unless it has arrived. Answers whether it was still here. */
  async withdraw(id: number): Promise<boolean> {
    const outgoing = this.#options.store.state.outgoing.get(id);
    if (outgoing !== undefined) await this.#end([outgoing], takenBack);
    return outgoing !== undefined;
  }

  #refusal(body: string): Failure | null {
    const { self, store, roleOf, diskRefusal } = this.#options;
    const role = roleOf(self);
    if (role === null || role === 'observer') return mayNotSend;
    return diskRefusal() ?? store.state.outgoingFullness(body);
  }

  #answerTo(id: number, isPatient: boolean, signal: AbortSignal): Promise<Receipt> {
    return new Promise((resolve, reject) => {
      const leave = (): void => caller.answer(left);
      const caller: Caller = {
        id,
        isPatient,
        answer: (said) => {
          this.#callers.delete(caller);
          signal.removeEventListener('abort', leave);
          if ('code' in said) reject(new FailureError(said));
          else resolve(said);
        },
      };
      this.#callers.add(caller);
      signal.addEventListener('abort', leave, { once: true });
      if (signal.aborted) leave();
    });
  }

  #go(to: NodeId): void {
    const underway = this.#routes.get(to);
    if (underway !== undefined) return underway.wake();
    const route = new MailRoute(to, this.#options, {
      left: () => this.#leftFor(to),
      arrived: (letters) => this.#end(letters, null),
      refused: (letters, failure) => this.#refuse(letters, failure),
      stay: (letters, reason) => this.#stay(letters, reason),
    });
    this.#routes.set(to, route);
    void route.run(this.#stopping.signal).finally(() => {
      this.#routes.delete(to);
      // One that came at the very end found the route still there.
      if (!this.#stopping.signal.aborted && this.#leftFor(to).length > 0) this.#go(to);
    });
  }

  /** In their order. Messages that are overdue or for a removed member are given up, and forgotten after a while. */
  #leftFor(to: NodeId): readonly Outgoing[] {
    const { store, clock, logger, roleOf } = this.#options;
    const all = [...store.state.outgoing.values()];
    const waiting = all.filter(({ isGivenUp }) => !isGivenUp);
    const late = roleOf(to) === null ? waiting.filter((outgoing) => outgoing.to === to) : this.#underway.among(waiting);
    const oldest = clock.wall() - givenUpMsMax;
    const forgotten = all.filter(({ isGivenUp, at }) => isGivenUp && at < oldest);
    if (late.length + forgotten.length > 0)
      store
        .commit(
          ...late.map((outgoing) => ({ ...outgoing, type: 'sending' as const, body: '', isGivenUp: true })),
          ...forgotten.map(({ id }) => ({ type: 'sent' as const, id })),
        )
        .catch((error: unknown) => logger.warn('old messages stay', { reason: String(error) }));
    for (const outgoing of late) this.#tell(outgoing.id, this.#whyGivenUp(outgoing));
    return all.filter((outgoing) => outgoing.to === to && !outgoing.isGivenUp && !late.includes(outgoing));
  }

  /** Nothing of them stays here; null: they have arrived. */
  async #end(letters: readonly Outgoing[], failure: Failure | null): Promise<void> {
    if (letters.length === 0) return;
    const noted = this.#options.store.commit(...letters.map(({ id }) => ({ type: 'sent' as const, id })));
    for (const { id } of letters) this.#tell(id, failure ?? { id, arrived: true, reason: '' });
    await noted;
  }

  /** Whoever waits for a quick answer is told, and nothing of it stays. What others left here is tried again. */
  async #refuse(letters: readonly Outgoing[], failure: Failure): Promise<void> {
    const hurried = new Set([...this.#callers].filter(({ isPatient }) => !isPatient).map(({ id }) => id));
    const [ended, others] = [letters.filter(({ id }) => hurried.has(id)), letters.filter(({ id }) => !hurried.has(id))];
    this.#stay(others, failure.message);
    await this.#end(ended, failure);
  }

  #stay(letters: readonly Outgoing[], reason: string): void {
    const ids = new Set(letters.map(({ id }) => id));
    for (const { id, isPatient, answer } of [...this.#callers])
      if (!isPatient && ids.has(id)) answer({ id, arrived: false, reason });
    if (letters.every(({ id }) => this.#reasons.get(id) === reason)) return;
    for (const id of ids) this.#reasons.set(id, reason);
    this.#options.changed();
  }

  #tell(id: number, answer: Receipt | Failure): void {
    this.#reasons.delete(id);
    for (const caller of [...this.#callers]) if (caller.id === id) caller.answer(answer);
  }
}

const mayNotSend = fail('not-authorised', 'Observers may not send.', 'Ask an admin for another role.').failure;
const takenBack = fail('cancelled', 'The message was taken back.').failure;
const left = fail('cancelled', 'Nobody waits for the answer any more. The message goes on its way.').failure;
const notInTime = fail('timed-out', 'It could not be brought there within a week.', 'Send it again.').failure;
const stopped = fail('not-running', 'This machine stops. The message goes on when it is started again.').failure;
