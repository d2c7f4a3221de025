import { randomUUID } from 'node:crypto';
import type { Contract } from './contract.ts';
import { resubscribing, retryIdempotent, type NodeLink } from './node-link.ts';
import { SkeinError } from './skein-error.ts';
import type { MailReceipt, ReceivedMessage, Skein } from './skein.ts';

export const createMail = (api: Contract, link: NodeLink): Pick<Skein, 'send' | 'receive'> => ({
  send(machine, box, body, { wait, signal } = {}): Promise<MailReceipt> {
    // The idempotency key makes retries deliver the message only once.
    const message = { to: machine, box, body, wait, key: randomUUID() };
    return retryIdempotent(() => api.mail.send(message, { signal }));
  },
  receive: (box, { signal } = {}) => receive(api, box, link.withCloseSignal(signal)),
});

async function* receive(api: Contract, box: string, signal: AbortSignal): AsyncGenerator<ReceivedMessage, void, void> {
  for await (const next of resubscribing(() => api.mail.read({ box }, { signal }), signal)) {
    if (next.type !== 'message') continue;
    const { id, from, at, body } = next;
    let isConfirmed = false;
    const confirm = async (): Promise<void> => {
      await retryIdempotent(() => api.mail.confirm({ id }));
      isConfirmed = true;
    };
    yield { id, from: from.name, at: new Date(at), body, confirm };
    if (!isConfirmed) throw notConfirmed(box, id);
  }
}

const notConfirmed = (box: string, id: number): SkeinError =>
  new SkeinError({
    code: 'precondition-failed',
    message: `message ${id} of ${box} was not confirmed`,
    hint: 'Await its confirm() before the next one. To have it again, leave the loop and read anew.',
  });
