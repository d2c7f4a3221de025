/** `npm test`: runs every test that can run on this machine and prints a one-line summary. */
import { provideExamplePrograms } from './example-tools.ts';
import {
  reportTestRun,
  runEndToEnd,
  runLongRuns,
  runModels,
  runSimulator,
  runVitest,
  sumTestCounts,
  type TestCounts,
} from './test-suites.ts';

const minuteMs = 60_000;
const args = process.argv.slice(2);
const results: TestCounts[] = [];

if (args.length > 0) {
  // A file or a filter was named: only vitest understands those.
  results.push(
    args.some((arg) => arg.includes('e2e'))
      ? await runEndToEnd(12 * minuteMs, args)
      : await runVitest(['node', 'renderer', 'integration'], { timeoutMs: 10 * minuteMs, args }),
  );
} else {
  provideExamplePrograms({ blender: false });
  // Integration tests run separately, so that their timeouts are not used up waiting for cores.
  results.push(await runVitest(['node', 'renderer'], { timeoutMs: 10 * minuteMs }));
  results.push(await runVitest(['integration'], { timeoutMs: 20 * minuteMs }));
  results.push(await runSimulator(100, 10 * minuteMs));
  results.push(await runModels(4 * minuteMs));
  results.push(await runEndToEnd(20 * minuteMs));
  results.push(await runLongRuns(5 * minuteMs));
}
reportTestRun(sumTestCounts(results));
