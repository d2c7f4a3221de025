/** `npm run test:integration`: real network on loopback, real disk, real processes. `--blender` installs Blender for the docs' examples. */
import { provideExamplePrograms } from './example-tools.ts';
import { reportTestRun, runVitest } from './test-suites.ts';

const args = process.argv.slice(2);
provideExamplePrograms({ blender: args.includes('--blender') });
reportTestRun(
  await runVitest(['integration'], { timeoutMs: 10 * 60_000, args: args.filter((arg) => arg !== '--blender') }),
);
