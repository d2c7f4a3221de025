/** `npm run test:e2e`: end-to-end tests of node processes and the UI. */
import { reportTestRun } from './test-counts.ts';
import { browserEnvironment, minuteMs, projects, runVitest } from './test-suites.ts';

const args = [...process.argv.slice(2), '--exclude=test/{integration,unit}/**'];
const options = { timeoutMs: 40 * minuteMs, args, environment: await browserEnvironment() };
reportTestRun(await runVitest([...projects.smoke, ...projects.endToEnd, ...projects.media], options));
