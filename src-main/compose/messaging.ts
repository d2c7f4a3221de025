import type { NodeId } from '../../shared/domain/ids.ts';
import { openJournal } from '../adapters/disk/segment-journal.ts';
import { localSockets } from '../adapters/system/local-sockets.ts';
import { systemClock } from '../adapters/system/system-clock.ts';
import { lineLogs } from '../formats/records.ts';
import { LineLog } from '../store/line-log.ts';
import type { MachineContext } from './consensus.ts';
import type { StackWithJobs } from './job-logs.ts';
import { ServiceConnector } from '../services/calls/service-connector.ts';
import { ServiceRegistrar } from '../services/calls/service-registrar.ts';
import { ServiceRouter } from '../services/calls/service-router.ts';
import { nodeRef } from '../services/common/name-resolution.ts';
import { IncomingMail } from '../services/mail/incoming-mail.ts';
import { MailStore } from '../services/mail/mail-store.ts';
import type { Mail } from '../services/mail/mail.ts';
import { OutgoingMail } from '../services/mail/outgoing-mail.ts';
import { Topics } from '../services/topics/topics.ts';
import type { SessionManager } from '../services/replica/session-manager.ts';
import type { HintExchange } from '../services/swarm/peer-hints.ts';
import type { SwarmHome } from '../services/common/home-paths.ts';

/** Builds the mailboxes: messages addressed to the clients of one machine. */
export async function createMailParts(
  { changes, disk, logger }: MachineContext,
  { self, network, membership, rpc }: StackWithJobs,
  home: SwarmHome,
): Promise<Mail> {
  const store = new MailStore({
    open: () => openJournal(home.mail, { freeSpace: () => disk.freeSpace() }),
    clock: systemClock,
    logger,
    changed: () => changes.changed(),
    diskRefusal: () => disk.refusal(),
  });
  // The node works without its mail store; mail clients get the error when they ask.
  await store.ready().catch(() => undefined);
  const common = {
    ...{ self, store, logger },
    rpc,
    clock: systemClock,
    roleOf: (id: NodeId) => membership.member(id)?.role ?? null,
    diskRefusal: () => disk.refusal(),
  };
  const incoming = new IncomingMail(common);
  const outgoing = new OutgoingMail({
    ...common,
    incoming,
    nameOf: (id) => nodeRef(membership, id).name,
    isConnected: (id) => network.transport.connected().includes(id),
    changed: () => changes.changed(),
  });
  return { store, incoming, outgoing };
}

/** Builds publish/subscribe topics. */
export async function createTopics(
  { changes, logger, identity }: MachineContext,
  { self, record, network, replica, membership, rpc }: StackWithJobs,
  home: SwarmHome,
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
    connected: () => network.transport.connected(),
    roleOf: (id) => membership.member(id)?.role ?? null,
    changed: () => changes.changed(),
  });
  await topics.restore();
  return topics;
}

/** Builds the components for service calls and port forwarding. */
export function createCallParts(
  { changes }: MachineContext,
  { self, replica, membership, network, rpc }: StackWithJobs,
  sessionManager: SessionManager,
  hints: HintExchange,
): { readonly offers: ServiceRegistrar; readonly connector: ServiceConnector; readonly serviceRouter: ServiceRouter } {
  const common = {
    self,
    replica,
    sessionManager,
    clock: systemClock,
    sockets: localSockets,
    rpc,
    bulk: network.bulk,
  };
  const offers = new ServiceRegistrar(common);
  const connector = new ServiceConnector({
    ...{ ...common, offers },
    nameOf: (id) => nodeRef(membership, id).name,
  });
  const serviceRouter = new ServiceRouter({
    ...common,
    connector,
    roundTripMs: (node) => (node === self ? 0 : hints.roundTripMs(node)),
    changed: () => changes.changed(),
  });
  return { offers, connector, serviceRouter };
}
