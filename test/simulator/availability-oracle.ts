import { majority } from '../../src-main/core/machine/quorum.ts';
import { hourMs, type Transition } from './household-profiles.ts';

/** A set of machines, one bit each. */
type MachineSet = number;

const sizes: readonly number[] = [1, 3, 5];

/**
 * Returns the most time, in milliseconds, that could have had a coordinator while at least `awakeMin` machines were
 * awake, given perfect knowledge of future sleeps and wakes but only the voter changes that the protocol allows. There
 * are 1, 3 or 5 voters. Coordinating needs a majority of them awake, and a change also needs a majority of the new
 * voters. Uses dynamic programming backwards over the periods between transitions, keeping the best remaining time for
 * each voter set.
 */
export function bestPossibleAvailabilityMs(transitions: readonly Transition[], days: number, awakeMin: number): number {
  const stretches = stretchesOf(transitions, days * 24 * hourMs);
  const machines = 1 + Math.max(0, ...transitions.map(({ machine }) => machine));
  const configurations = Array.from({ length: 2 ** machines }, (_, set) => set).filter((set) =>
    sizes.includes(countOf(set)),
  );
  let best = new Map<MachineSet, number>(configurations.map((voters) => [voters, 0]));
  for (const { awake, forMs } of stretches.reverse()) {
    const able = configurations.filter((voters) => countOf(voters & awake) >= majority(countOf(voters)));
    const counted = countOf(awake) >= awakeMin ? forMs : 0;
    const moved = counted + Math.max(0, ...able.map((voters) => best.get(voters) ?? 0));
    best = new Map([...best, ...able.map((voters) => [voters, moved] as const)]);
  }
  return Math.max(0, ...best.values());
}

interface Stretch {
  readonly awake: MachineSet;
  readonly forMs: number;
}

function stretchesOf(transitions: readonly Transition[], endMs: number): Stretch[] {
  const stretches: Stretch[] = [];
  let awake = 0;
  let sinceMs = 0;
  for (const { atMs, machine, awake: wakes } of transitions) {
    stretches.push({ awake, forMs: atMs - sinceMs });
    awake = wakes ? awake | (1 << machine) : awake & ~(1 << machine);
    sinceMs = atMs;
  }
  // The last transitions may come after midnight.
  stretches.push({ awake, forMs: Math.max(0, endMs - sinceMs) });
  return stretches;
}

function countOf(machines: MachineSet): number {
  let count = 0;
  for (let left = machines; left !== 0; left &= left - 1) count += 1;
  return count;
}
