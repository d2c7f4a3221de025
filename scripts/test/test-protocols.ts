/** `npm run test:protocols`: a slice of the simulator's seeds and the quick model checks. Nothing here depends on real time. */
import { minuteMs, reportTestRun, runModels, runSimulator, sumTestCounts } from './test-suites.ts';

/** Generous, because CI runs these at the lowest priority beside the other tests. */
const timeoutMs = 60 * minuteMs;

reportTestRun(
  sumTestCounts([
    await runModels(timeoutMs),
    await runSimulator(['--found'], timeoutMs),
    // `npm test` runs the first five.
    await runSimulator(['--from', '6', '--seeds', '45'], timeoutMs),
  ]),
);
