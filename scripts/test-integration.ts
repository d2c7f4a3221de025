/** `npm run test:integration`: real network on loopback, real disk, real processes. `--blender` installs Blender for the docs' examples. */
import { provideExamplePrograms } from './example-tools.ts';
import { minuteMs, projects, reportTestRun, runVitest } from './test-suites.ts';

const args = process.argv.slice(2);
provideExamplePrograms({ blender: args.includes('--blender') });
reportTestRun(
  await runVitest(projects.integration, { timeoutMs: 45 * minuteMs, args: args.filter((arg) => arg !== '--blender') }),
);
