import { connect } from '../../../src-main/hosts/client/main.ts';
import { until, type NodeProcess } from '../../swarm/node-process.ts';
import { responsePayload, requestPayload, type MessagingClient } from './messaging-client.ts';

const service = 'answers';

/** Registers a service on one machine and calls it from another, both with `skein/client`. */
export async function startSkeinCalls(asking: NodeProcess, answering: NodeProcess): Promise<MessagingClient> {
  const here = await connect({ home: asking.home });
  const there = await connect({ home: answering.home });
  const offer = await there.offer(service, async (request) => {
    await request.arrayBuffer();
    return new Response(responsePayload);
  });
  const ask = async (): Promise<ArrayBuffer> => {
    const response = await here.call(service, { body: requestPayload });
    if (response.status !== 200) throw new Error(`the call was answered with ${response.status}`);
    return response.arrayBuffer();
  };
  await until('the offer to be known', 15_000, ask);
  return {
    roundTrip: ask,
    stop: async () => {
      await offer.close();
      await Promise.all([here.close(), there.close()]);
    },
  };
}
