/** Counts the results of tests, and reports them at the end of a run. */
import { existsSync, writeFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join, relative } from 'node:path';
import { maySkip } from './expected-skips.ts';

const root = join(import.meta.dirname, '../..');
const slowestShown = 15;

/** Names a file to which a script saves its counts, for the script that started it. */
export const countsVariable = 'SKEIN_TEST_COUNTS';

export interface TestCounts {
  readonly passed: number;
  readonly failed: number;
  readonly skipped: number;
  /** One line per failure, repeated in the summary because a lot of output may follow the failure itself. */
  readonly failures?: readonly string[];
  /** Repeated in the summary too, such as why a suite was skipped. */
  readonly notes?: readonly string[];
  /** Of each test file or script. */
  readonly durations?: readonly { readonly name: string; readonly seconds: number }[];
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
    readonly startTime: number;
    readonly endTime: number;
    readonly assertionResults: readonly {
      readonly status: string;
      readonly fullName: string;
      readonly failureMessages: readonly string[];
    }[];
  }[];
}

export function sumTestCounts(results: readonly TestCounts[]): TestCounts {
  return results.reduce(
    (all, one) => ({
      passed: all.passed + one.passed,
      failed: all.failed + one.failed,
      skipped: all.skipped + one.skipped,
      failures: [...(all.failures ?? []), ...(one.failures ?? [])],
      notes: [...(all.notes ?? []), ...(one.notes ?? [])],
      durations: [...(all.durations ?? []), ...(one.durations ?? [])],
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
  for (const note of counts.notes ?? []) process.stdout.write(`\nnote: ${note}`);
  for (const failure of counts.failures ?? []) process.stdout.write(`\nfailed: ${failure}`);
  process.stdout.write(`\n${formatTestCounts(counts)}\n`);
  process.exitCode = proved ? 0 : 1;
  const file = process.env[countsVariable];
  if (file !== undefined) writeFileSync(file, JSON.stringify(counts));
}

export function reportSlowest({ durations = [] }: TestCounts): void {
  process.stdout.write('\nThe slowest files and scripts:\n');
  for (const { name, seconds } of durations.toSorted((a, b) => b.seconds - a.seconds).slice(0, slowestShown))
    process.stdout.write(`${seconds.toFixed(0).padStart(6)} s  ${name}\n`);
}

export async function readVitestReport(file: string, isExpected = maySkip): Promise<TestCounts> {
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
        .filter(({ status, fullName }) => status !== 'passed' && !isExpected(`${name}: ${fullName}`))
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
    durations: report.testResults.map(({ name, startTime, endTime }) => ({
      name: relative(root, name),
      seconds: (endTime - startTime) / 1_000,
    })),
  };
}

const failureLine = (file: string, test: string, message = ''): string =>
  `${relative(root, file)}: ${test}: ${message.split('\n')[0] ?? ''}`;
