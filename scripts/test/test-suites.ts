/** The suites that make up the full test run. Each returns how many tests passed, failed and were skipped. */
import { existsSync } from 'node:fs';
import { readFile, rm } from 'node:fs/promises';
import { join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { buildRenderer } from '../build/build-renderer.ts';
import { findChromium } from '../tools/chromium.ts';
import { maySkip } from './expected-skips.ts';
import { whyNoLan } from '../lan/network.ts';
import { runNode, runNodeTool } from '../tools/run-tool.ts';
import { modelToolsMissing } from '../models/spin.ts';
import { buildForTests } from './test-build.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));

// Tests start thousands of processes, and each would compile the same modules again.
process.env['NODE_COMPILE_CACHE'] ??= join(root, '.cache', 'compiled');

export const minuteMs = 60_000;

/** The projects of `vitest.config.ts`. `npm test` runs `unit` and `smoke`, and `npm run test:slow` the others. */
export const projects = {
  unit: ['node', 'fake-timers', 'renderer'],
  smoke: ['smoke'],
  heavy: ['heavy'],
  integration: ['integration'],
  endToEnd: ['e2e', 'pages'],
};

export interface TestCounts {
  readonly passed: number;
  readonly failed: number;
  readonly skipped: number;
  /** One line per failure, repeated in the summary because a lot of output may follow the failure itself. */
  readonly failures?: readonly string[];
}

/** The part of vitest's JSON report that is counted. */
interface VitestReport {
  readonly numPassedTests: number;
  readonly numFailedTests: number;
  readonly numPendingTests: number;
  readonly numTodoTests: number;
  readonly testResults: readonly {
    readonly name: string;
    readonly status: string;
    readonly message: string;
    readonly assertionResults: readonly {
      readonly status: string;
      readonly fullName: string;
      readonly failureMessages: readonly string[];
    }[];
  }[];
}

export interface VitestOptions {
  readonly timeoutMs: number;
  /** Extra arguments, such as a file to run alone. */
  readonly args?: readonly string[];
  readonly environment?: Readonly<Record<string, string>>;
}

export function sumTestCounts(results: readonly TestCounts[]): TestCounts {
  return results.reduce(
    (all, one) => ({
      passed: all.passed + one.passed,
      failed: all.failed + one.failed,
      skipped: all.skipped + one.skipped,
      failures: [...(all.failures ?? []), ...(one.failures ?? [])],
    }),
    { passed: 0, failed: 0, skipped: 0 },
  );
}

/** Formats the summary line that ends a run, for people and for scripts that read the end of the output. */
export function formatTestCounts(counts: TestCounts): string {
  const skipped = counts.skipped > 0 ? `, ${counts.skipped} skipped` : '';
  return `${counts.passed} passed, ${counts.failed} failed${skipped}`;
}

/**
 * Prints the failures and the summary, and sets the exit code. A run in which nothing passed proves nothing, so it
 * fails.
 */
export function reportTestRun(counts: TestCounts): void {
  const proved = counts.passed > 0 && counts.failed === 0;
  if (counts.passed === 0 && counts.failed === 0) process.stdout.write('\nno test ran\n');
  for (const failure of counts.failures ?? []) process.stdout.write(`\nfailed: ${failure}`);
  process.stdout.write(`\n${formatTestCounts(counts)}\n`);
  process.exitCode = proved ? 0 : 1;
}

/** Runs vitest over the named projects of `vitest.config.ts`. */
export async function runVitest(names: readonly string[], options: VitestOptions): Promise<TestCounts> {
  const report = join(root, '.cache', `vitest-${names.join('-')}.json`);
  if (names.some((name) => ![...projects.unit, ...projects.heavy].includes(name))) await buildForTests();
  await rm(report, { force: true });
  const result = await runNodeTool(
    'vitest',
    [
      'run',
      '--passWithNoTests',
      ...names.flatMap((project) => ['--project', project]),
      '--reporter=default',
      '--reporter=json',
      `--outputFile.json=${report}`,
      ...(options.args ?? []),
    ],
    { inherit: true, timeoutMs: options.timeoutMs, environment: options.environment ?? {} },
  );
  const counts = await readVitestReport(report);
  // An error outside any test, or a killed run, leaves a report without failures or no report at all.
  if (result.exitCode !== 0 && counts.failed === 0)
    return { ...counts, failed: 1, failures: [`${names.join(', ')}: outside of any test, see above`] };
  return counts;
}

export async function readVitestReport(file: string): Promise<TestCounts> {
  if (!existsSync(file)) return { passed: 0, failed: 0, skipped: 0 };
  const report = JSON.parse(await readFile(file, 'utf8')) as VitestReport;
  // A file that fails to load has no failed test, but still counts as a failure.
  const broken = report.testResults.filter(
    ({ status, assertionResults }) => status === 'failed' && !assertionResults.some((one) => one.status === 'failed'),
  );
  const failures = report.testResults.flatMap(({ name, assertionResults }) =>
    assertionResults
      .filter(({ status }) => status === 'failed')
      .map(({ fullName, failureMessages }) => failureLine(name, fullName, failureMessages[0])),
  );
  // In a file that failed, a failed hook skips the tests after it.
  const unexpectedSkips = report.testResults
    .filter(({ status }) => status !== 'failed')
    .flatMap(({ name, assertionResults }) =>
      assertionResults
        .filter(({ status, fullName }) => status !== 'passed' && !maySkip(`${name}: ${fullName}`))
        .map(({ fullName }) =>
          failureLine(name, fullName, 'was skipped, and is not in scripts/test/expected-skips.ts'),
        ),
    );
  return {
    passed: report.numPassedTests,
    failed: report.numFailedTests + broken.length + unexpectedSkips.length,
    skipped: report.numPendingTests + report.numTodoTests - unexpectedSkips.length,
    failures: [
      ...failures,
      ...unexpectedSkips,
      ...broken.map(({ name, message }) => failureLine(name, 'the file itself', message)),
    ],
  };
}

const failureLine = (file: string, test: string, message = ''): string =>
  `${relative(root, file)}: ${test}: ${message.split('\n')[0] ?? ''}`;

interface ScriptRun {
  readonly title: string;
  readonly args: readonly string[];
}

const oneTest = (title: string, passed: boolean): TestCounts =>
  passed ? { passed: 1, failed: 0, skipped: 0 } : { passed: 0, failed: 1, skipped: 0, failures: [title] };

/** Runs a script and counts it as one test, which passes if the exit code is 0. */
async function runScript(of: string, { title, args }: ScriptRun, timeoutMs: number): Promise<TestCounts> {
  process.stdout.write(`\n${of}: ${title}\n`);
  const { exitCode } = await runNode(args, { inherit: true, timeoutMs });
  return oneTest(`${of}: ${title}`, exitCode === 0);
}

/** One call of the simulator counts as one test. */
export const runSimulator = (args: readonly string[], timeoutMs: number): Promise<TestCounts> =>
  runScript(
    'simulator',
    { title: args.join(' '), args: [join('test', 'simulator', 'simulate.ts'), ...args] },
    timeoutMs,
  );

/**
 * Runs the install test and a short version of each long-running test with real node processes, so that they still work
 * when needed.
 */
export async function runLongRuns(timeoutMs: number): Promise<TestCounts> {
  const bench = [
    '--rows',
    'write-1,lock-1,read-1,failover-kill',
    '--failovers',
    '1',
    '--rounds',
    '1',
    '--slice-ms',
    '300',
  ];
  const slices = [
    { title: '4 kills', args: [join('scripts', 'chaos', 'test-crash.ts'), '--kills', '4', '--seed', '4'] },
    {
      title: '4 faults in lock holders',
      args: [join('scripts', 'guard', 'test-guard.ts'), '--rounds', '4', '--seed', '4'],
    },
    { title: '20 s of faults', args: [join('scripts', 'chaos', 'test-chaos.ts'), '--minutes', '0.33', '--seed', '5'] },
    {
      title: '4 benchmark rows',
      args: [join('scripts', 'bench', 'bench.ts'), 'coordination', '--no-rivals', ...bench],
    },
  ];
  const run = (slice: ScriptRun): Promise<TestCounts> => runScript('long runs', slice, timeoutMs);
  // npm uses one core and waits for the registry, so the installations run beside the others.
  const installations = run({ title: 'installations', args: [join('scripts', 'install', 'test-install.ts')] });
  const results: TestCounts[] = [];
  for (const slice of slices) results.push(await run(slice));
  results.push(await installations);
  // This one looks for idle slots, so it runs alone.
  if (whyNoLan() === null || !maySkip('a household'))
    results.push(
      await run({ title: 'a household', args: [join('scripts', 'bench', 'bench.ts'), 'household', '--quick'] }),
    );
  return sumTestCounts(results);
}

/** The quick model checks count as one test. They are skipped if Spin is missing and cannot be installed. */
export async function runModels(timeoutMs: number): Promise<TestCounts> {
  process.stdout.write('\nmodels: the quick ones\n');
  const minutes = String(timeoutMs / 60_000);
  const result = await runNode([join('scripts', 'models', 'models.ts'), '--quick', '--minutes', minutes], {
    inherit: true,
  });
  if (result.exitCode === modelToolsMissing && maySkip('models')) return { passed: 0, failed: 0, skipped: 1 };
  return oneTest('models: the quick ones', result.exitCode === 0);
}

/** Provides what browser tests need. The window is built here, because test files that run side by side would each build it. */
export async function browserEnvironment(): Promise<Record<string, string>> {
  const chromium = findChromium();
  if (chromium !== null) await buildRenderer();
  return { SKEIN_CHROMIUM: chromium ?? '' };
}
