import type { NodeProcess } from '../../swarm/node-process.ts';
import { loadClient } from '../rivals/client-libraries.ts';
import { startNatsCluster } from '../rivals/nats.ts';
import { DeliveryTracker, type MessagingClient } from './messaging-client.ts';
import { connect } from '../../../src-main/hosts/client/main.ts';

const topic = 'bench';

/** One client publishes to a topic that has one subscriber on each machine. */
export async function startSkeinTopic(nodes: readonly NodeProcess[]): Promise<MessagingClient> {
  const awaited = new DeliveryTracker();
  const abort = new AbortController();
  const listening: Promise<void>[] = [];
  const clients = await Promise.all(nodes.map(({ home }) => connect({ home })));
  for (const { api } of clients) {
    const news = await api.topics.subscribe({ topic }, { signal: abort.signal });
    await news.next();
    const listen = async (): Promise<void> => {
      for await (const each of news) if (each.type === 'post') awaited.recordDelivery(each.body);
    };
    listening.push(listen());
  }
  const [first] = clients;
  if (first === undefined) throw new Error('a machine was asked for');
  return {
    roundTrip: () => awaited.sendAndWait(nodes.length, (body) => first.api.topics.publish({ topic, body })),
    stop: async () => {
      abort.abort();
      await Promise.allSettled(listening);
      await Promise.all(clients.map((client) => client.close()));
    },
  };
}

interface Connection {
  subscribe(
    subject: string,
    options: { callback: (error: Error | null, message: { string(): string }) => void },
  ): unknown;
  publish(subject: string, data: string): void;
  flush(): Promise<void>;
  close(): Promise<void>;
}

export async function startNatsTopic(folder: string, version: string): Promise<MessagingClient> {
  const { processes, ports } = await startNatsCluster(folder, version);
  const library = loadClient<{ connect(options: object): Promise<Connection> }>('@nats-io/transport-node');
  const connections = await Promise.all(ports.map((port) => library.connect({ servers: [`127.0.0.1:${port}`] })));
  const awaited = new DeliveryTracker();
  for (const connection of connections) {
    connection.subscribe(topic, { callback: (_error, message) => awaited.recordDelivery(message.string()) });
    await connection.flush();
  }
  const ask = (): Promise<void> =>
    awaited.sendAndWait(connections.length, async (text) => connections[0]?.publish(topic, text));
  return {
    roundTrip: ask,
    stop: async () => {
      await Promise.allSettled(connections.map((connection) => connection.close()));
      await Promise.all(processes.map((server) => server.stop()));
    },
  };
}
