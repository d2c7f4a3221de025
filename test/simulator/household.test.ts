import { describe, expect, it } from 'vitest';
import { seededRandom } from '../../src-main/core/machine/random.ts';
import { households, hourMs, drawTransitions } from './household-profiles.ts';
import { simulate } from './world.ts';

it('puts every machine that sleeps at night to sleep on the last evening too', () => {
  for (const [name, habits] of Object.entries(households)) {
    const transitions = drawTransitions(habits, 7, seededRandom(1));
    const last = habits.map((_, machine) => transitions.findLast((each) => each.machine === machine));
    // A waking period that extends past the end of the run has no transition to sleep.
    const wakeful = last.filter((each) => each?.awake !== false).length;
    expect(wakeful, name).toBe(name.startsWith('always-on') ? 1 : 0);
    expect(Math.max(...transitions.map(({ atMs }) => atMs)), name).toBeLessThan(7 * 24 * hourMs);
  }
});

describe('a household whose home base is always on', () => {
  it.each([false, true])(
    'has a coordinator practically all the time (unannounced departures: %s)',
    (silent) => {
      const { violation, household } = simulate(1, false, { name: 'always-on box and three laptops', days: 1, silent });
      expect(violation).toBeNull();
      const { coordinatedMs, someoneAwakeMs } = household ?? { coordinatedMs: 0, someoneAwakeMs: 1 };
      expect(coordinatedMs / someoneAwakeMs).toBeGreaterThanOrEqual(0.999);
    },
    240_000,
  );
});
