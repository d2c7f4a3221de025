/** `npm run test:quick`: the fast unit tests, to run before a commit. */
import { minuteMs, projects, reportTestRun, runVitest } from './test-suites.ts';

reportTestRun(await runVitest(projects.unit, { timeoutMs: 10 * minuteMs, args: process.argv.slice(2) }));
