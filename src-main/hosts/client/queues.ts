import type { Contract } from './contract.ts';
import { resubscribing, type NodeLink } from './node-link.ts';
import { SkeinError } from './skein-error.ts';
import type { Skein } from './skein.ts';

type Outcome = Parameters<Contract['queues']['settle']>[0]['outcome'];

const reasonCharsMax = 400;

export const createQueues = (api: Contract, link: NodeLink): Pick<Skein, 'take'> => ({
  async take(queue, work, { signal } = {}) {
    const until = link.withCloseSignal(signal);
    const subscription = new AbortController();
    let isWorking = false;
    // Finish the current message first: returning it now would have it processed twice.
    const unsubscribe = (): void => {
      if (!isWorking) subscription.abort();
    };
    until.addEventListener('abort', unsubscribe, { once: true });
    if (until.aborted) unsubscribe();
    try {
      const subscribe = () => api.queues.take({ queue, callsBegin: true }, { signal: subscription.signal });
      for await (const message of resubscribing(subscribe, subscription.signal)) {
        // A message that arrived just as the subscription ended has already been returned to the queue.
        if (subscription.signal.aborted) return;
        isWorking = true;
        const delivery = { queue, id: message.id, token: message.token };
        // After `begin`, a message that crashes this process uses up a try. Older nodes have no `begin` and send no
        // mark.
        if (message.mark === undefined || (await api.queues.begin(delivery).then(() => true, ignoreIfReassigned))) {
          const outcome = await outcomeOf(async () => work(message));
          await api.queues.settle({ ...delivery, outcome }).catch(ignoreIfReassigned);
        }
        isWorking = false;
        if (until.aborted) return;
      }
    } finally {
      until.removeEventListener('abort', unsubscribe);
    }
  },
});

async function outcomeOf(work: () => Promise<unknown>): Promise<Outcome> {
  try {
    await work();
    return { type: 'done' };
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    return { type: 'failed', reason: reason.slice(0, reasonCharsMax) };
  }
}

/** After a node restart the message may belong to another consumer, whose outcome counts. Rethrows any other error. */
function ignoreIfReassigned(error: unknown): false {
  const isReassigned =
    error instanceof SkeinError && (error.code === 'precondition-failed' || error.code === 'unknown-outcome');
  if (!isReassigned) throw error;
  return false;
}
