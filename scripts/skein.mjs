/** Runs the CLI as a child process, for callers that start it by this path and expect to find it as a child. */
import { join } from 'node:path';
import { root } from './launch/machine.cjs';
import { runOn } from './launch/run-on.cjs';

runOn(process.execPath, join(root, 'scripts', 'skein.cjs'), process.argv.slice(2));
