import { expect, it, vi } from 'vitest';
import { fail, toFailure } from '../../../../shared/domain/failure.ts';
import { nodeId, sessionId, type NodeId } from '../../../../shared/domain/ids.ts';
import { localSockets } from '../../../../src-main/adapters/system/local-sockets.ts';
import { OwnServiceInstances } from '../../../../src-main/services/calls/own-service-instances.ts';
import { encodeRegistration, serviceInstanceKey } from '../../../../src-main/services/calls/registry.ts';
import { createServiceCalls } from '../../../../src-main/services/calls/service-calls.ts';
import type { ServiceConnector } from '../../../../src-main/services/calls/service-connector.ts';
import { ServiceDirectory } from '../../../../src-main/services/calls/service-directory.ts';
import { ServiceRegistrar } from '../../../../src-main/services/calls/service-registrar.ts';
import { ServiceRouter } from '../../../../src-main/services/calls/service-router.ts';
import { LocalReplica, ManualClock } from '../fakes.ts';
import { StreamSwitch } from '../paired-streams.ts';

const ada = nodeId('ada');
const desk = nodeId('desk');
const nas = nodeId('nas');
const terms = { speaks: 'http', version: '', tags: [], isRepeatable: false, isCommand: true } as const;
const query = { service: 'pay', policy: 'two-random', on: null } as const;

/** Ada calls. She has no majority, and is connected to the other two. */
function setUp() {
  const clock = new ManualClock();
  const network = new StreamSwitch();
  const replica = new LocalReplica();
  const table = {
    provideService: () => Promise.resolve(),
    withdrawService: () => Promise.resolve(),
    serviceProviders: vi.fn((): Promise<NodeId[]> => Promise.resolve([])),
  };
  const instancesOf = (node: NodeId): OwnServiceInstances => {
    const transport = { watchPeers: () => undefined };
    const instances = new OwnServiceInstances({ table, transport, rpc: network.rpcOf(node), clock, slots: () => 1 });
    instances.start();
    return instances;
  };
  const directory = new ServiceDirectory({
    self: ada,
    replica,
    sessionManager: { held: null },
    ownInstances: instancesOf(ada),
    table,
    rpc: network.rpcOf(ada),
    clock,
    peers: () => [desk, nas].map((id) => ({ id, connected: true })),
    roleOf: () => 'worker',
  });
  const connector = { open: () => Promise.resolve({}) } as unknown as ServiceConnector;
  const router = new ServiceRouter({
    self: ada,
    nameOf: (node) => node,
    directory,
    connector,
    clock,
    roundTripMs: () => null,
    changed: () => undefined,
  });
  const offer = (node: NodeId): void => {
    const id = serviceInstanceKey('pay', node, 1);
    instancesOf(node).add({ ...terms, id, service: 'pay', node, number: 1, since: clock.wall() });
  };
  const openSession = (node: NodeId) => {
    const session = sessionId(`${node}#aa.1`);
    const capacity = { slots: 1, os: 'linux', arch: 'x64', memoryBytes: 1, accepts: { from: 'nobody' } } as const;
    replica.apply({ type: 'session-opened', session, node, name: node, ttlMs: 1_000, capacity });
    return session;
  };
  /** Leaves an entry in the registry that calls the instance repeatable. */
  const register = (node: NodeId): void => {
    const value = encodeRegistration({ ...terms, isRepeatable: true, isCommand: false });
    const put = { type: 'put', key: serviceInstanceKey('pay', node, 1), value, session: openSession(node) } as const;
    replica.apply({ type: 'kv-transacted', by: node, compares: [], thenOperations: [put], elseOperations: [] });
  };
  return { clock, network, replica, table, router, instancesOf, offer, openSession, register };
}

it('says that a machine does not offer a service only if it has answered', async () => {
  const { network, router, instancesOf } = setUp();
  const codeOf = (on: NodeId | null) => router.connect({ ...query, on }).catch((error) => toFailure(error).code);
  expect(await codeOf(desk)).toBe('peer-unreachable');
  instancesOf(desk);
  expect([await codeOf(desk), await codeOf(null)]).toEqual(['not-found', 'peer-unreachable']);
  network.cut.add(desk);
  expect(await codeOf(desk)).toBe('peer-unreachable');
});

it('finds an instance on the named machine that the DHT does not know', async () => {
  const { router, offer } = setUp();
  offer(desk);
  expect((await router.connect({ ...query, on: desk })).selection.instance.node).toBe(desk);
});

it('asks before it uses a stale registry, however far apart the calls are', async () => {
  const { clock, table, router, instancesOf, offer, register } = setUp();
  register(desk);
  instancesOf(desk);
  offer(nas);
  table.serviceProviders.mockResolvedValue([nas]);
  expect((await router.connect(query)).selection.instance.node).toBe(nas);

  await clock.advance(60_000);
  const membership = { member: (id: NodeId) => ({ name: id, role: 'worker' }) };
  const calls = createServiceCalls({ current: { self: ada, membership, serviceRouter: router } } as never);
  const reached: string[] = [];
  for (const endpoint of calls({ name: 'pay', on: undefined, policy: undefined }))
    if (await endpoint.open().catch(() => null)) reached.push(endpoint.instance);
  expect(reached).toEqual([serviceInstanceKey('pay', nas, 1)]);
});

it('does not wait long for the DHT, and repeats no call on the word of a stale entry', async () => {
  const { clock, table, router, register } = setUp();
  register(desk);
  table.serviceProviders.mockReturnValue(new Promise(() => undefined));
  const connecting = router.connect(query);
  await clock.advance(1_000);
  expect((await connecting).selection.instance).toMatchObject({
    node: desk,
    isRepeatable: false,
    isCommand: undefined,
  });
});

it.each([
  ['limit-reached', 0],
  ['timed-out', 1],
] as const)('a registration that fails with %s leaves %i instances to be found', async (code, count) => {
  const { clock, replica, instancesOf, openSession } = setUp();
  const ownInstances = instancesOf(desk);
  const sessionManager = { held: openSession(desk) };
  vi.spyOn(replica, 'propose').mockResolvedValue(fail(code, 'no'));
  const server = await localSockets.listen(0, (socket) => void socket.closeWrite());
  const registrar = new ServiceRegistrar({
    self: desk,
    replica,
    sessionManager,
    ownInstances,
    sockets: localSockets,
    clock,
  });
  const states = registrar.register(
    { ...terms, service: 'pay', target: { port: server.port }, checkPath: null, callers: null },
    new AbortController().signal,
  );
  expect((await states.next()).value).toMatchObject({ isOffered: false });
  expect(ownInstances.list('pay')).toHaveLength(count);
  await states.return(null);
  server.close();
});
