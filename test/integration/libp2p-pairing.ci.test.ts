import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { multiaddr } from '@multiformats/multiaddr';
import { afterEach, beforeEach, expect, onTestFinished, test } from 'vitest';
import { ok } from '../../shared/domain/failure.ts';
import { nodeId, wallTime } from '../../shared/domain/ids.ts';
import type { WallTime } from '../../shared/domain/ids.ts';
import { english } from '../../shared/language/message.ts';
import { createIdentity } from '../../src-main/adapters/libp2p/identity.ts';
import type { Identity } from '../../src-main/adapters/libp2p/identity.ts';
import { createInviter } from '../../src-main/adapters/libp2p/inviter.ts';
import type { Inviter } from '../../src-main/adapters/libp2p/inviter.ts';
import { joinWithLink } from '../../src-main/adapters/libp2p/join.ts';
import type { JoinRequest } from '../../src-main/adapters/libp2p/pairing-admission.ts';
import { PairingChannel } from '../../src-main/adapters/libp2p/pairing-channel.ts';
import { createPairingNode, pairingProtocol } from '../../src-main/adapters/libp2p/pairing-node.ts';
import { formatInvitation } from '../../src-main/swarm/invitation.ts';
import type { Invitation } from '../../src-main/swarm/invitation.ts';
import type { MembershipSet } from '../../src-main/swarm/membership-set.ts';
import {
  commitmentTo,
  comparisonWords,
  freshNonce,
  computePairingProof,
} from '../../src-main/swarm/pairing-protocol.ts';
import type { WordComparison, PairingMessage, Transcript } from '../../src-main/swarm/pairing-protocol.ts';
import { foundSwarm } from '../../src-main/swarm/membership-file.ts';
import { must, quiet } from './libp2p-swarm.ts';

let founder: Identity;
let membership: MembershipSet;
let inviter: Inviter;
let requests: JoinRequest[];
let answer: boolean;
let confirm: (request: JoinRequest) => Promise<boolean>;
let now: WallTime;

beforeEach(async () => {
  founder = await createIdentity();
  now = wallTime(1_000_000);
  membership = must(foundSwarm(founder, { name: 'home', founderName: 'desk', now }));
  requests = [];
  answer = true;
  confirm = (request) => {
    requests.push(request);
    return Promise.resolve(answer);
  };
  inviter = createInviter({
    identity: founder,
    membership,
    listenHost: '127.0.0.1',
    memberAddresses: () => [`/ip4/127.0.0.1/tcp/4100/p2p/${founder.id}`],
    confirm: (request) => confirm(request),
    now: () => now,
    logger: quiet,
  });
});
afterEach(async () => {
  await inviter.close();
});

const open = async (autoApprove = false, machines = 1) =>
  must(await inviter.open({ role: 'worker', ttlMs: 60_000, autoApprove, machines }));
const enter = async () => ok(null);
const join = async (link: string) =>
  joinWithLink(link, { identity: await createIdentity(), name: 'laptop', os: 'linux x64', enter, now: () => now });
const codeOf = (result: Awaited<ReturnType<typeof join>>): string => (result.ok ? 'joined' : result.failure.code);

test('a confirmed joiner becomes a member, and both screens show the same words', async () => {
  const identity = await createIdentity();
  const { link } = await open();
  const shown: WordComparison[] = [];
  const joined = must(
    await joinWithLink(link, {
      identity,
      name: 'laptop',
      os: 'linux x64',
      enter,
      onWords: (comparison) => shown.push(comparison),
      now: () => now,
    }),
  );
  expect(joined.membership.encode()).toBe(membership.encode());
  expect(membership.member(identity.id)).toMatchObject({ name: 'laptop', role: 'worker' });
  expect(joined).toMatchObject({ role: 'worker', addresses: [`/ip4/127.0.0.1/tcp/4100/p2p/${founder.id}`] });
  expect(shown).toEqual([{ words: requests[0]?.words }]);
  expect(english(requests)).toMatchObject([{ member: identity.id, name: 'laptop', os: 'linux x64', role: 'worker' }]);
});

test('an invitation can be used once', async () => {
  const { link } = await open(true);
  expect([codeOf(await join(link)), codeOf(await join(link))]).toEqual(['joined', 'invitation-used']);
  expect(requests).toEqual([]);
});

const waitForKeepalive = async (side: Socket): Promise<void> => {
  side.setTimeout(300);
  await once(side, 'timeout');
  await once(side, 'data');
};

test('both machines send heartbeats while waiting for approval, so that the idle connection is not closed', async () => {
  const { invitation } = await open();
  const port = Number(/\/tcp\/(\d+)/.exec(invitation.addresses[0] ?? '')?.[1]);
  const ask = confirm;
  const sides: Socket[] = [];
  const between = createServer((near) => {
    const far = connect(port, '127.0.0.1');
    near.pipe(far).pipe(near);
    // Either machine may be gone before the other has closed its side.
    for (const side of [near, far]) side.on('error', () => side.destroy());
    sides.push(near, far);
  });
  await new Promise<void>((resolve) => between.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void between.close());
  confirm = async (request) => {
    // The earlier sockets belong to the joiner's TCP probe.
    await Promise.all(sides.slice(-2).map(waitForKeepalive));
    return ask(request);
  };
  const addresses = [`/ip4/127.0.0.1/tcp/${(between.address() as AddressInfo).port}`];
  expect(codeOf(await join(formatInvitation({ ...invitation, addresses })))).toBe('joined');
});

