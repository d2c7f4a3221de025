import type { NodeId } from '../shared/domain/ids.ts';
import { openJournal } from './adapters/disk/segment-journal.ts';
import { localSockets } from './adapters/system/local-sockets.ts';
import { systemClock } from './adapters/system/system-clock.ts';
import type { Machine } from './compose-base.ts';
import type { Joined } from './compose-jobs.ts';
import { Lines } from './services/calls/lines.ts';
import { Offers } from './services/calls/offers.ts';
import { Switchboard } from './services/calls/switchboard.ts';
import { nodeRef } from './services/common/names.ts';
import { IncomingMail } from './services/mail/incoming-mail.ts';
import { MailStore } from './services/mail/mail-store.ts';
import type { Mail } from './services/mail/mail.ts';
import { OutgoingMail } from './services/mail/outgoing-mail.ts';
import { Topics } from './services/topics/topics.ts';
import type { SessionKeeper } from './services/log/session-keeper.ts';
import type { Hints } from './services/swarm/hints.ts';
import type { SwarmHome } from './services/common/home-paths.ts';

/** Messages for programs of one machine. */
export async function createMailParts(
  { changes, disk, logger }: Machine,
  { self, network, membership }: Joined,
  home: SwarmHome,
): Promise<Mail> {
  const store = new MailStore({
    open: () => openJournal(home.mail, { makeRoom: () => disk.makeRoom() }),
    clock: systemClock,
    logger,
    changed: () => changes.changed(),
    diskRefusal: () => disk.refusal(),
  });
  // Without its messages this machine does all the rest; whoever wants them is told why they are not there.
  await store.ready().catch(() => undefined);
  const common = {
    ...{ self, store, logger },
    streams: network.streams,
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

/** What members tell whoever listens. */
export function createTopics(
  { changes, logger, identity }: Machine,
  { self, record, network, replica, membership }: Joined,
): Topics {
  return new Topics({
    signer: identity,
    swarm: membership.swarm,
    source: `${self}#${record.incarnation}.${record.boot}`,
    broadcast: network.broadcast,
    streams: network.streams,
    replica,
    clock: systemClock,
    logger,
    connected: () => network.transport.connected(),
    roleOf: (id) => membership.member(id)?.role ?? null,
    changed: () => changes.changed(),
  });
}

/** Programs that ask each other, and ports that lead elsewhere. */
export function createCallParts(
  { changes }: Machine,
  { self, replica, membership, network }: Joined,
  keeper: SessionKeeper,
  hints: Hints,
): { readonly offers: Offers; readonly lines: Lines; readonly switchboard: Switchboard } {
  const common = {
    self,
    replica,
    keeper,
    clock: systemClock,
    sockets: localSockets,
    streams: network.streams,
    bulk: network.lines,
  };
  const offers = new Offers(common);
  const lines = new Lines({
    ...{ ...common, offers },
    roleOf: (id) => membership.member(id)?.role ?? null,
    nameOf: (id) => nodeRef(membership, id).name,
  });
  const switchboard = new Switchboard({
    ...common,
    lines,
    roundTripMs: (node) => (node === self ? 0 : hints.roundTripMs(node)),
    changed: () => changes.changed(),
  });
  return { offers, lines, switchboard };
}
