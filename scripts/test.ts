/** `npm test`: the unit tests, the main integration tests and a few simulator seeds. `npm test -- NAME` runs matching files of any tier. */
import {
  integrationProjects,
  minuteMs,
  reportTestRun,
  runEndToEnd,
  runSimulator,
  runVitest,
  sumTestCounts,
  unitProjects,
} from './test-suites.ts';

const args = process.argv.slice(2);

if (args.some((arg) => arg.includes('e2e'))) reportTestRun(await runEndToEnd(12 * minuteMs, args));
else if (args.length > 0)
  reportTestRun(await runVitest([...unitProjects, ...integrationProjects], { timeoutMs: 20 * minuteMs, args }));
else
  reportTestRun(
    sumTestCounts([
      // One after the other, so that the timeouts of integration tests are not used up waiting for a processor.
      await runVitest(unitProjects, { timeoutMs: 15 * minuteMs }),
      await runVitest(['integration'], { timeoutMs: 20 * minuteMs }),
      await runSimulator(['--seeds', '5'], 5 * minuteMs),
    ]),
  );
