/** `npm run test:integration`: real network on loopback, real disk, real processes. `--blender` installs Blender for the docs' examples. */
import { provideExamplePrograms } from './example-programs.ts';
import { finish, runVitest } from './test-runs.ts';

const args = process.argv.slice(2);
provideExamplePrograms({ blender: args.includes('--blender') });
finish(await runVitest(['integration'], { timeoutMs: 10 * 60_000, args: args.filter((arg) => arg !== '--blender') }));
