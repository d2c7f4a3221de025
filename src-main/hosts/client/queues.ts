import { types } from 'node:util';
import type { MessageOutcome } from '../../../shared/contract/queues.ts';
import { english } from '../../../shared/language/message.ts';
import { takeMessages } from '../operations/take-messages.ts';
import type { Contract } from './contract.ts';
import type { NodeLink } from './node-link.ts';
import type { Skein } from './skein.ts';

const reasonCharsMax = 400;

export const createQueues = (api: Contract, link: NodeLink): Pick<Skein, 'enqueue' | 'take'> => ({
  enqueue: async (queue, body, { signal, ...fields } = {}) =>
    (await api.queues.put({ queue, messages: [{ ...fields, body }] }, { signal })).count > 0,
  async take(queue, work, { signal, ...unknown } = {}) {
    // A held lock may be passed for its signal.
    const input = { ...unknown, queue, name: undefined, token: undefined };
    for await (const delivery of takeMessages(link.reconnector, input, link.withCloseSignal(signal))) {
      if (!(await delivery.begin())) continue;
      const outcome = await outcomeOf(() => work(delivery.message));
      const loss = await delivery.settle(outcome);
      if (loss !== null) link.warn(english(loss.message));
      if (outcome.type === 'back')
        throw new TypeError('the handler of take() is a generator, whose body would never run');
    }
  },
});

async function outcomeOf(work: () => unknown): Promise<MessageOutcome> {
  try {
    return { type: types.isGeneratorObject(await work()) ? 'back' : 'done' };
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    return { type: 'failed', reason: reason.slice(0, reasonCharsMax) };
  }
}