test('an invitation for several machines admits exactly that many, even concurrently, and counts its uses', async () => {
  const { link } = await open(true, 12);
  const codes = await Promise.all(Array.from({ length: 12 }, async () => codeOf(await join(link))));
  expect(codes).toEqual(Array.from({ length: 12 }, () => 'joined'));
  expect(inviter.list()).toMatchObject([{ machines: 12, used: 12 }]);
  expect(codeOf(await join(link))).toBe('invitation-used');
  expect(membership.members()).toHaveLength(13);
});

test('a machine that missed its admission reply may retry with the same link', async () => {
  const identity = await createIdentity();
  const { link } = await open(true);
  const again = () => joinWithLink(link, { identity, name: 'laptop', os: 'linux x64', enter, now: () => now });
  expect([codeOf(await again()), codeOf(await again())]).toEqual(['joined', 'joined']);
  expect(inviter.list()).toMatchObject([{ used: 1 }]);
  must(membership.revoke(founder, { member: identity.id, reason: 'lost', now }));
  expect(codeOf(await again())).toBe('invitation-used');
});

test('used invitations do not count towards the limit of open invitations', async () => {
  for (let machine = 1; machine <= 20; machine++) expect(codeOf(await join((await open(true)).link))).toBe('joined');
  const opened = await Promise.all(Array.from({ length: 9 }, () => inviter.open({ role: 'worker', ttlMs: 60_000 })));
  expect(opened.filter(({ ok }) => ok)).toHaveLength(8);
});

test('a withdrawn invitation admits nobody, including a joiner that is waiting for approval', async () => {
  const asked = Promise.withResolvers<null>();
  confirm = () => {
    asked.resolve(null);
    return new Promise(() => undefined);
  };
  const { id, link } = await open(false, 5);
  const waiting = join(link);
  await asked.promise;
  expect([inviter.withdraw(id), inviter.withdraw('another')]).toEqual([true, false]);
  expect([codeOf(await waiting), codeOf(await join(link))]).toEqual(['invitation-expired', 'invitation-expired']);
  expect(inviter.list()).toEqual([]);
  expect(membership.members()).toHaveLength(1);
});

test('an expired invitation is refused by the inviter', async () => {
  const { link } = await open();
  now = wallTime(now + 60_000);
  expect(codeOf(await join(link))).toBe('invitation-expired');
  expect(membership.members()).toHaveLength(1);
});

test('a wrong secret is refused, and three wrong secrets invalidate the invitation', async () => {
  const { link, invitation } = await open();
  const wrong = formatInvitation({ ...invitation, secret: '00'.repeat(16) });
  const codes = [await join(wrong), await join(wrong), await join(wrong), await join(link)].map(codeOf);
  expect(codes).toEqual([
    'invitation-wrong-secret',
    'invitation-wrong-secret',
    'invitation-wrong-secret',
    'invitation-wrong-secret',
  ]);
  expect(membership.members()).toHaveLength(1);
});

test('an invitation from another machine is rejected as foreign', async () => {
  const { invitation } = await open();
  const stranger = await createIdentity();
  const otherMachine = formatInvitation({ ...invitation, inviter: stranger.id });
  expect(codeOf(await join(otherMachine))).toBe('invitation-foreign');
});

test('a denied joiner is notified and not admitted', async () => {
  answer = false;
  const { link } = await open();
  expect(codeOf(await join(link))).toBe('invitation-denied');
  expect(membership.members()).toHaveLength(1);
});

test('a truncated link is malformed, and a stopped inviter is unreachable', async () => {
  const { link } = await open();
  await inviter.close();
  expect([codeOf(await join(link.slice(0, -3))), codeOf(await join(link))]).toEqual([
    'invitation-malformed',
    'peer-unreachable',
  ]);
});

/**
 * Returns an invitation link that goes through a TCP proxy. `visit` decides whether to pass or drop each connection
 * that sends data.
 */
async function linkThroughProxy(visit: (pass: () => void, drop: () => void) => void): Promise<string> {
  const { invitation } = await open();
  const port = Number(invitation.addresses[0]?.split('/').at(-1));
  const relay = createServer((joiner) => {
    const pass = (): void => {
      const behind = connect(port, '127.0.0.1').on('error', () => joiner.destroy());
      joiner.pipe(behind).pipe(joiner);
    };
    joiner.on('error', () => undefined);
    joiner.once('readable', () => (joiner.readableLength > 0 ? visit(pass, () => joiner.destroy()) : joiner.destroy()));
  });
  await once(relay.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void relay.close());
  const addresses = [`/ip4/127.0.0.1/tcp/${(relay.address() as AddressInfo).port}`];
  return formatInvitation({ ...invitation, addresses });
}

