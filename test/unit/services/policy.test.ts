import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { SkeinServices } from '../../../src-main/api/services.ts';
import { Changes } from '../../../src-main/services/common/live-view.ts';
import { Lending } from '../../../src-main/services/swarm/lending.ts';
import { createPolicyService } from '../../../src-main/services/swarm/peers-service.ts';
import { inForce, PolicyFile } from '../../../src-main/services/swarm/policy.ts';
import { noLimits } from '../../../shared/domain/accept-limits.ts';
import { nodeId, wallTime } from '../../../shared/domain/ids.ts';
import { anyTime, type Rest } from '../../../shared/domain/lending.ts';
import { ManualClock } from './fakes.ts';

const call = { signal: new AbortController().signal };
const holder = { self: nodeId('self'), current: null, replaced: new AbortController().signal };
const hourMs = 3_600_000;

/** Somebody is at the machine, and it runs on battery, as a test says. */
const signs = { isOnBattery: false, isSomebodyHere: false as boolean | null };
const lendingOf = (policy: PolicyFile, clock: ManualClock, isLent = () => true): Lending =>
  new Lending({
    ...{ policy, clock, isLent, slotsHeld: () => 0 },
    signs: {
      isOnBattery: async () => signs.isOnBattery,
      isSomebodyHere: async () => signs.isSomebodyHere,
      follow: () => () => undefined,
    },
  });

describe('a pause', () => {
  let home: string;
  let clock: ManualClock;
  let policy: PolicyFile;
  let service: SkeinServices['policy'];
  const slots = (): number => inForce(policy.current, clock.wall()).slots;
  const open = async (): Promise<void> => {
    policy = await PolicyFile.open(home, 4);
    service = createPolicyService({
      holder,
      policy,
      lending: lendingOf(policy, clock),
      changes: new Changes(clock),
      clock,
    });
  };

  beforeEach(async () => {
    home = await mkdtemp(join(tmpdir(), 'skein-policy-'));
    clock = new ManualClock();
    await open();
  });
  afterEach(() => rm(home, { recursive: true, force: true }));

  it('leaves no slots to anybody, outlives a restart, and gives back what the owner had set', async () => {
    await service.set({ slots: 3 }, call);
    const until = clock.wall() + hourMs;
    expect(await service.pause({ forMs: hourMs }, call)).toMatchObject({ slots: 3, paused: { until } });
    expect(slots()).toBe(0);
    policy = await PolicyFile.open(home, undefined);
    expect(slots()).toBe(0);
    clock.moveWall(hourMs);
    expect(slots()).toBe(3);
  });

  it('ends by itself, and also when the machine slept through its end', async () => {
    await service.pause({ forMs: hourMs }, call);
    clock.moveWall(2 * hourMs);
    await clock.advance(60_000);
    await vi.waitFor(() => expect(policy.current.paused).toBeNull());
    expect(slots()).toBe(4);
  });

  it('without an end lasts until somebody resumes', async () => {
    await service.pause({ forMs: null }, call);
    await clock.advance(48 * hourMs);
    expect(slots()).toBe(0);
    expect(await service.resume(call)).toMatchObject({ slots: 4, paused: null });
    expect(slots()).toBe(4);
  });
});

it('a policy of before there was a limit on files opens, and one that is set outlives a restart', async () => {
  const home = await mkdtemp(join(tmpdir(), 'skein-policy-'));
  await writeFile(join(home, 'policy.json'), '{"accepts":{"from":"everyone"},"slots":3}');
  const policy = await PolicyFile.open(home, undefined);
  expect(policy.current).toEqual({
    accepts: { from: 'everyone' },
    limits: noLimits,
    slots: 3,
    when: anyTime,
    wakes: false,
    staysAwake: true,
    paused: null,
    keepBytes: null,
    filesPerSecond: null,
    tags: [],
  });
  const clock = new ManualClock();
  const service = createPolicyService({
    holder,
    policy,
    lending: lendingOf(policy, clock),
    changes: new Changes(clock),
    clock,
  });
  expect(await service.set({ keepBytes: 5_000 }, call)).toMatchObject({ keepBytes: 5_000, slots: 3 });
  expect((await PolicyFile.open(home, undefined)).current.keepBytes).toBe(5_000);
  await rm(home, { recursive: true, force: true });
});

