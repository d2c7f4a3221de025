/** `npm run test:integration`: real network on loopback, real disk, real processes. */
import { provideExamplePrograms } from '../tools/example-tools.ts';
import { minuteMs, projects, reportTestRun, runVitest } from './test-suites.ts';

const args = process.argv.slice(2);
provideExamplePrograms();
reportTestRun(await runVitest(projects.integration, { timeoutMs: 45 * minuteMs, args }));
