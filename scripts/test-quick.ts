/** `npm run test:quick`: the fast unit tests, to run before a commit. */
import { minuteMs, reportTestRun, runVitest } from './test-suites.ts';

reportTestRun(await runVitest(['node', 'renderer'], { timeoutMs: 10 * minuteMs, args: process.argv.slice(2) }));
