import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { Mutant } from './mutant.ts';
import { mutants } from './mutants.ts';

const simulator = fileURLToPath(new URL('../simulate.ts', import.meta.url));
/** For each mutant, a seed that catches it. Searching for all of them takes many times as long as replaying them. */
const seedsFile = new URL('seeds.json', import.meta.url);

interface Verdict {
  /** The seed that caught the mutant, or null if it survived. */
  readonly seed: number | null;
  readonly claim: string;
}

export const recordedSeeds = (): Record<string, number> => JSON.parse(readFileSync(seedsFile, 'utf8')) as never;

/**
 * Replays each mutant at its recorded seed, and prints which checker caught it. With `record`, a mutant that survives
 * is searched from the first seed. Returns false if any is not caught.
 */
export function runMutants(names: readonly string[], record: boolean): boolean {
  const chosen = mutants.filter((mutant) => names.length === 0 || names.includes(mutant.name));
  let caught = 0;
  for (const mutant of chosen) {
    const replayed = replay(mutant);
    const { seed, claim } = replayed.seed === null && record ? searchAndRecord(mutant) : replayed;
    if (seed !== null) caught += 1;
    const outcome = seed === null ? 'SURVIVED' : `caught by seed ${seed}`;
    console.log(`${mutant.name.padEnd(34)} ${outcome.padEnd(22)} ${claim}`);
  }
  console.log(`${chosen.length} mutants, ${caught} caught`);
  if (caught < chosen.length && !record)
    console.log('A change to a protocol can change the course of a seed. Run: npm run simulate -- --mutants --record');
  return caught === chosen.length;
}

function replay(mutant: Mutant): Verdict {
  const seed = recordedSeeds()[mutant.name];
  return seed === undefined ? { seed: null, claim: 'no seed is recorded' } : runSeeds(mutant, seed, 1);
}

function searchAndRecord(mutant: Mutant): Verdict {
  let verdict = runSeeds(mutant, 1, 1);
  // In doubling ranges, because `--jobs` runs all the seeds of one scenario before it starts the next.
  for (let first = 2; verdict.seed === null && first <= mutant.seedsMax; first *= 2)
    verdict = runSeeds(mutant, first, Math.min(first, mutant.seedsMax - first + 1));
  if (verdict.seed !== null) {
    const seeds = { ...recordedSeeds(), [mutant.name]: verdict.seed };
    const names = mutants.map(({ name }) => name).sort();
    writeFileSync(seedsFile, `${JSON.stringify(seeds, names, 2)}\n`);
  }
  return verdict;
}

/** Runs the mutant in its own process, which stops at the first seed that fails. */
function runSeeds(mutant: Mutant, first: number, count: number): Verdict {
  const { stdout, stderr } = spawnSync(
    process.execPath,
    [
      simulator,
      `--mutant=${mutant.name}`,
      `--from=${first}`,
      `--seeds=${count}`,
      ...(mutant.simulation === undefined ? [] : [`--${mutant.simulation}`]),
      ...(mutant.drill === true ? ['--drill'] : []),
      ...(mutant.alteration === true ? ['--alteration'] : []),
    ],
    { encoding: 'utf8', maxBuffer: 64 * 1_024 * 1_024, timeout: 30 * 60_000 + count * 10_000 },
  );
  const found = /seed (\d+) FAILED[:,] (.*)/.exec(stdout);
  if (found !== null) return { seed: Number(found[1]), claim: (found[2] ?? '').slice(0, 150) };
  return { seed: null, claim: stdout.includes(' 0 failed') ? '' : `the run itself failed: ${stderr.slice(-300)}` };
}
