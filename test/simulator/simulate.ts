/**
 * Runs seeds of the simulated swarm: `node test/simulator/simulate.ts --seeds N [--from S] [--twice]`.
 *
 * `--drill` runs recoveries by a forced new quorum, and `--alteration` corrupts one machine's memory. `--seed S
 * --transcript` prints one run in full. `--mutants` lists the deliberate bugs and the checker that catches each.
 * `--histories DIR` writes the client histories, one file per seed (test/checkers/history.ts).
 *
 * Unless `--shipped-limits` is given, windows and snapshot intervals are small, so that minutes reach what would
 * otherwise take days.
 */
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { mutantNamed, rewriteSources, smallLimits } from './mutants/rewrite-sources.ts';
import { writeHistory } from '../checkers/history.ts';

function commit(): string {
  try {
    return execFileSync('git', ['rev-parse', '--short', 'HEAD'], { encoding: 'utf8', stdio: 'pipe' }).trim();
  } catch (cause) {
    return `unknown (${cause instanceof Error ? cause.message.split('\n')[0] : String(cause)})`;
  }
}

const usage = `simulate: whole swarms in virtual time, with faults, under checkers

  --seeds N          worlds to run (20)          --from S     the first seed (1)
  --seed S           one world                   --transcript every step of it
  --twice            each world twice: the same course must be taken again
  --found            the worlds of seeds.json, which once found something
  --drill            in each world a new quorum is forced; --alteration: the memory of a machine is altered
  --households       everyday lives instead of storms: who wakes and sleeps when; --days N (28), --seeds N lives
                     of each (1), --household NAME for one kind, --silent where nobody says goodbye
  --jobs             ordinary jobs under each way of assigning, --seeds N of each kind of trouble: how much work was wasted
  --broken           broken and temporarily slow machines in --seeds N random households
  --fairness         wide tasks and competing submitters in --seeds N random households
  --load             heavy jobs of several people in --seeds N random households, under the scheduler's invariants
  --lock-jobs        jobs and clients that compete for a lock: who is served when
  --delivery         results on their way to a folder that fills up, vanishes and returns, with restarts
  --merges           diverged copies of a job log, merged in every order
  --speedup          a first job in --seeds N random households, against the submitter alone and the lower bound
  --mutants          deliberate faults, and which checker catches each; --mutant NAME for one. Each is replayed
                     at its recorded seed; --record finds and saves a new seed where that no longer catches it
  --histories DIR    what clients did and were told, a file a world
  --shipped-limits   windows and snapshot intervals as shipped; without it they are small`;

function exitWithUsage(message: string): never {
  console.error(`simulate: ${message}\n\n${usage}`);
  process.exit(2);
}

function parse() {
  try {
    return parseArgs({
      options: {
        seeds: { type: 'string' },
        from: { type: 'string' },
        seed: { type: 'string' },
        transcript: { type: 'boolean', default: false },
        twice: { type: 'boolean', default: false },
        mutants: { type: 'boolean', default: false },
        mutant: { type: 'string' },
        record: { type: 'boolean', default: false },
        drill: { type: 'boolean', default: false },
        found: { type: 'boolean', default: false },
        alteration: { type: 'boolean', default: false },
        'shipped-limits': { type: 'boolean', default: false },
        households: { type: 'boolean', default: false },
        days: { type: 'string' },
        household: { type: 'string' },
        silent: { type: 'boolean', default: false },
        jobs: { type: 'boolean', default: false },
        broken: { type: 'boolean', default: false },
        fairness: { type: 'boolean', default: false },
        load: { type: 'boolean', default: false },
        'lock-jobs': { type: 'boolean', default: false },
        delivery: { type: 'boolean', default: false },
        merges: { type: 'boolean', default: false },
        speedup: { type: 'boolean', default: false },
        help: { type: 'boolean', default: false },
        histories: { type: 'string' },
      },
    }).values;
  } catch (error) {
    return exitWithUsage(error instanceof Error ? error.message : String(error));
  }
}

