import { expect, test } from 'vitest';
import { nodeId } from '../../../../shared/domain/ids.ts';
import { createState } from '../../../../src-main/core/state-machine/state.ts';
import { CoordinatorContact } from '../../../../src-main/services/swarm/coordinator-contact.ts';
import { HintExchange } from '../../../../src-main/services/swarm/peer-hints.ts';
import { HeldClock } from '../../runtime/fakes.ts';

/**
 * Counts the messages and pings that one machine sends in ten minutes, with `others` peers and `entries` new log
 * entries per poll.
 */
function tenMinutesAmong(
  others: number,
  entries = 100,
  ownLoad = () => 0,
): { readonly messages: number; readonly pings: number } {
  const clock = new HeldClock();
  const peers = Array.from({ length: others }, (_, index) => nodeId(`peer-${index}`));
  let messages = 0;
  let pings = 0;
  let slot = 0;
  const hints = new HintExchange({
    self: nodeId('self'),
    clock,
    broadcast: { publish: () => void messages++, subscribe: () => undefined },
    connected: () => peers,
    isMember: () => true,
    running: () => 0,
    ownSpeed: () => ({ core: 1 }),
    ownMemory: () => 0.5,
    reports: { of: () => null, announce: () => undefined },
    contact: new CoordinatorContact({ clock, lastAt: 0, save: async () => undefined }),
    ownLoad,
    committed: () => (slot += entries),
    sync: () => null,
    ping: () => Promise.resolve(++pings),
    onLoadSampled: () => undefined,
    members: () => '',
    sessions: () => createState().sessions,
    renewed: () => undefined,
    onMembersDigest: () => undefined,
  });
  hints.start();
  for (let second = 0; second < 600; second++) clock.pass(1_000);
  void hints.stop();
  return { messages, pings };
}

test('a machine announces sleep or shutdown, and the others remember that until it publishes again', () => {
  const clock = new HeldClock();
  const ada = nodeId('ada');
  const ben = nodeId('ben');
  let hear: (from: typeof ada, bytes: Uint8Array) => void = () => undefined;
  let isHere = true;
  const common = {
    clock,
    isMember: () => true,
    running: () => 0,
    committed: () => 1,
    sync: () => null,
    members: () => '',
    ping: () => Promise.resolve(1),
    ownLoad: () => 0,
    ownSpeed: () => ({ core: 1 }),
    ownMemory: () => 0.5,
    reports: { of: () => null, isManaged: () => undefined, announce: () => undefined },
    contact: new CoordinatorContact({ clock, lastAt: 0, save: async () => undefined }),
    onLoadSampled: () => undefined,
    sessions: () => createState().sessions,
    renewed: () => undefined,
    onMembersDigest: () => undefined,
  };
  const there = new HintExchange({
    ...common,
    self: ben,
    connected: () => [ada],
    broadcast: { publish: (_topic, bytes) => hear(ben, bytes), subscribe: () => undefined },
  });
  const here = new HintExchange({
    ...common,
    self: ada,
    connected: () => (isHere ? [ben] : []),
    broadcast: { publish: () => undefined, subscribe: (_topic, heard) => (hear = heard) },
  });
  there.start();
  for (const absence of ['asleep', 'off'] as const) {
    there.announceAbsence(absence);
    expect(here.absenceOf(ben)).toBeNull();
    isHere = false;
    expect(here.absenceOf(ben)).toBe(absence);
    there.announceAbsence(null);
    expect(here.absenceOf(ben)).toBeNull();
    isHere = true;
  }
  void there.stop();

  // Receivers drop reports of over 256 bytes.
  let length = 0;
  const longest = new HintExchange({
    ...common,
    self: ben,
    connected: () => [ada],
    running: () => 1_024,
    committed: () => 2 ** 40,
    ownLoad: () => 1 / 3,
    ownMemory: () => 1,
    ownSpeed: () => ({ core: 9_999_999, quota: 1 / 30 }),
    members: () => 'a'.repeat(12),
    sync: () => ({ p50Ms: 1e5 / 3, p99Ms: 1e5 / 3 }),
    broadcast: { publish: (_topic, bytes) => (length = bytes.length), subscribe: () => undefined },
  });
  longest.announceAbsence('asleep');
  longest.start();
  expect(length).toBeGreaterThan(150);
  expect(length).toBeLessThanOrEqual(256);
});

test('the total hint traffic does not grow with the number of machines', () => {
  const few = tenMinutesAmong(2);
  const many = tenMinutesAmong(49);
  expect(few.messages).toBeGreaterThan(250);
  expect(many.messages * 50).toBeLessThanOrEqual(few.messages * 5);
  expect(many.pings).toBeLessThanOrEqual(100);
});

test('session renewals of other machines do not trigger hints', () => {
  const others = 11;
  const renewals = 2 * ((others + 1) / 5);
  expect(tenMinutesAmong(others, renewals).messages).toBeLessThan(30);
});

test('in a large swarm, small load fluctuations do not trigger hints', () => {
  let statReader = 0;
  const wavering = (): number => (statReader++ % 2 === 0 ? 0 : 0.15);
  expect(tenMinutesAmong(49, 0, wavering).messages).toBe(tenMinutesAmong(49, 0).messages);
});
