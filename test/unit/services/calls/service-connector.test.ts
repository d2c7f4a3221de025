import { text } from 'node:stream/consumers';
import { expect, it } from 'vitest';
import { toFailure } from '../../../../shared/domain/failure.ts';
import { nodeId, type NodeId } from '../../../../shared/domain/ids.ts';
import { localSockets } from '../../../../src-main/adapters/system/local-sockets.ts';
import {
  ServiceConnector,
  type ServiceConnectorOptions,
} from '../../../../src-main/services/calls/service-connector.ts';
import { failingInEnglish } from '../../failing-in-english.ts';
import { StreamSwitch } from '../paired-streams.ts';

const ada = nodeId('ada');
const ben = nodeId('ben');
const cleo = nodeId('cleo');
const guest = nodeId('guest');

const connectorOf = (
  self: NodeId,
  network: StreamSwitch,
  more: Partial<ServiceConnectorOptions> = {},
): ServiceConnector =>
  new ServiceConnector({
    self,
    rpc: network.rpcOf(self),
    bulk: network.bulkConnectionsOf(self),
    sockets: localSockets,
    serviceRegistrar: { find: () => null, suspect: () => undefined },
    nameOf: () => 'desk',
    ...more,
  });

it('a call to an unreachable machine reports its display name', async () => {
  const lines = connectorOf(ada, new StreamSwitch());
  for (const isBulk of [false, true])
    await expect(failingInEnglish(lines.open({ id: 'echo', node: ben }, isBulk))).rejects.toMatchObject({
      failure: { code: 'peer-unreachable', message: 'desk cannot be reached.' },
    });
});

it('only machines that may call a service get a connection to its server', async () => {
  const program = await localSockets.listen(0, (socket) => {
    void socket.write(Buffer.from('dear')).then(() => socket.closeWrite());
  });
  let connections = 0;
  const network = new StreamSwitch();
  const offer = {
    service: 'diary',
    speaks: 'tcp',
    version: '',
    tags: [],
    isRepeatable: false,
    checkPath: null,
  } as const;
  const target = { port: program.port };
  connectorOf(ben, network, {
    serviceRegistrar: {
      find: (id) => ({ ...offer, target, callers: id === 'for cleo' ? [cleo, guest] : null }),
      suspect: () => undefined,
    },
    sockets: {
      ...localSockets,
      connect(...asked) {
        connections += 1;
        return localSockets.connect(...asked);
      },
    },
    rpc: network.rpcOf(ben, { roleOf: (node) => (node === guest ? 'observer' : 'worker') }),
  }).start();
  const answerTo = async (caller: NodeId, id: string, isBulk: boolean): Promise<string> => {
    try {
      const line = await connectorOf(caller, network).open({ id, node: ben }, isBulk);
      await line.closeWrite();
      return await text(line.chunks);
    } catch (error) {
      return toFailure(error).code;
    }
  };
  for (const isBulk of [false, true]) {
    expect(await answerTo(ada, 'for all', isBulk)).toBe('dear');
    expect(await answerTo(guest, 'for all', isBulk)).toBe('not-authorised');
    expect(await answerTo(cleo, 'for cleo', isBulk)).toBe('dear');
    expect(await answerTo(ada, 'for cleo', isBulk)).toBe('refused-by-owner');
    expect(await answerTo(guest, 'for cleo', isBulk)).toBe('not-authorised');
  }
  expect(connections).toBe(4);
  program.close();
});