test('the joiner waits for an inviter whose handshake is delayed by three seconds', async () => {
  expect(codeOf(await join(await linkThroughProxy((pass) => setTimeout(pass, 3_000))))).toBe('joined');
});

test.for([
  [2, 3, 'joined'],
  [Infinity, 5, 'peer-unreachable'],
] as const)('an inviter that drops %d handshakes is tried %d times: %s', async ([dropped, tries, code]) => {
  let visits = 0;
  const link = await linkThroughProxy((pass, drop) => (++visits > dropped ? pass() : drop()));
  expect([codeOf(await join(link)), visits]).toEqual([code, tries]);
});

const steps = { bytesMax: 1_000_000, timeoutMs: 10_000 };

/** Dials the inviter and returns the raw pairing channel, so that a test can act as the joiner message by message. */
async function dialInviter(invitation: Invitation, identity: Identity): Promise<PairingChannel> {
  const node = await createPairingNode(identity);
  await node.start();
  onTestFinished(() => node.stop());
  const targets = invitation.addresses.map((address) => multiaddr(`${address}/p2p/${invitation.inviter}`));
  return new PairingChannel(invitation.inviter, await node.dialProtocol(targets, pairingProtocol));
}

/** Starts a fake inviter that runs `speak` on each pairing stream, and returns an invitation that points to it. */
async function startScriptedInviter(
  protocol: string,
  speak: (channel: PairingChannel) => Promise<void>,
): Promise<Invitation> {
  const node = await createPairingNode(founder, { listen: { host: '127.0.0.1', port: 0 } });
  await node.handle(protocol, (stream, connection) =>
    speak(new PairingChannel(nodeId(connection.remotePeer.toString()), stream)),
  );
  await node.start();
  onTestFinished(() => node.stop());
  const addresses = node.getMultiaddrs().map((address) => address.toString().replace(/\/p2p\/.*/, ''));
  const { invitation } = await open();
  return { ...invitation, addresses };
}

test('the inviter refuses a joiner that asks for another swarm', async () => {
  const { invitation } = await open();
  const channel = await dialInviter(invitation, await createIdentity());
  await channel.send({ type: 'hello', swarm: 'a'.repeat(64), name: 'laptop', os: 'linux x64' });
  expect(await channel.receive(steps)).toMatchObject({ type: 'refused', failure: { code: 'invitation-foreign' } });
});

test('the inviter reveals its nonce only after the joiner has sent its own and proved the secret', async () => {
  const { invitation } = await open();
  const { swarm, inviter: id, secret } = invitation;
  const identity = await createIdentity();
  const ask = async (known: string): Promise<{ answer: PairingMessage; transcript: Transcript }> => {
    const channel = await dialInviter(invitation, identity);
    await channel.send({ type: 'hello', swarm, name: 'laptop', os: 'linux x64' });
    const first = await channel.receive(steps);
    if (first.type !== 'commitment') throw new Error(`it began with ${first.type}`);
    const nonces = { inviterNonce: first.commitment, joinerNonce: freshNonce() };
    const transcript = { swarm, inviter: id, joiner: identity.id, ...nonces };
    await channel.send({
      type: 'proof',
      proof: computePairingProof(known, 'joiner', transcript),
      nonce: nonces.joinerNonce,
    });
    return { answer: await channel.receive(steps), transcript };
  };
  expect((await ask('00'.repeat(16))).answer).toMatchObject({ type: 'refused' });
  const { answer: reveal, transcript } = await ask(secret);
  if (reveal.type !== 'reveal') throw new Error(`it answered ${reveal.type}`);
  expect(commitmentTo(reveal.nonce)).toBe(transcript.inviterNonce);
  await expect.poll(() => requests).toHaveLength(1);
  expect(requests[0]?.words).toEqual(comparisonWords(secret, { ...transcript, inviterNonce: reveal.nonce }));
});

test('a joiner rejects an inviter whose nonce does not match its commitment, and shows no verification words', async () => {
  const invitation = await startScriptedInviter(pairingProtocol, async (channel) => {
    await channel.receive(steps);
    await channel.send({ type: 'commitment', commitment: commitmentTo(freshNonce()), swarm: membership.swarm });
    await channel.receive(steps);
    await channel.send({ type: 'reveal', nonce: freshNonce() });
  });
  const shown: WordComparison[] = [];
  const joined = await joinWithLink(formatInvitation(invitation), {
    identity: await createIdentity(),
    name: 'laptop',
    os: 'linux x64',
    enter,
    onWords: (comparison) => shown.push(comparison),
    now: () => now,
  });
  expect([codeOf(joined), shown]).toEqual(['invitation-foreign', []]);
});

test('a joiner does not speak a pairing protocol without a commitment', async () => {
  let wasOpened = false;
  const invitation = await startScriptedInviter('/skein/pair/1', async () => void (wasOpened = true));
  expect([codeOf(await join(formatInvitation(invitation))), wasOpened]).toEqual(['unsupported-version', false]);
});
