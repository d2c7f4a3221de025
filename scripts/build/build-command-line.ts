/** `node scripts/build/build-command-line.ts FOLDER`: bundles the command line of a clone: see `built-command-line.cjs`. */
import { buildCommandLine } from './build-desktop.ts';

process.stdout.write(await buildCommandLine(process.argv[2] ?? ''));
