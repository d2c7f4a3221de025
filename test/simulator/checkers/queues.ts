import type { AgreedEntry, ReportViolation, Checker } from './checker.ts';

interface Message {
  token: number;
  /** The session that holds the message, or null while it is queued. */
  session: string | null;
  isDone: boolean;
}

/**
 * Checks Q1: a message is held by one consumer at a time, its token only increases, and it is never delivered again
 * once acknowledged as done. Settling it without the latest token changes nothing.
 */
export class QueueChecker implements Checker {
  readonly name = 'queues';
  readonly #fail: ReportViolation;
  readonly #messages = new Map<string, Message>();
  readonly #seen = new Set<string>();

  constructor(fail: ReportViolation) {
    this.#fail = fail;
  }

  onAgreed({ slot, request, result, events }: AgreedEntry): void {
    const isRepeat =
      request !== null && request.sequence > 0 && this.#isRepeat(`${request.client}/${request.sequence}`);
    if (request?.command.type === 'message-settled' && !isRepeat) {
      const { queue, message: id, token, session, outcome } = request.command;
      const message = this.#messages.get(`${queue} ${id}`);
      const isCurrent = message?.session === session && message.token === token && !message.isDone;
      const isRefused = result.type === 'refused';
      if (isCurrent === isRefused && !(isRefused && result.failure.code === 'not-authorised'))
        this.#fail('queues', `slot ${slot}: a word on message ${id} of ${queue} is ${isRefused ? 'refused' : 'taken'}`);
      if (message !== undefined && !isRefused) {
        message.session = null;
        message.isDone = outcome.type === 'done';
      }
    }
    for (const event of events) {
      if (event.type === 'session-ended')
        for (const message of this.#messages.values()) if (message.session === event.session) message.session = null;
      if (event.type !== 'message-taken') continue;
      const name = `${event.queue} ${event.message}`;
      const known = this.#messages.get(name);
      const isSameDelivery = known?.session === event.session && known.token === event.token;
      if (
        known !== undefined &&
        !isSameDelivery &&
        (known.isDone || known.session !== null || event.token <= known.token)
      )
        this.#fail(
          'queues',
          `slot ${slot}: message ${name} is given to ${event.session}, but ${JSON.stringify(known)}`,
        );
      this.#messages.set(name, { token: event.token, session: event.session, isDone: false });
    }
  }

  #isRepeat(name: string): boolean {
    if (this.#seen.has(name)) return true;
    this.#seen.add(name);
    return false;
  }
}
