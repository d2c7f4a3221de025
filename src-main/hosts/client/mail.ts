import { randomUUID } from 'node:crypto';
import { sendReport } from '../operations/cancellation.ts';
import type { Cancellable, Contract } from './contract.ts';
import { framesOf, retryIdempotent, unconfirmed, type NodeLink } from './node-link.ts';
import { SkeinError } from './skein-error.ts';
import type { MailReceipt, ReceivedMessage, Skein } from './skein.ts';
import { HandlerScope } from './unchecked-failures.ts';

export const createMail = (api: Contract, link: NodeLink): Pick<Skein, 'send' | 'receive'> => ({
  send(machine, box, body, { signal, key = randomUUID(), ...options } = {}): Promise<MailReceipt> {
    // The idempotency key makes retries deliver the message only once.
    const message = { ...options, to: machine, box, body, key };
    const sent =
      options.wait === true
        ? link.reconnector.run(link.withCloseSignal(signal), ({ client }) =>
            client.mail.send(message, signal && { signal }),
          )
        : retryIdempotent(() => api.mail.send(message, { signal }));
    return sent.catch(unconfirmed('mail.send'));
  },
  receive: (box, options) =>
    enteringScopes(receive(api, link, box, link.withCloseSignal(link.signalOf('receive', options)))),
});

interface ScopedMessage {
  readonly message: ReceivedMessage;
  readonly scope: HandlerScope;
}

/** Makes a loop's body the handler of each message. A generator runs outside its loop's context, but the loop itself reads `value`. */
function enteringScopes(messages: AsyncGenerator<ScopedMessage, void, void>): AsyncIterableIterator<ReceivedMessage> {
  return {
    [Symbol.asyncIterator]() {
      return this;
    },
    async next() {
      const next = await messages.next();
      if (next.done === true) return next;
      return {
        done: false,
        get value() {
          next.value.scope.enter();
          return next.value.message;
        },
      };
    },
    async return() {
      await messages.return();
      return { done: true, value: undefined };
    },
  };
}

async function* receive(
  api: Contract,
  link: NodeLink,
  box: string,
  signal: AbortSignal,
): AsyncGenerator<ScopedMessage, void, void> {
  for await (const next of framesOf(() => api.mail.read({ box }, { signal }), signal)) {
    if (next.type !== 'message') continue;
    const { id, from, at, body } = next;
    const scope = new HandlerScope();
    let isConfirmed = false;
    const confirm = async (options: Cancellable = {}): Promise<void> => {
      scope.finish();
      // A reader that has been told to stop may still confirm its last message.
      await sendReport(signal, link.signalOf('confirm', options), (limit) =>
        link.reconnector.retry(limit, ({ client }) => client.mail.confirm({ id }, { signal: limit })),
      ).catch(unconfirmed('mail.confirm'));
      isConfirmed = true;
    };
    yield { message: { id, from: from.name, at: new Date(at), body, confirm }, scope };
    if (!isConfirmed) throw notConfirmed(box, id);
  }
}

const notConfirmed = (box: string, id: number): SkeinError =>
  new SkeinError({
    code: 'precondition-failed',
    message: `message ${id} of ${box} was not confirmed`,
    hint: 'Await its confirm() before the next one. To have it again, leave the loop and read anew.',
  });
