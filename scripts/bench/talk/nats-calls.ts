import { join } from 'node:path';
import { until } from '../../swarm/node-process.ts';
import { loadClient } from '../rivals/client-libraries.ts';
import { freePorts, ServerProcess } from '../rivals/server-process.ts';
import { responsePayload, requestPayload, type MessagingClient } from './messaging-client.ts';

interface Message {
  respond(data: Uint8Array): boolean;
}
interface Connection {
  subscribe(subject: string, options: { callback: (error: Error | null, message: Message) => void }): unknown;
  request(subject: string, data: Uint8Array, options: { timeout: number }): Promise<unknown>;
  flush(): Promise<void>;
  close(): Promise<void>;
}
interface Library {
  connect(options: { servers: string }): Promise<Connection>;
}

/** Starts two clustered NATS servers, one per machine. The requester and the responder each connect to their own. */
export async function startNatsCalls(folder: string): Promise<MessagingClient> {
  const [clientsOne = 0, clientsTwo = 0, routesOne = 0, routesTwo = 0] = await freePorts(4);
  const server = (name: string, clients: number, routes: number, other: number): ServerProcess =>
    new ServerProcess(
      'nats-server',
      [
        ...['--name', name, '--addr', '127.0.0.1', '--port', String(clients), '--cluster_name', 'bench'],
        ...['--cluster', `nats://127.0.0.1:${routes}`, '--routes', `nats://127.0.0.1:${other}`],
      ],
      join(folder, `${name}.log`),
    );
  const servers = [server('one', clientsOne, routesOne, routesTwo), server('two', clientsTwo, routesTwo, routesOne)];
  for (const each of servers) each.start();
  const library = loadClient<Library>('@nats-io/transport-node');
  const connect = (port: number): Promise<Connection> =>
    until('NATS to answer', 15_000, () => library.connect({ servers: `127.0.0.1:${port}` }));
  const asking = await connect(clientsOne);
  const answering = await connect(clientsTwo);
  answering.subscribe('echo', { callback: (_error, message) => void message.respond(responsePayload) });
  await answering.flush();
  const ask = (): Promise<unknown> => asking.request('echo', requestPayload, { timeout: 5_000 });
  await until('the servers to know each other', 15_000, ask);
  return {
    roundTrip: ask,
    stop: async () => {
      await Promise.allSettled([asking.close(), answering.close()]);
      await Promise.all(servers.map((each) => each.stop()));
    },
  };
}