const values = parse();
if (values.mutant !== undefined)
  rewriteSources(mutantNamed(values.mutant) ?? exitWithUsage(`there is no mutant ${values.mutant}`));

/** Parses a flag as an integer of at least `least`. Returns `fallback` if the flag is absent. */
function wholeNumber(flag: 'seeds' | 'from' | 'seed' | 'days', fallback: number, least = 1): number {
  const number = Number(values[flag] ?? fallback);
  return Number.isSafeInteger(number) && number >= least
    ? number
    : exitWithUsage(`--${flag} takes a whole number from ${least} on`);
}

const firstSeed = wholeNumber('seed', wholeNumber('from', 1, 0), 0);

/** Describes whether the memory corruption was detected. Empty if there was none. */
function formatDetection({ foundAfter }: { readonly foundAfter: number | null | undefined }): string {
  if (foundAfter === undefined) return '';
  return foundAfter === null ? ', altered memory gone with its process' : `, found after ${foundAfter} entries`;
}

type WorldKind = 'storm' | 'drill' | 'alteration';

/** The seeds that once found a bug, which are run as regression tests. */
const regressionSeeds = (): readonly { readonly seed: number; readonly kind: WorldKind }[] =>
  JSON.parse(readFileSync(new URL('seeds.json', import.meta.url), 'utf8')) as never;

async function runSeeds(): Promise<boolean> {
  if (!values['shipped-limits']) rewriteSources(smallLimits);
  const { simulate, simulateAlteration, simulateDrill } = await import('./world.ts');
  const { drawStormOptions } = await import('./options.ts');
  const { RandomStreams } = await import('./random-streams.ts');
  const kind: WorldKind = values.drill ? 'drill' : values.alteration ? 'alteration' : 'storm';
  const first = firstSeed;
  const drawn = Array.from({ length: values.seed === undefined ? wholeNumber('seeds', 20) : 1 }, (_, at) => first + at);
  const worlds = values.found ? regressionSeeds() : drawn.map((seed) => ({ seed, kind }));
  const count = worlds.length;
  console.log(`${values.found ? 'kept seeds' : `seeds ${first} to ${first + count - 1}`} at commit ${commit()}`);
  const cpuBefore = process.cpuUsage();
  let simulatedMs = 0;
  let failed = 0;
  let bereft = 0;
  let operations = 0;
  let windows = 0;
  let undecided = 0;
  if (values.histories !== undefined) mkdirSync(values.histories, { recursive: true });
  for (const world of worlds) {
    const { seed } = world;
    if (values.transcript) console.log(`options ${JSON.stringify(drawStormOptions(new RandomStreams(seed)))}`);
    const run = { storm: simulate, drill: simulateDrill, alteration: simulateAlteration }[world.kind];
    const outcome = run(seed, values.transcript);
    simulatedMs += outcome.simulatedMs;
    bereft += outcome.bereft ? 1 : 0;
    operations += outcome.history.length;
    windows += outcome.searched.windows;
    undecided += outcome.searched.undecided;
    if (values.histories !== undefined)
      writeFileSync(join(values.histories, `seed-${seed}.jsonl`), writeHistory(outcome.history));
    const again = values.twice ? run(seed).hash : outcome.hash;
    const seconds = (outcome.simulatedMs / 1_000).toFixed(0);
    if (outcome.violation !== null || again !== outcome.hash) {
      failed += 1;
      console.log(`options ${JSON.stringify(drawStormOptions(new RandomStreams(seed)))}`);
      for (const line of outcome.tail.slice(-25)) console.log(`  ${line.slice(0, 400)}`);
      const claim = outcome.violation?.claim ?? 'the second run took another course';
      console.log(`seed ${seed} FAILED: ${claim}: ${outcome.violation?.detail.slice(0, 600) ?? again}`);
      if (values.mutant !== undefined) break;
    } else if (count < 50)
      console.log(
        `seed ${seed} ok: ${outcome.slots} slots in ${seconds} s, ${outcome.lines} lines, ${outcome.hash}${formatDetection(outcome)}${outcome.bereft ? ', its voters lost as they were chosen' : ''}`,
      );
  }
  const hours = simulatedMs / 3_600_000;
  const used = process.cpuUsage(cpuBefore);
  const coreHours = (used.user + used.system) / 3_600_000_000;
  console.log(
    `${count} seeds, ${failed} failed, ${bereft} lost their voters as they were chosen, ${operations} operations in ${windows} windows (${undecided} undecided), ${hours.toFixed(2)} simulated hours, ${(hours / coreHours).toFixed(0)} per core-hour`,
  );
  return failed === 0;
}

