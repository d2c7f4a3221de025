import type { MessageOutcome, TakenMessage } from '../../../shared/contract/queues.ts';
import { quoteShellArgument } from '../../../shared/domain/shell-quote.ts';
import type { Failure } from '../../../shared/domain/failure.ts';
import { msg } from '../../../shared/language/msg.ts';
import { Cancellation, sendReport } from './cancellation.ts';
import type { Connection, Reconnector } from './reconnector.ts';

/**
 * Yields a queue's messages until `signal` aborts. It never unsubscribes while the caller holds one, which the node would
 * take for a crashed consumer.
 */
export async function* takeMessages(
  reconnector: Reconnector,
  input: { readonly queue: string },
  signal: AbortSignal,
): AsyncGenerator<Delivery, void, void> {
  const subscription = new Cancellation(signal);
  async function* subscribe(node: Connection): AsyncGenerator<Delivery> {
    const messages = await node.client.queues.take({ ...input, callsBegin: true }, { signal: subscription.signal });
    for await (const message of messages)
      yield new Delivery(message, { reconnector, node, queue: input.queue, signal });
  }
  try {
    for await (const delivery of reconnector.follow(subscription.signal, subscribe)) {
      // A message that arrived just as the subscription ended has already been returned to the queue.
      if (subscription.signal.aborted) return;
      subscription.detach();
      yield delivery;
      subscription.attach();
    }
  } finally {
    subscription.end();
  }
}

interface Consumer {
  readonly reconnector: Reconnector;
  readonly node: Connection;
  readonly queue: string;
  readonly signal: AbortSignal;
}

/** A message in the hands of a consumer. */
export class Delivery {
  readonly message: TakenMessage;
  /** Aborts when the node is gone, and the message with it. */
  readonly lost: AbortSignal;
  readonly #consumer: Consumer;
  readonly #reference: { readonly queue: string; readonly id: number; readonly token: number };

  constructor(message: TakenMessage, consumer: Consumer) {
    this.message = message;
    this.lost = consumer.node.lost;
    this.#consumer = consumer;
    this.#reference = { queue: consumer.queue, id: message.id, token: message.token };
  }

  /** From now on, a crash of this process uses up a try. Returns false if the message must not be worked on. */
  async begin(process: { readonly guard?: boolean; readonly pid?: number } = {}): Promise<boolean> {
    const { queues } = this.#consumer.node.client;
    return (await this.#report((signal) => queues.begin({ ...this.#reference, ...process }, { signal }))) === null;
  }

  /** Waits for a majority if need be. Returns null, or why the outcome may not count. */
  settle(outcome: MessageOutcome): Promise<Failure | null> {
    const { queues } = this.#consumer.node.client;
    return this.#report((signal) => queues.settle({ ...this.#reference, outcome }, { signal }));
  }

  #report(call: (signal: AbortSignal) => Promise<object>): Promise<Failure | null> {
    const { reconnector } = this.#consumer;
    return sendReport(this.#consumer.signal, this.lost, async (signal) => {
      try {
        await reconnector.retry(signal, () => call(signal));
        return null;
      } catch (error) {
        if (signal.aborted) return unconfirmed(this.#reference);
        if (!reconnector.hasCode(error, 'precondition-failed', 'not-found')) throw error;
        return reconnector.access.failureOf(error);
      }
    });
  }
}

const unconfirmed = ({ id, queue }: { readonly id: number; readonly queue: string }): Failure => ({
  code: 'not-running',
  message: `Message ${id} of “${queue}” may go back to the queue: the node stopped or did not answer.`,
  hint: msg('messaging.mayBeProcessedTwice'),
});

/** For a consumer that stops because a program is missing, which the message may have named. */
export const removalHint = (queue: string, id: number): string =>
  `If the message is at fault, remove it: skein queue remove ${quoteShellArgument(queue)} ${id}`;
