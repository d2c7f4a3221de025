/** `npm run test:slow`: the tests with real processes and browsers that `npm test` leaves out, and a slice of each long run. */
import { provideExamplePrograms } from './example-tools.ts';
import { minuteMs, reportTestRun, runEndToEnd, runLongRuns, runVitest, sumTestCounts } from './test-suites.ts';

provideExamplePrograms({ blender: false });
reportTestRun(
  sumTestCounts([
    await runVitest(['slow-integration'], { timeoutMs: 30 * minuteMs }),
    await runEndToEnd(30 * minuteMs),
    await runLongRuns(5 * minuteMs),
  ]),
);
