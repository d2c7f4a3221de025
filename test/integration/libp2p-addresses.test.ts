import { afterEach, beforeEach, expect, onTestFinished, test } from 'vitest';
import { openAddressBook } from '../../src-main/adapters/libp2p/address-book.ts';
import { parseMultiaddr } from '../../src-main/adapters/libp2p/endpoint.ts';
import { createInviter } from '../../src-main/adapters/libp2p/inviter.ts';
import { createPairingNode } from '../../src-main/adapters/libp2p/pairing-node.ts';
import { parseInvitation } from '../../src-main/swarm/invitation.ts';
import { fakeInterfaces } from '../unit/adapters/libp2p/fake-interfaces.ts';
import { connectedPair, must, quiet, TestSwarm, type TestMember } from './libp2p-swarm.ts';

let swarm: TestSwarm;
beforeEach(() => void (swarm = new TestSwarm()));
afterEach(() => swarm.stop());

const portOf = ({ network }: TestMember) => parseMultiaddr(network.addresses()[0] ?? '')?.port;
const hostsOf = (addresses: readonly string[]) => addresses.map((address) => parseMultiaddr(address)?.host);

async function startSingleMember(listenHost = '127.0.0.1'): Promise<TestMember> {
  const identities = await swarm.identities(1);
  const member = await swarm.add(identities[0], swarm.createMembership(identities), { listenHost });
  must(await member.network.start());
  return member;
}

// These are real public addresses, because libp2p treats the documentation ranges as private. With one member and no
// mDNS, nothing is sent to them.
test('public and VPN addresses are announced, and are part of an invitation', async () => {
  fakeInterfaces({ eth0: ['131.159.0.7', '2001:4ca0::7', 'fe80::7'], tailscale0: ['100.101.102.103'] });
  const { identity, membership, network } = await startSingleMember('0.0.0.0');
  expect(hostsOf(network.addresses())).toEqual(['131.159.0.7', '100.101.102.103']);
  const inviter = createInviter({
    identity,
    membership,
    memberAddresses: () => [],
    confirm: async () => false,
    logger: quiet,
  });
  onTestFinished(() => inviter.close());
  const { link } = must(await inviter.open({ role: 'worker', ttlMs: 60_000 }));
  expect(hostsOf(must(parseInvitation(link)).addresses)).toEqual(['131.159.0.7', '100.101.102.103', '2001:4ca0::7']);
});

test('a second node on one machine falls back to another port, and keeps it', async () => {
  const first = await startSingleMember('0.0.0.0');
  const second = await startSingleMember('0.0.0.0');
  const port = portOf(second);
  expect(port).not.toBe(portOf(first));
  await Promise.all([first.network.stop(), second.network.stop()]);
  must(await second.network.start());
  expect(portOf(second)).toBe(port);
});

test('a host name entered by the user is stored unresolved', async () => {
  const [first, second] = await connectedPair(swarm);
  expect(must(await second.network.connect(`localhost:${portOf(first)}`))).toBe(first.identity.id);
  expect((await openAddressBook(second.home)).of(first.identity.id)).toContain(`/dns/localhost/tcp/${portOf(first)}`);
});

test('connecting reports whether the address is this machine, a non-member or unreachable', async () => {
  const own = await startSingleMember();
  const stranger = await startSingleMember();
  const at = (port = 0) => own.network.connect(`127.0.0.1:${port}`);
  const port = portOf(stranger);
  expect(await at(portOf(own))).toMatchObject({ failure: { code: 'bad-input' } });
  expect(await at(port)).toMatchObject({ failure: { code: 'not-a-member' } });
  await stranger.network.stop();
  expect(await at(port)).toMatchObject({ failure: { code: 'peer-unreachable' } });
});

test('the pairing port of a member is not mistaken for its member port', async () => {
  const [first, second] = await connectedPair(swarm);
  const pairing = await createPairingNode(first.identity, { listen: { host: '127.0.0.1', port: 0 } });
  await pairing.start();
  onTestFinished(() => pairing.stop());
  const address = String(pairing.getMultiaddrs()[0]);
  expect(await second.network.connect(address)).toMatchObject({ failure: { code: 'peer-unreachable' } });
  expect(second.network.peers()[0]?.addresses).not.toContain(address);
});
