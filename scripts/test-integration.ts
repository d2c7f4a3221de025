/** `npm run test:integration`: real network on loopback, real disk, real processes. `--blender` installs Blender for the docs' examples. */
import { provideExamplePrograms } from './example-tools.ts';
import { integrationProjects, minuteMs, reportTestRun, runVitest } from './test-suites.ts';

const args = process.argv.slice(2);
provideExamplePrograms({ blender: args.includes('--blender') });
reportTestRun(
  await runVitest(integrationProjects, { timeoutMs: 30 * minuteMs, args: args.filter((arg) => arg !== '--blender') }),
);
