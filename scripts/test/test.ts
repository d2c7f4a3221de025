/** `npm test`: the fast unit tests, three real nodes and a few simulator seeds. `npm test -- NAME` runs matching files of any tier. */
import { globSync } from 'node:fs';
import { join } from 'node:path';
import { reportTestRun, sumTestCounts } from './test-counts.ts';
import { browserEnvironment, minuteMs, projects, runSimulator, runVitest } from './test-suites.ts';

const args = process.argv.slice(2);

if (args.length > 0) {
  const browserTests = globSync('test/e2e/windowed-*/*.test.ts', {
    cwd: join(import.meta.dirname, '../..'),
  });
  const needsBrowser = browserTests.some((file) => args.some((arg) => file.includes(arg)));
  const environment = needsBrowser ? await browserEnvironment() : {};
  reportTestRun(await runVitest(Object.values(projects).flat(), { timeoutMs: 30 * minuteMs, args, environment }));
} else {
  const isWindows = process.platform === 'win32';
  if (isWindows)
    process.stdout.write('On Windows, only the unit tests of the protocols run: others need links, modes or sh.\n');
  const portable = ['core', 'shared/domain', 'runtime', 'swarm', 'wire'].map((name) => `test/unit/${name}/`);
  const unit = await runVitest(projects.unit, { timeoutMs: 15 * minuteMs, args: isWindows ? portable : [] });
  // The simulator uses one core, and the nodes mostly wait.
  const swarms = await Promise.all([
    runVitest(projects.smoke, { timeoutMs: 10 * minuteMs }),
    runSimulator('--seeds', '5'),
  ]);
  reportTestRun(sumTestCounts([unit, ...swarms]));
}
