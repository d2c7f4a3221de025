/** `npm run test:quick`: the fast unit tests, to run before a commit. */
import { reportTestRun } from './test-counts.ts';
import { minuteMs, projects, runVitest } from './test-suites.ts';

reportTestRun(await runVitest(projects.unit, { timeoutMs: 10 * minuteMs, args: process.argv.slice(2) }));
