/** `npm run test:slow`: the unit, integration and browser tests that `npm test` leaves out, and a slice of each long run. */
import { provideExamplePrograms } from '../tools/example-tools.ts';
import {
  browserEnvironment,
  minuteMs,
  projects,
  reportTestRun,
  runLongRuns,
  runVitest,
  sumTestCounts,
} from './test-suites.ts';

provideExamplePrograms();
const environment = await browserEnvironment();
reportTestRun(
  sumTestCounts([
    // One after the other, so that the timeouts of real nodes are not used up waiting for a processor.
    await runVitest(projects.heavy, { timeoutMs: 20 * minuteMs }),
    await runVitest(projects.integration, { timeoutMs: 55 * minuteMs }),
    await runVitest(projects.endToEnd, { timeoutMs: 40 * minuteMs, environment }),
    await runLongRuns(10 * minuteMs),
  ]),
);
