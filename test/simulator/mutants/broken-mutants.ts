import type { Mutant } from './mutant.ts';

const inFile = (name: string) =>
  ({ file: `src-main/core/tasks/${name}.ts`, simulation: 'broken', seedsMax: 100 }) as const;

/** Mutants of the rules that one bad machine fails no job, and that no estimate is permanent. */
export const brokenMutants: readonly Mutant[] = [
  {
    ...inFile('faulty-workers'),
    name: 'blame-never-holds',
    fault: 'a machine that only fails keeps getting tasks',
    original: "if (standing === 'held') return",
    mutated: 'if (false) return',
  },
  {
    ...inFile('blame'),
    name: 'blame-holds-everyone',
    fault: 'machines are held although no other can take tasks',
    original: '!isSuspect(tallyOf(job, worker.node)) && ',
    mutated: '',
  },
  {
    ...inFile('blame'),
    name: 'blame-ends-job-early',
    fault: 'a job with few tasks left ends before the others have tried',
    original: "if (isLikelyToSucceed || task === this.#probe) return 'trial';",
    mutated: "return 'failed';",
  },
  {
    ...inFile('blame'),
    name: 'blame-repeats-any-command',
    fault: 'a command with side effects is repeated after one failure',
    original: 'return isHarmless && ',
    mutated: 'return ',
  },
  {
    ...inFile('blame'),
    name: 'blame-spares-no-recipe',
    fault: 'recipes and set-ups need five failures',
    original: 'return isHarmless && ',
    mutated: 'return false && ',
  },
  {
    ...inFile('faulty-workers'),
    name: 'blame-repeats-once',
    fault: '--once tasks are repeated',
    original: 'traitsOf(spec).mayRepeat ||',
    mutated: 'true ||',
  },
  {
    ...inFile('prefetch-depth'),
    name: 'failures-count-as-speed',
    fault: 'quick failures deepen the prefetch',
    original: 'if (!isTypical &&',
    mutated: 'if (false &&',
  },
  {
    ...inFile('run-time-stats'),
    name: 'estimate-from-one-round',
    fault: 'one slow round condemns a machine',
    original: 'rounds >= trust.rounds && ',
    mutated: '',
  },
  {
    ...inFile('run-time-stats'),
    name: 'estimate-never-ages',
    fault: 'a machine stays slow forever',
    original: 'now - at < ms *',
    mutated: '0 < ms *',
  },
  {
    ...inFile('run-time-stats'),
    name: 'estimate-never-trusted',
    fault: 'a slow machine is tried in every job',
    original: 'rounds >= trust.rounds && ',
    mutated: 'false && ',
  },
  {
    ...inFile('command-kinds'),
    name: 'estimate-shared-by-scripts',
    fault: 'all scripts of an interpreter share their history',
    original: '[slots, digests ? (digests.program ?? argv.slice(0, 1)) : programWords(argv)]',
    mutated: '[slots, argv[0]]',
  },
];
