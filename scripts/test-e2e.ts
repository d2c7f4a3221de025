/** `npm run test:e2e`: end-to-end tests of node processes and the UI. */
import { reportTestRun, runEndToEnd } from './test-suites.ts';

reportTestRun(await runEndToEnd(20 * 60_000, process.argv.slice(2)));
