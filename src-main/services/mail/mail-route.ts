import { toFailure, toResult, type Failure } from '../../../shared/domain/failure.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import type { Text } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import { requests } from '../../formats/requests.ts';
import { mailBatchMessagesMax, mailBatchCharsMax } from '../../formats/swarm-requests.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Logger } from '../../ports/logger.ts';
import { pause } from '../common/backoff.ts';
import type { PeerRpc } from '../common/peer-rpc.ts';
import type { IncomingMail } from './incoming-mail.ts';
import type { OutboxMessage, MailAcks } from './mail-state.ts';

/** Retry interval for a recipient that is offline or has no space. */
const retryMs = 2_000;
/** A stream that breaks while the machine is connected is tried this many times in quick succession. */
const abortedTriesMax = 3;
const abortedRetryMs = 200;

export interface MailRouteContext {
  readonly self: NodeId;
  readonly incoming: Pick<IncomingMail, 'receive'>;
  readonly rpc: PeerRpc;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly nameOf: (node: NodeId) => string;
  readonly isConnected: (node: NodeId) => boolean;
  /** Why a message might reach a copy of its recipient; null if it would not. */
  readonly whyAmbiguous: (node: NodeId) => Promise<Text | null>;
}

/** How a route gets its messages and reports their outcome. */
export interface MailRouteCallbacks {
  /** Returns the messages still to be delivered, in order. */
  readonly pending: () => readonly OutboxMessage[];
  readonly arrived: (letters: readonly OutboxMessage[]) => Promise<void>;
  readonly refused: (letters: readonly OutboxMessage[], failure: Failure) => Promise<void>;
  /** Called for messages that cannot be delivered now and stay in the outbox. */
  readonly postpone: (letters: readonly OutboxMessage[], reason: Text) => void;
}

/** Delivers the outbox's messages for one machine. */
export class MailRoute {
  readonly #to: NodeId;
  readonly #context: MailRouteContext;
  readonly #callbacks: MailRouteCallbacks;
  /** Remote mailboxes that were recently full. Their messages keep their order and do not hold up other mailboxes. */
  readonly #full = new Map<string, { readonly failure: Failure; readonly until: number }>();
  #abortedTries = 0;
  #woken = new AbortController();

  constructor(to: NodeId, context: MailRouteContext, callbacks: MailRouteCallbacks) {
    this.#to = to;
    this.#context = context;
    this.#callbacks = callbacks;
  }

  /** Signals that there is a new message to deliver. */
  wake(): void {
    this.#woken.abort();
  }

  /** Delivers until no message is pending or `signal` aborts. */
  async run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      this.#woken = new AbortController();
      // First, so that a message which is withdrawn during this wait is not sent.
      const ambiguity = this.#to === this.#context.self ? null : await this.#context.whyAmbiguous(this.#to);
      const pending = this.#callbacks.pending();
      if (pending.length === 0 || signal.aborted) return;
      const delayMs = await this.#deliverOnce(pending, ambiguity, signal).catch((error: unknown) => {
        this.#context.logger.warn('could not deliver mailbox messages', { to: this.#to, reason: String(error) });
        this.#callbacks.postpone(pending, toFailure(error).message);
        return retryMs;
      });
      if (delayMs > 0) await pause(this.#context.clock, delayMs, AbortSignal.any([signal, this.#woken.signal]));
    }
  }

  /** Tries to deliver one batch. Returns how long to wait before the next try. */
  async #deliverOnce(pending: readonly OutboxMessage[], ambiguity: Text | null, signal: AbortSignal): Promise<number> {
    const { self, clock, nameOf, isConnected } = this.#context;
    if (ambiguity !== null) {
      this.#callbacks.postpone(pending, ambiguity);
      return retryMs;
    }
    if (this.#to !== self && !isConnected(this.#to)) {
      this.#abortedTries = 0;
      this.#callbacks.postpone(pending, msg('messaging.machineAway', { machine: nameOf(this.#to) }));
      return retryMs;
    }
    for (const [box, { failure, until }] of this.#full)
      if (until <= clock.now()) this.#full.delete(box);
      else
        await this.#callbacks.refused(
          pending.filter((letter) => letter.box === box),
          failure,
        );
    const letters = nextBatch(pending.filter(({ box }) => !this.#full.has(box)));
    if (letters.length === 0) return retryMs;
    const answers = await this.#sendBatch(letters, signal);
    if (answers === 'aborted' && ++this.#abortedTries < abortedTriesMax) return abortedRetryMs;
    if (answers === 'aborted' || answers === 'late') {
      this.#callbacks.postpone(pending, msg('messaging.machineSilent', { machine: nameOf(this.#to) }));
      return retryMs;
    }
    this.#abortedTries = 0;
    if (answers.some((answer) => answer?.code === 'unknown-outcome')) {
      this.#callbacks.postpone(letters, msg('messaging.machineCannotStore', { machine: nameOf(this.#to) }));
      return retryMs;
    }
    for (const [at, { box }] of letters.entries()) {
      const failure = answers[at] ?? null;
      if (failure !== null) this.#full.set(box, { failure, until: clock.now() + retryMs });
    }
    await this.#callbacks.arrived(letters.filter((_letter, at) => answers[at] === null));
    return 0;
  }

  async #sendBatch(outgoing: readonly OutboxMessage[], stopping: AbortSignal): Promise<MailAcks | 'late' | 'aborted'> {
    const { self, incoming, rpc, logger } = this.#context;
    const letters = outgoing.map(({ key, box, body, isLine }) => ({ key, box, body, isLine }));
    if (this.#to === self) return incoming.receive(self, letters);
    const sent = await toResult(() => rpc.ask(requests.deliverMail, this.#to, { letters }, stopping));
    if (sent.ok) return sent.value.answers.length === letters.length ? sent.value.answers : 'aborted';
    logger.debug('mail was not acknowledged', { to: this.#to, reason: sent.failure.message });
    return sent.failure.code === 'timed-out' || stopping.aborted ? 'late' : 'aborted';
  }
}

/** Returns the longest prefix of `letters` that fits in one batch. */
function nextBatch(letters: readonly OutboxMessage[]): readonly OutboxMessage[] {
  let chars = 0;
  const end = letters.findIndex(({ body }, at) => {
    chars += body.length;
    return at > 0 && (at === mailBatchMessagesMax || chars > mailBatchCharsMax);
  });
  return end < 0 ? letters : letters.slice(0, end);
}
