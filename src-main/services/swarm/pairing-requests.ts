import type { EndedPairing, PairingRequest } from '../../../shared/contract/swarm.ts';
import { fail, ok, type Result } from '../../../shared/domain/failure.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import type { Role, PairingAnswer } from '../../../shared/domain/member.ts';
import type { Unrendered } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { WordComparison } from '../../swarm/pairing-protocol.ts';

/** A machine that waits for a user to approve the pairing. */
export interface WaitingMachine extends WordComparison {
  readonly id: string;
  /** The other machine's identity, as its connection has proved it. */
  readonly member: NodeId;
  readonly name: string;
  readonly os: string;
  readonly role: Role;
  readonly at: number;
  /** The swarm that this machine would join; absent if the other machine is the one asking to join. */
  readonly swarm?: string;
  readonly hasLink?: boolean;
  /** Resolves once the machine has joined, or with the reason why it has not. */
  readonly outcome: Promise<Result<null>>;
}

interface PendingRequest {
  readonly machine: WaitingMachine;
  readonly answer: (admit: PairingAnswer) => void;
  agreed: boolean;
}

type Leaves = Unrendered<PairingRequest>['leaves'];

/** As many machines as one invitation can admit. */
const openMax = 100;
const endedMax = 20;

/** The pairing requests that wait for this machine's user to decide. */
export class PairingRequests {
  readonly #open = new Map<string, PendingRequest>();
  #ended: Unrendered<EndedPairing>[] = [];
  readonly #changed: () => void;
  readonly #leftBehind: () => Leaves;

  /** `leftBehind` says what joining a swarm would cost this machine now. */
  constructor(changed: () => void, leftBehind: () => Leaves = () => undefined) {
    this.#changed = changed;
    this.#leftBehind = leftBehind;
  }

  list(): Unrendered<PairingRequest>[] {
    return [...this.#open.values()].map(({ machine: { outcome: _, ...machine }, agreed }) => ({
      ...machine,
      words: [...machine.words],
      leaves: machine.swarm === undefined ? undefined : this.#leftBehind(),
      ...(agreed ? { agreed } : {}),
    }));
  }

  /** The latest requests that are no longer listed, newest first. */
  ended(): Unrendered<EndedPairing>[] {
    return this.#ended;
  }

  memberOf(id: string): NodeId | undefined {
    return this.#open.get(id)?.machine.member;
  }

  /**
   * An approval resolves once the machine has joined, or with the reason why it has not. Fails with `not-found` if the
   * request has ended already.
   */
  async decide(id: string, admit: PairingAnswer, force = false): Promise<Result<null>> {
    const open = this.#open.get(id);
    if (open === undefined) {
      const { failure } = this.#ended.find((ended) => ended.id === id) ?? {};
      return fail(
        'not-found',
        failure?.message ?? msg('swarm.requestGone'),
        failure?.hint ?? msg('swarm.maybeAnswered'),
      );
    }
    // A program that approves every request expects to admit machines, not to give up its swarm.
    const leaves = admit && !force && open.machine.swarm !== undefined ? this.#leftBehind() : undefined;
    if (leaves !== undefined) return fail('precondition-failed', leaves.notice, msg('left.approveAnyway', { id }));
    open.answer(admit);
    return admit ? open.machine.outcome : ok(null);
  }

  /** Resolves with the user's decision, or false once the other machine goes away. */
  confirm(machine: WaitingMachine, signal: AbortSignal): Promise<PairingAnswer> {
    if (this.#open.size >= openMax || signal.aborted) return Promise.resolve(false);
    return new Promise((resolve) => {
      const close = (result: Result<null>): void => {
        if (!this.#open.delete(machine.id)) return;
        const ended = { id: machine.id, failure: result.ok ? undefined : result.failure };
        this.#ended = [ended, ...this.#ended].slice(0, endedMax);
        signal.removeEventListener('abort', leave);
        this.#changed();
      };
      const leave = (): void => resolve(false);
      const answer = (admit: PairingAnswer): void => {
        resolve(admit);
        if (!admit) return close(ok(null));
        // The request stays listed until the machine has joined.
        open.agreed = true;
        this.#changed();
      };
      const open = { machine, answer, agreed: false };
      signal.addEventListener('abort', leave, { once: true });
      this.#open.set(machine.id, open);
      void machine.outcome.then(close);
      this.#changed();
    });
  }
}
