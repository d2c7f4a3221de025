import { expect, test } from 'vitest';
import { wallTime } from '../../../../shared/domain/ids.ts';
import { CoordinatorContact } from '../../../../src-main/services/swarm/coordinator-contact.ts';

const hourMs = 3_600_000;

function machine() {
  const world = { now: 0, stored: 0 };
  const start = (): CoordinatorContact =>
    new CoordinatorContact({
      clock: { wall: () => wallTime(world.now) },
      lastAt: world.stored,
      save: async (at) => void (world.stored = at),
    });
  const run = (contact: CoordinatorContact, ms: number): void => {
    for (let passed = 0; passed < ms; passed += 2_000) {
      world.now += 2_000;
      contact.tick();
    }
  };
  return { world, start, run };
}

test.each([
  ['stopped', 0],
  ['killed', 30_000],
])('the data of a node that was %s ages while it is off, and while it runs alone', async (how, unsavedMs) => {
  const { world, start, run } = machine();
  const first = start();
  first.setHeard(true);
  run(first, 90_000);
  expect(first.ageMs).toBe(0);
  if (how === 'stopped') await first.stop();

  world.now += hourMs;
  const alone = start();
  run(alone, 24_000);
  await alone.stop();
  expect([alone.ageMs, start().ageMs]).toEqual([hourMs + 24_000 + unsavedMs, hourMs + 24_000 + unsavedMs]);
});

test('a sleep counts, although the coordinator is missed only after it', () => {
  const { world, start, run } = machine();
  const contact = start();
  contact.setHeard(true);
  run(contact, 10_000);
  world.now += hourMs;
  run(contact, 4_000);
  contact.setHeard(false);
  expect(contact.ageMs).toBe(hourMs + 4_000);
});
