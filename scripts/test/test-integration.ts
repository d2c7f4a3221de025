/** `npm run test:integration`: real network on loopback, real disk, real processes. */
import { provideExamplePrograms } from '../tools/example-tools.ts';
import { reportTestRun } from './test-counts.ts';
import { projects, runVitest, suiteMsMax } from './test-suites.ts';

const args = [...process.argv.slice(2), '--exclude=test/{e2e,unit}/**'];
provideExamplePrograms();
reportTestRun(await runVitest([...projects.integration, ...projects.media], { timeoutMs: suiteMsMax, args }));
