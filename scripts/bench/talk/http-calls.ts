import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { Agent, createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { serviceCallPath } from '../../../shared/contract/service-calls.ts';
import type { NodeProcess } from '../../swarm/node-process.ts';
import { responsePayload, requestPayload, type MessagingClient } from './messaging-client.ts';

/** Registers an HTTP server as a service on one machine and calls it over plain HTTP through the node of another. */
export async function startHttpCalls(asking: NodeProcess, answering: NodeProcess): Promise<MessagingClient> {
  const server = createServer(
    (incoming, response) => void incoming.resume().on('end', () => response.end(responsePayload)),
  );
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const abort = new AbortController();
  const offer = await answering.api.services.offer({ name: 'echo', target: { port } }, { signal: abort.signal });
  for await (const { isOffered } of { [Symbol.asyncIterator]: () => ({ next: () => offer.next() }) })
    if (isOffered) break;

  const { web } = JSON.parse(await readFile(join(asking.home, 'control.json'), 'utf8')) as { web: string };
  const token = (await readFile(join(asking.home, 'api-token'), 'utf8')).trim();
  const agent = new Agent({ keepAlive: true });
  const options = {
    agent,
    method: 'POST',
    headers: { authorization: `Bearer ${token}`, 'content-length': requestPayload.length },
  };
  return {
    roundTrip: () =>
      new Promise<void>((resolve, reject) => {
        const outgoing = request(new URL(`${serviceCallPath}echo`, web), options, (response) => {
          if (response.statusCode !== 200) reject(new Error(`the call was answered with ${response.statusCode}`));
          response.resume().on('end', resolve).on('error', reject);
        });
        outgoing.on('error', reject).end(requestPayload);
      }),
    stop: async () => {
      abort.abort();
      await offer.return?.().catch(() => undefined);
      agent.destroy();
      server.close();
      server.closeAllConnections();
    },
  };
}