it('knows whether the owner has said for whom the machine works, also when the answer was nobody', async () => {
  const home = await mkdtemp(join(tmpdir(), 'skein-policy-'));
  const again = (): Promise<PolicyFile> => PolicyFile.open(home, undefined);
  expect((await again()).isDecided).toBe(false);
  await (await again()).set({ slots: 3 });
  expect((await again()).isDecided).toBe(false);
  await (await again()).set({ accepts: { from: 'nobody' } });
  expect((await again()).isDecided).toBe(true);
  await rm(home, { recursive: true });
});

it('keeps the programs that an owner chose, and takes none that a job could bring along', async () => {
  const home = await mkdtemp(join(tmpdir(), 'skein-policy-'));
  const clock = new ManualClock();
  const policy = await PolicyFile.open(home, 4);
  const service = createPolicyService({
    holder,
    policy,
    lending: lendingOf(policy, clock),
    changes: new Changes(clock),
    clock,
  });
  await service.set({ accepts: { from: 'everyone' }, only: ['ffmpeg', ' lame', 'ffmpeg'], asks: true }, call);
  for (const wrong of ['./ffmpeg', 'bin/ffmpeg', '/opt/../tmp/ffmpeg', '{line}', ''])
    await expect(service.set({ only: [wrong] }, call)).rejects.toThrow('is no program of this machine');
  expect(await service.get(call)).toMatchObject({ only: ['ffmpeg', 'lame'], asks: true });
  expect((await PolicyFile.open(home, 4)).current.limits).toEqual({
    only: ['ffmpeg', 'lame'],
    asks: true,
    answers: [],
  });
  await writeFile(join(home, 'policy.json'), '{"accepts":{"from":"everyone"},"slots":3,"limits":{"only":"ffmpeg"}}');
  expect((await PolicyFile.open(home, 4)).current.accepts).toEqual({ from: 'nobody' });
  await rm(home, { recursive: true });
});

describe('the terms of an owner', () => {
  let home: string;
  let clock: ManualClock;
  let policy: PolicyFile;
  let lending: Lending;
  let service: SkeinServices['policy'];
  let told: (Rest | null)[];

  beforeEach(async () => {
    home = await mkdtemp(join(tmpdir(), 'skein-policy-'));
    clock = new ManualClock();
    policy = await PolicyFile.open(home, 4);
    lending = lendingOf(policy, clock);
    service = createPolicyService({ holder, policy, lending, changes: new Changes(clock), clock });
    told = [];
    lending.onChange((rest) => told.push(rest));
    await service.set({ accepts: { from: 'everyone' } }, call);
  });
  afterEach(() => rm(home, { recursive: true, force: true }));

  it('give the machine back within a second of the first key, and outlive a restart', async () => {
    const when = { hours: '', onMains: false, nobodyHere: true };
    expect(await service.set({ when }, call)).toMatchObject({ when, slots: 4 });
    expect(lending.rest).toBeNull();
    signs.isSomebodyHere = true;
    await clock.advance(1_000);
    expect(told).toEqual([{ why: 'person' }]);
    // Who says that nothing more may come does not mean that what is there may go on.
    await service.set({ accepts: { from: 'nobody' } }, call);
    expect(lending.rest).toEqual({ why: 'person' });
    signs.isSomebodyHere = false;
    await clock.advance(60_000);
    expect(told).toEqual([{ why: 'person' }, null]);
    expect((await PolicyFile.open(home, undefined)).current.when).toEqual(when);
  });

  it('name hours, after which the machine rests until the next ones', async () => {
    clock.moveWall(new Date(2026, 0, 5, 6, 59).getTime() - clock.wall());
    await service.set({ when: { ...anyTime, hours: '22:00-07:00' } }, call);
    expect(lending.rest).toBeNull();
    await clock.advance(60_000);
    expect(lending.rest).toEqual({ why: 'hours', until: wallTime(new Date(2026, 0, 5, 22).getTime()) });
  });

  it('are refused where the machine could not keep to them, and when they say nothing', async () => {
    signs.isSomebodyHere = null;
    const refused = service.set({ when: { ...anyTime, nobodyHere: true } }, call);
    await expect(refused).rejects.toThrow('This machine cannot tell whether somebody is at it.');
    signs.isSomebodyHere = false;
    await expect(service.set({ when: { ...anyTime, hours: 'at night' } }, call)).rejects.toThrow('are no hours');
    expect(policy.current.when).toEqual(anyTime);
  });
});
