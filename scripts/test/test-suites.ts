/** Runs vitest and the test scripts. Each function returns how many tests passed, failed and were skipped. */
import { randomUUID } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { buildRenderer } from '../build/build-renderer.ts';
import { findChromium } from '../tools/chromium.ts';
import { runNode, runNodeTool } from '../tools/run-tool.ts';
import { buildForTests } from './test-build.ts';
import { countsVariable, readVitestReport, type TestCounts } from './test-counts.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));

// Tests start thousands of processes, and each would compile the same modules again.
process.env['NODE_COMPILE_CACHE'] ??= join(root, '.cache', 'compiled');

export const minuteMs = 60_000;

/** Ends a suite that hangs. It leaves a busy machine twice the time that a part should take. */
export const suiteMsMax = 60 * minuteMs;

/** The projects of `vitest.config.ts` that need no script of their own. */
export const projects = {
  unit: ['node', 'fake-timers', 'renderer'],
  smoke: ['smoke'],
  heavy: ['heavy'],
  integration: ['integration', 'jobs'],
  media: ['media'],
  endToEnd: ['e2e', 'pages'],
};

/**
 * Selects the slow test files that CI runs after `npm test`. Each subject should have one with real nodes, disks or programs. To make room
 * for another, start from the slowest files that `.ci/run` prints.
 */
export const ciFilter = '.ci.test.ts';
export const ciProjects = [...projects.heavy, ...projects.integration, ...projects.media, ...projects.endToEnd];

export interface VitestOptions {
  readonly timeoutMs: number;
  /** Extra arguments, such as a file to run alone. */
  readonly args?: readonly string[];
  readonly environment?: Readonly<Record<string, string>>;
}

/** Runs vitest over the named projects of `vitest.config.ts`. */
export async function runVitest(names: readonly string[], options: VitestOptions): Promise<TestCounts> {
  const report = join(root, '.cache', `vitest-${names.join('-')}.json`);
  if (names.some((name) => ![...projects.unit, ...projects.heavy, 'desktop'].includes(name))) await buildForTests();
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

/**
 * Runs a script, given by its path and arguments. Unless it reports counts of its own, it counts as one test, which
 * passes if the exit code is 0.
 */
export async function runScript(...args: readonly string[]): Promise<TestCounts> {
  const name = args.join(' ');
  process.stdout.write(`\n${name}\n`);
  await mkdir(join(root, '.cache'), { recursive: true });
  const file = join(root, '.cache', `counts-${randomUUID()}.json`);
  const startedAt = performance.now();
  const { exitCode } = await runNode(args, {
    inherit: true,
    timeoutMs: suiteMsMax,
    environment: { [countsVariable]: file },
  });
  const durations = [{ name, seconds: (performance.now() - startedAt) / 1_000 }];
  const counts = existsSync(file)
    ? (JSON.parse(await readFile(file, 'utf8')) as TestCounts)
    : { passed: exitCode === 0 ? 1 : 0, failed: 0, skipped: 0, durations };
  await rm(file, { force: true });
  return exitCode !== 0 && counts.failed === 0 ? { ...counts, failed: 1, failures: [name] } : counts;
}

export const runSimulator = (...args: readonly string[]): Promise<TestCounts> =>
  runScript('test/simulator/simulate.ts', ...args);

/** Provides what browser tests need. The window is built here, because test files that run side by side would each build it. */
export async function browserEnvironment(): Promise<Record<string, string>> {
  const chromium = findChromium();
  if (chromium !== null) await buildRenderer();
  return { SKEIN_CHROMIUM: chromium ?? '' };
}
