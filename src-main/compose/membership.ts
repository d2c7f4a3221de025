import { arch, platform } from 'node:os';
import type { Invitation } from '../../shared/contract/swarm.ts';
import { ok } from '../../shared/domain/failure.ts';
import { english } from '../../shared/language/message.ts';
import { rememberAddresses } from '../adapters/libp2p/address-book.ts';
import { createInviter, type Inviter, type IssuedInvitation } from '../adapters/libp2p/inviter.ts';
import { joinWithLink } from '../adapters/libp2p/join.ts';
import { NearbyPairing } from '../adapters/libp2p/nearby-pairing.ts';
import { systemClock } from '../adapters/system/system-clock.ts';
import { records } from '../formats/records.ts';
import { PeerLifecycle } from '../services/peer-lifecycle.ts';
import type { RunningPeer } from '../services/running-peer.ts';
import { DepartureCleanup } from '../services/swarm/departure-cleanup.ts';
import { PairingRequests } from '../services/swarm/pairing-requests.ts';
import { saveUndeliveredFiles } from '../services/swarm/undelivered-files.ts';
import { StoredRecord } from '../store/record.ts';
import { foundSwarm, openMembership, saveMembership } from '../swarm/membership-file.ts';
import { omitUndefined } from './consensus.ts';
import { describeLeftBehind } from './left-behind.ts';
import type { MachineContext } from './machine.ts';
import { openPeer } from './peer.ts';

export interface MembershipParts {
  readonly lifecycle: PeerLifecycle;
  readonly nearby: NearbyPairing;
  readonly requests: PairingRequests;
  readonly invitations: { list(): Invitation[]; withdraw(id: string): boolean };
  readonly currentName: () => string;
}

/** How this machine founds, joins and leaves a swarm, and lets others in. */
export function createMembershipParts(machine: MachineContext): MembershipParts {
  const { options, home, name, identity, policy, changes, copies, cable, logger } = machine;
  const requests = new PairingRequests(
    () => changes.changed(),
    () => (lifecycle.current === null ? undefined : describeLeftBehind(lifecycle.current)),
  );
  const currentName = (): string => lifecycle.name ?? name;
  const self = { identity, os: `${platform()} ${arch()}` };
  let inviter: Inviter | null = null;
  const lifecycle: PeerLifecycle = new PeerLifecycle({
    self: identity.id,
    name: options.name === undefined ? undefined : name,
    chosenName: new StoredRecord(records.chosenName, home.root, { logger }),
    home,
    logger,
    clock: systemClock,
    changes,
    openMembership,
    saveMembership: (membership) => saveMembership(home.root, membership),
    foundMembership: (swarmName) =>
      foundSwarm(identity, { name: swarmName, founderName: currentName(), now: systemClock.wall() }),
    join: (link, steps) => joinWithLink(link, { ...self, name: currentName(), ...steps }),
    rememberAddresses: (addresses) => rememberAddresses(home.root, addresses, logger),
    open: (opening) => openPeer(machine, opening),
    // A node must start even if its disk is full.
    bindPermissions: (swarm, wasMember) =>
      policy
        .bindTo(swarm, wasMember)
        .catch((error: unknown) => logger.warn('could not save the sharing policy', { reason: String(error) })),
    onArchived: () => copies.load(),
    cleanup: createCleanup(machine),
    saveUndelivered: (membership, peer) =>
      saveUndeliveredFiles(machine, { self: identity.id, membership, state: peer?.replica.state() ?? null }),
    revoke: (membership, member, reason) =>
      membership.revoke(identity, { member, reason: english(reason), now: systemClock.wall() }),
    invite: async (opened, wish) => {
      inviter ??= createInviter({
        identity,
        membership: opened.peer.membership,
        ...omitUndefined({ listenHost: options.listenHost }),
        memberAddresses: () => addressesOf(opened.peer),
        confirm: (joiner, signal) => requests.confirm(joiner, signal),
        cable,
        logger,
      });
      const issued = await inviter.open(wish);
      return issued.ok ? ok(toInvitationView(issued.value)) : issued;
    },
    closeInvitations: async () => {
      const open = inviter;
      inviter = null;
      await open?.close();
    },
  });
  const nearby = new NearbyPairing({
    ...self,
    get name() {
      return currentName();
    },
    ...omitUndefined({ listenHost: options.listenHost }),
    membership: () => lifecycle.current?.membership ?? null,
    memberAddresses: () => (lifecycle.current === null ? [] : addressesOf(lifecycle.current)),
    confirm: (request, signal) => requests.confirm(request, signal),
    enter: (place) => lifecycle.enter(place),
    changed: () => changes.changed(),
    cable,
    logger,
  });
  const invitations = {
    list: () => inviter?.list().map(toInvitationView) ?? [],
    withdraw: (id: string) => inviter?.withdraw(id) ?? false,
  };
  return { lifecycle, nearby, requests, invitations, currentName };
}

const createCleanup = ({ identity, home, store, workspaces, logger }: MachineContext): DepartureCleanup =>
  new DepartureCleanup({
    self: identity.id,
    home,
    store,
    logger,
    openMembership,
    places: [() => workspaces.keepOnly(identity.id)],
  });

const toInvitationView = ({ invitation, ...issued }: IssuedInvitation): Invitation => {
  const { expiresAt, role, addresses } = invitation;
  return { ...issued, expiresAt, role, addresses: [...addresses] };
};

/** Returns the multiaddrs of this machine and the other members, each ending in the peer id. */
const addressesOf = ({ network }: RunningPeer): readonly string[] => [
  ...network.addresses(),
  ...network.peers().flatMap((link) => link.addresses.map((address) => withId(address, link.id))),
];

const withId = (address: string, id: string): string => (address.includes('/p2p/') ? address : `${address}/p2p/${id}`);
