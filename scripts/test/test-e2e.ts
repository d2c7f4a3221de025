/** `npm run test:e2e`: end-to-end tests of node processes and the UI. */
import { browserEnvironment, minuteMs, projects, reportTestRun, runVitest } from './test-suites.ts';

const options = { timeoutMs: 40 * minuteMs, args: process.argv.slice(2), environment: await browserEnvironment() };
reportTestRun(await runVitest([...projects.smoke, ...projects.endToEnd], options));
