import type { Contract } from './contract.ts';
import { lasting, type NodeLink } from './node-link.ts';
import { SkeinError } from './skein-error.ts';
import type { Skein } from './skein.ts';

type Outcome = Parameters<Contract['queues']['settle']>[0]['outcome'];

const reasonCharsMax = 400;

export const createQueues = (api: Contract, link: NodeLink): Pick<Skein, 'take'> => ({
  async take(queue, work, { signal } = {}) {
    const until = link.until(signal);
    const leaving = new AbortController();
    let isWorking = false;
    // A message that is worked on is finished first: given back now, it would be done twice.
    const leave = (): void => {
      if (!isWorking) leaving.abort();
    };
    until.addEventListener('abort', leave, { once: true });
    if (until.aborted) leave();
    try {
      const subscribe = () => api.queues.take({ queue, callsBegin: true }, { signal: leaving.signal });
      for await (const message of lasting(subscribe, leaving.signal)) {
        // One that came at the very last has gone back with the subscription.
        if (leaving.signal.aborted) return;
        isWorking = true;
        const delivery = { queue, id: message.id, token: message.token };
        // From `begin` on, a message that brings down this process uses up a try. Older nodes have no `begin`, and send no mark.
        if (message.mark === undefined || (await api.queues.begin(delivery).then(() => true, unlessTaken))) {
          const outcome = await outcomeOf(async () => work(message));
          await api.queues.settle({ ...delivery, outcome }).catch(unlessTaken);
        }
        isWorking = false;
        if (until.aborted) return;
      }
    } finally {
      until.removeEventListener('abort', leave);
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

/** After a restart of the node somebody else may have the message, whose word counts. */
function unlessTaken(error: unknown): false {
  const isTaken =
    error instanceof SkeinError && (error.code === 'precondition-failed' || error.code === 'unknown-outcome');
  if (!isTaken) throw error;
  return false;
}
