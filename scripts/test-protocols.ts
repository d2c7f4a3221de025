/** `npm run test:protocols`: a slice of the simulator's seeds and the quick model checks. Nothing here depends on real time. */
import { minuteMs, reportTestRun, runModels, runSimulator, sumTestCounts } from './test-suites.ts';

reportTestRun(
  sumTestCounts([
    await runModels(30 * minuteMs),
    await runSimulator(['--found'], 30 * minuteMs),
    // `npm test` runs the first five.
    await runSimulator(['--from', '6', '--seeds', '45'], 30 * minuteMs),
  ]),
);
