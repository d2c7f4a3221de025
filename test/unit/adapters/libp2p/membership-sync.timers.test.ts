import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { wallTime, type NodeId } from '../../../../shared/domain/ids.ts';
import { unwrapResult } from '../../../../shared/domain/failure.ts';
import { AddressBook } from '../../../../src-main/adapters/libp2p/address-book.ts';
import { MembershipSync } from '../../../../src-main/adapters/libp2p/membership-sync.ts';
import type { Logger } from '../../../../src-main/ports/logger.ts';
import { decodeMembership, type MembershipSet } from '../../../../src-main/swarm/membership-set.ts';
import type { Signer } from '../../../../src-main/swarm/signature.ts';
import { foundSwarm } from '../../../../src-main/swarm/membership-file.ts';
import { StreamSwitch } from '../../services/paired-streams.ts';
import { createSigner } from '../../swarm/signers.ts';

const quiet: Logger = { debug: () => undefined, info: () => undefined, warn: () => undefined, error: () => undefined };
const now = wallTime(1_000);

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

interface Machine {
  readonly signer: Signer;
  readonly membership: MembershipSet;
  readonly sync: MembershipSync;
  /** The peers that this machine has asked for their membership list so far. */
  readonly asked: NodeId[];
}

/**
 * Creates machines of one swarm, each with its own membership list. Only the first may sign. `links` says which pairs
 * are connected.
 */
function machines(count: number, links: (from: number, to: number) => boolean): Machine[] {
  const signers = Array.from({ length: count }, createSigner);
  const [founder] = signers as [Signer];
  const set = unwrapResult(foundSwarm(founder, { name: 'home', founderName: 'founder', now }));
  for (const { id } of signers.slice(1))
    unwrapResult(set.grant(founder, { member: id, name: 'm', role: 'worker', now }));
  const streams = new StreamSwitch();
  return signers.map((signer, from) => {
    const others = signers.filter((_, to) => to !== from && links(from, to)).map(({ id }) => id);
    const asked: NodeId[] = [];
    const own = streams.of(signer.id);
    const membership = unwrapResult(decodeMembership(set.encode()));
    const sync = new MembershipSync({
      membership,
      addressBook: new AddressBook(),
      frames: {
        self: signer.id,
        connected: () => others,
        isConnected: (id) => others.includes(id),
        watchPeers: () => undefined,
      },
      streams: {
        handle: (name, handler) => own.handle(name, handler),
        open: (to, name, options) => (asked.push(to), own.open(to, name, options)),
      },
      ownAddresses: () => [],
      logger: quiet,
    });
    sync.start();
    return { signer, membership, sync, asked };
  });
}

const admit = ({ membership, signer }: Machine): NodeId => {
  const { id } = createSigner();
  unwrapResult(membership.grant(signer, { member: id, name: 'new', role: 'worker', now }));
  return id;
};

test('the signer of a change notifies every member, and no one forwards it', async () => {
  const all = machines(10, () => true);
  const newcomer = admit(all[0] as Machine);
  await vi.advanceTimersByTimeAsync(5_000);
  expect(all.map(({ membership }) => membership.isMember(newcomer))).toEqual(all.map(() => true));
  expect(all.map(({ asked }) => asked.length)).toEqual([9, 0, 0, 0, 0, 0, 0, 0, 0, 0]);
});

test('a machine that the signer cannot reach syncs with a peer that reports a different digest', async () => {
  const [first, second, third] = machines(3, (from, to) => from + to !== 2) as [Machine, Machine, Machine];
  const newcomer = admit(first);
  await vi.advanceTimersByTimeAsync(5_000);
  expect([second, third].map(({ membership }) => membership.isMember(newcomer))).toEqual([true, false]);
  third.sync.compare(second.signer.id, second.membership.digest);
  await vi.advanceTimersByTimeAsync(5_000);
  expect(third.membership.digest).toBe(first.membership.digest);
  third.sync.compare(second.signer.id, second.membership.digest);
  await vi.advanceTimersByTimeAsync(5_000);
  expect(third.asked).toHaveLength(1);
});

test('a list whose digest keeps differing is requested once, not on every heartbeat', async () => {
  const [first, second] = machines(2, () => true) as [Machine, Machine];
  for (let times = 0; times < 5; times += 1) {
    first.sync.compare(second.signer.id, 'another list');
    await vi.advanceTimersByTimeAsync(5_000);
  }
  expect(first.asked).toEqual([second.signer.id]);
  admit(first);
  await vi.advanceTimersByTimeAsync(5_000);
  expect(first.asked).toHaveLength(2);
  first.sync.compare(second.signer.id, 'another list');
  await vi.advanceTimersByTimeAsync(5_000);
  expect(first.asked).toHaveLength(3);
});