if (values.help) {
  console.log(usage);
} else if (values.households) {
  const { rewriteSources, smallLimits } = await import('./mutants/rewrite-sources.ts');
  rewriteSources(values['shipped-limits'] ? [] : smallLimits);
  const { runHouseholds } = await import('./run-households.ts');
  const days = wholeNumber('days', 28);
  console.log(`households of ${days} days at commit ${commit()}${values.silent ? ', where nobody says goodbye' : ''}`);
  const wanted = {
    name: values.household ?? null,
    days,
    firstSeed,
    runs: values.seed === undefined ? wholeNumber('seeds', 1) : 1,
    silent: values.silent,
    print: values.transcript,
  };
  if (!runHouseholds(wanted)) process.exitCode = 1;
} else if (values.speedup) {
  const { runSpeedup } = await import('./jobs/speedup.ts');
  if (!(await runSpeedup(firstSeed, values.seed === undefined ? wholeNumber('seeds', 200) : 1))) process.exitCode = 1;
} else if (values.broken) {
  const { runBroken } = await import('./jobs/broken.ts');
  const seeds = values.seed === undefined ? wholeNumber('seeds', 50) : 1;
  if (!(await runBroken(firstSeed, seeds, values.mutant !== undefined))) process.exitCode = 1;
} else if (values.fairness) {
  const { runFairness } = await import('./jobs/fairness.ts');
  const seeds = values.seed === undefined ? wholeNumber('seeds', 20) : 1;
  if (!(await runFairness(firstSeed, seeds, values.mutant !== undefined))) process.exitCode = 1;
} else if (values.load) {
  const { runLoad } = await import('./jobs/load.ts');
  const seeds = values.seed === undefined ? wholeNumber('seeds', 50) : 1;
  if (!(await runLoad(firstSeed, seeds, values.mutant !== undefined))) process.exitCode = 1;
} else if (values['lock-jobs']) {
  const { runLockJobs } = await import('./lock-jobs.ts');
  if (!runLockJobs(firstSeed, values.seed === undefined ? wholeNumber('seeds', 500) : 1)) process.exitCode = 1;
} else if (values.delivery) {
  const { runDelivery } = await import('./delivery.ts');
  if (!runDelivery(firstSeed, values.seed === undefined ? wholeNumber('seeds', 1_000) : 1)) process.exitCode = 1;
} else if (values.merges) {
  const { runMerges } = await import('./jobs/merges.ts');
  if (!runMerges(firstSeed, values.seed === undefined ? wholeNumber('seeds', 1_000) : 1)) process.exitCode = 1;
} else if (values.jobs) {
  const { runJobs } = await import('./jobs/run.ts');
  console.log(`jobs at commit ${commit()}`);
  if (
    !(await runJobs(firstSeed, values.seed === undefined ? wholeNumber('seeds', 20) : 1, values.mutant !== undefined))
  )
    process.exitCode = 1;
} else if (values.mutants) {
  const { runMutants } = await import('./mutants/run.ts');
  if (!runMutants(values.mutant === undefined ? [] : [values.mutant], values.record)) process.exitCode = 1;
} else if (!(await runSeeds())) process.exitCode = 1;
