import { until, type NodeProcess } from '../../swarm/node-process.ts';
import { loadClient } from '../rivals/client-libraries.ts';
import { startNatsCluster } from '../rivals/nats.ts';
import { DeliveryTracker, type MessagingClient } from './messaging-client.ts';

/** Number of consumers, spread over the machines. */
const consumerCount = 16;
const queue = 'bench';

/** Each message is enqueued, taken and acknowledged, and each step is written to the log on three machines' disks. */
export async function startSkeinQueue(nodes: readonly NodeProcess[]): Promise<MessagingClient> {
  const awaited = new DeliveryTracker();
  const abort = new AbortController();
  const take = async ({ api }: NodeProcess): Promise<void> => {
    const messages = await api.queues.take({ queue }, { signal: abort.signal });
    for await (const { id, token, body } of messages) {
      await api.queues.settle({ queue, id, token, outcome: { type: 'done' } });
      awaited.recordDelivery(body);
    }
  };
  const [first] = nodes;
  if (first === undefined) throw new Error('a machine was asked for');
  const ask = (): Promise<void> =>
    awaited.sendAndWait(1, (body) => first.api.queues.put({ queue, messages: [{ body }] }));
  const whole = ask();
  const taking = Array.from({ length: consumerCount }, (_, at) => take(nodes[at % nodes.length] ?? first));
  await whole;
  return {
    roundTrip: ask,
    stop: async () => {
      abort.abort();
      await Promise.allSettled(taking);
    },
  };
}

interface Connection {
  close(): Promise<void>;
}
interface Taken {
  string(): string;
  ackAck(): Promise<boolean>;
}
interface Library {
  connect(options: object): Promise<Connection>;
  jetstream(connection: Connection): {
    publish(subject: string, data: string): Promise<unknown>;
    readonly consumers: {
      get(stream: string, name: string): Promise<{ consume(options: object): Promise<AsyncIterable<Taken>> }>;
    };
  };
  jetstreamManager(connection: Connection): Promise<{
    readonly streams: { add(config: object): Promise<unknown> };
    readonly consumers: { add(stream: string, config: object): Promise<unknown> };
  }>;
}

/** Uses a JetStream stream of three replicas. The server confirms each acknowledgement too. */
export async function startNatsQueue(folder: string, version: string): Promise<MessagingClient> {
  const { processes, ports } = await startNatsCluster(folder, version);
  const library: Library = {
    ...loadClient<Pick<Library, 'connect'>>('@nats-io/transport-node'),
    ...loadClient<Pick<Library, 'jetstream' | 'jetstreamManager'>>('@nats-io/jetstream'),
  };
  const connections = await Promise.all(
    ports.map((port) => library.connect({ servers: [`127.0.0.1:${port}`], maxReconnectAttempts: -1 })),
  );
  const [first] = connections;
  if (first === undefined) throw new Error('no server was started');
  const manager = await library.jetstreamManager(first);
  await until('a queue of JetStream', 20_000, async () => {
    await manager.streams.add({
      name: queue,
      subjects: [queue],
      num_replicas: ports.length,
      storage: 'file',
      retention: 'workqueue',
    });
    await manager.consumers.add(queue, { durable_name: 'takers', ack_policy: 'explicit', max_ack_pending: 1_000 });
    return true;
  });
  const awaited = new DeliveryTracker();
  const take = async (connection: Connection): Promise<void> => {
    const consumer = await library.jetstream(connection).consumers.get(queue, 'takers');
    for await (const message of await consumer.consume({ max_messages: 1 })) {
      await message.ackAck();
      awaited.recordDelivery(message.string());
    }
  };
  const taking = Array.from({ length: consumerCount }, (_, at) => take(connections[at % connections.length] ?? first));
  const stream = library.jetstream(first);
  return {
    roundTrip: () => awaited.sendAndWait(1, (text) => stream.publish(queue, text)),
    stop: async () => {
      await Promise.allSettled(connections.map((connection) => connection.close()));
      await Promise.allSettled(taking);
      await Promise.all(processes.map((server) => server.stop()));
    },
  };
}
