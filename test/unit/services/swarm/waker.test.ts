import { expect, it } from 'vitest';
import { nodeId, type NodeId } from '../../../../shared/domain/ids.ts';
import type { MachineAttributes } from '../../../../shared/domain/machine-attributes.ts';
import type { Absence } from '../../../../shared/domain/member.ts';
import type { Broadcast } from '../../../../src-main/ports/broadcast.ts';
import { Waker } from '../../../../src-main/services/swarm/waker.ts';
import { ManualClock } from '../fakes.ts';
import { StreamSwitch } from '../paired-streams.ts';

const ada = nodeId('ada');
const ben = nodeId('ben');
const cleo = nodeId('cleo');
const guest = nodeId('guest');
const minuteMs = 60_000;

/** Ada and cleo are online and ben is not. Only cleo is on the same network as ben. */
function household(wake: Partial<NonNullable<MachineAttributes['wake']>> | null = {}) {
  const clock = new ManualClock();
  const network = new StreamSwitch();
  const here = new Set<NodeId>([ada, cleo]);
  const listeners: Parameters<Broadcast['subscribe']>[1][] = [];
  const calls: string[] = [];
  const absence: { ben: Absence | null } = { ben: 'asleep' };
  const seen: { ben: number | null } = { ben: null };
  const card = { address: '3c:97:0e:11:22:33', network: '192.0.2.5/24' };
  const facts = {
    os: 'linux',
    arch: 'x64',
    processor: '',
    cores: 4,
    memoryBytes: 1,
    diskBytes: 1,
    graphics: [],
    tags: [],
    ...(wake === null ? {} : { wake: { cards: [card], slots: 2, members: [], hours: '', ...wake } }),
  };
  const wakerOf = (self: NodeId): Waker =>
    new Waker({
      self,
      clock,
      rpc: network.rpcOf(self),
      broadcast: {
        publish: (_topic, bytes) => listeners.forEach((listener) => listener(self, bytes)),
        subscribe: (_topic, listener) => void listeners.push(listener),
      },
      signal: {
        cards: () => [],
        call: async ({ address }) => {
          if (self !== cleo) return false;
          calls.push(address);
          return true;
        },
      },
      connected: () => [...here].filter((node) => node !== self),
      members: () =>
        [ada, ben, cleo, guest].map((id) => ({ id, name: id, role: id === guest ? 'observer' : 'worker' })),
      attributesOf: (node) => (node === ben ? facts : null),
      absenceOf: () => absence.ben,
      lastSeen: () => seen.ben,
      changed: () => undefined,
    });
  return { clock, here, calls, absence, seen, ada: wakerOf(ada), cleo: wakerOf(cleo), guest: wakerOf(guest) };
}

it('a sleeping machine is woken by a member on its network, and all members know of the attempt until it is online', async () => {
  const { clock, here, calls, ...wakers } = household();
  expect(await wakers.ada.wake(ben)).toEqual([cleo]);
  expect(calls).toEqual(['3c:97:0e:11:22:33']);
  await clock.advance(20_000);
  for (const waker of [wakers.ada, wakers.cleo]) expect(waker.lastOf(ben)).toEqual({ agoMs: 20_000, times: 1 });
  here.add(ben);
  expect(wakers.cleo.lastOf(ben)).toBeNull();
  await expect(wakers.ada.wake(ben)).rejects.toThrow('ben is awake.');
  await expect(wakers.guest.wake(ben)).rejects.toThrow('admitted as an observer and may not wake other machines');
});

it('automatic wake-ups back off and finally stop', async () => {
  const { clock, seen, ada: waker } = household();
  const tries: number[] = [];
  for (let minute = 0; minute < 24 * 60; minute++) {
    if (waker.mayAutoWake(ben)) {
      tries.push(minute);
      await waker.wake(ben);
    }
    await clock.advance(minuteMs);
  }
  expect(tries).toEqual([0, 1, 6, 36]);
  seen.ben = clock.wall();
  expect(waker.lastOf(ben)).toBeNull();
  expect(waker.mayAutoWake(ben)).toBe(true);
});

it('a machine that falls asleep again at once is not woken endlessly', async () => {
  const { clock, seen, ada: waker } = household();
  let calls = 0;
  for (let minute = 0; minute < 60; minute++) {
    if (waker.mayAutoWake(ben)) {
      calls += 1;
      await waker.wake(ben);
      seen.ben = clock.wall() + 1;
    }
    await clock.advance(minuteMs);
  }
  expect(calls).toBe(4);
});

it('only machines that allow it are woken, and not for work when switched off or outside their sharing hours', async () => {
  const forbidding = household(null);
  await expect(forbidding.ada.wake(ben)).rejects.toThrow('ben does not let others wake it.');
  expect(forbidding.ada.sleepers()).toEqual([]);
  const { clock, absence, ada: waker } = household({ hours: '22:00-07:00', members: [cleo] });
  const nowAt = (hour: number): void => clock.moveWall(new Date(2026, 0, 5, hour).getTime() - clock.wall());
  nowAt(23);
  expect(waker.sleepers()).toMatchObject([{ node: ben, slots: 2, accepts: { from: 'listed', members: [cleo] } }]);
  nowAt(12);
  expect(waker.sleepers()).toEqual([]);
  nowAt(23);
  absence.ben = 'off';
  expect(waker.sleepers()).toEqual([]);
});

it('fails when no online member is on the network of the machine', async () => {
  const { here, ada: waker } = household();
  here.delete(cleo);
  await expect(waker.wake(ben)).rejects.toThrow('No online machine can wake ben.');
  expect(waker.lastOf(ben)).toBeNull();
});
