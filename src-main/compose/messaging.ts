import { localSockets } from '../adapters/system/local-sockets.ts';
import { systemClock } from '../adapters/system/system-clock.ts';
import { lineLogs } from '../formats/records.ts';
import { knownName, whyGone } from '../services/common/name-resolution.ts';
import { succeeds } from '../services/common/succeeds.ts';
import { OwnServiceInstances } from '../services/calls/own-service-instances.ts';
import { ServiceConnector } from '../services/calls/service-connector.ts';
import { ServiceDirectory } from '../services/calls/service-directory.ts';
import { ServiceRegistrar } from '../services/calls/service-registrar.ts';
import { ServiceRouter } from '../services/calls/service-router.ts';
import { OwnDhtRecords } from '../services/dht/own-dht-records.ts';
import { RecordHandover } from '../services/dht/record-handover.ts';
import { IncomingMail } from '../services/mail/incoming-mail.ts';
import type { Mail } from '../services/mail/mail.ts';
import { OutgoingMail } from '../services/mail/outgoing-mail.ts';
import type { SessionManager } from '../services/replica/session-manager.ts';
import type { FileParts, MachineParts, MessagingParts, SchedulingParts } from '../services/running-peer.ts';
import { advertisedCapacity } from '../services/swarm/advertised-capacity.ts';
import type { HintExchange } from '../services/swarm/peer-hints.ts';
import { Topics } from '../services/topics/topics.ts';
import { LineLog } from '../store/line-log.ts';
import type { StackWithJobs } from './job-logs.ts';
import type { MachineContext } from './machine.ts';
import { createMessageParts } from './queues.ts';
import { capacityContextOf } from './scheduling.ts';
import { createSendingParts } from './sending.ts';

export interface AllMessagingParts extends MessagingParts {
  readonly connector: ServiceConnector;
  readonly ownInstances: OwnServiceInstances;
  readonly recordHandover: RecordHandover;
}

export async function openMessagingParts(
  machine: MachineContext,
  stack: StackWithJobs,
  parts: SchedulingParts & FileParts & MachineParts,
): Promise<AllMessagingParts> {
  return {
    ...createCallParts(machine, stack, parts.sessionManager, parts.hints),
    sending: await createSendingParts(machine, stack, parts),
    mail: await createMailParts(machine, stack, parts),
    ...createMessageParts(machine, stack, parts),
    topics: await createTopics(machine, stack),
    recordHandover: new RecordHandover({
      copies: stack.network.dht.copies,
      rpc: stack.rpc,
      clock: systemClock,
      transport: stack.network.transport,
    }),
    dhtRecords: await OwnDhtRecords.open({
      home: stack.home.root,
      clock: systemClock,
      logger: machine.logger,
      put: (name, value, sequence) => stack.network.dht.put(name, value, sequence),
      mayPublish: () => (stack.roleOf(stack.self) ?? 'observer') !== 'observer',
    }),
  };
}

/** Builds the mailboxes: messages addressed to the clients of one machine. */
async function createMailParts(
  { changes, disk, logger, mailStore: store }: MachineContext,
  { self, network, rpc, membership, roleOf, nameOf }: StackWithJobs,
  { cloneDetector }: MachineParts,
): Promise<Mail> {
  // The node works without its mail store; mail clients get the error when they ask.
  await store.ready().catch(() => undefined);
  const common = {
    self,
    store,
    logger,
    rpc,
    clock: systemClock,
    roleOf,
    diskRefusal: () => disk.refusal(),
  };
  const incoming = new IncomingMail(common);
  const outgoing = new OutgoingMail({
    ...common,
    incoming,
    nameOf,
    whyAmbiguous: (id) => cloneDetector.whyAmbiguous(id),
    onMembersChanged: (listener) => membership.onChange(listener),
    whyGone: (id) => whyGone(membership, id),
    isConnected: (id) => network.transport.connected().includes(id),
    changed: () => changes.changed(),
  });
  const saveNames = async (): Promise<void> => {
    await succeeds(store.saveNames((node) => knownName(membership, node)));
  };
  return { incoming, outgoing, saveNames };
}

/** Builds publish/subscribe topics. */
async function createTopics(
  { changes, logger, identity }: MachineContext,
  { self, record, network, replica, membership, rpc, home, connected, roleOf }: StackWithJobs,
): Promise<Topics> {
  const topics = new Topics({
    log: new LineLog(lineLogs.ownPosts, home.root, ''),
    signer: identity,
    swarm: membership.swarm,
    source: `${self}#${record.incarnation}.${record.boot}`,
    broadcast: network.broadcast,
    rpc,
    replica,
    clock: systemClock,
    logger,
    connected,
    roleOf,
    changed: () => changes.changed(),
  });
  await topics.restore();
  return topics;
}

/** Builds the components for service calls and port forwarding. */
function createCallParts(
  machine: MachineContext,
  stack: StackWithJobs,
  sessionManager: SessionManager,
  hints: HintExchange,
): Pick<AllMessagingParts, 'serviceRegistrar' | 'connector' | 'serviceRouter' | 'ownInstances'> {
  const { self, replica, network, rpc, nameOf, roleOf } = stack;
  const ownInstances = new OwnServiceInstances({
    table: network.dht,
    transport: network.transport,
    rpc,
    clock: systemClock,
    slots: () => advertisedCapacity(machine, capacityContextOf(stack)).slots,
  });
  const common = {
    self,
    replica,
    sessionManager,
    clock: systemClock,
    sockets: localSockets,
    rpc,
    bulk: network.bulk,
    ownInstances,
  };
  const serviceRegistrar = new ServiceRegistrar(common);
  const connector = new ServiceConnector({
    ...common,
    serviceRegistrar,
    nameOf,
  });
  const serviceRouter = new ServiceRouter({
    self,
    nameOf,
    directory: new ServiceDirectory({ ...common, table: network.dht, peers: () => network.peers(), roleOf }),
    clock: systemClock,
    connector,
    roundTripMs: (node) => (node === self ? 0 : hints.roundTripMs(node)),
    changed: () => machine.changes.changed(),
  });
  return { serviceRegistrar, connector, serviceRouter, ownInstances };
}
