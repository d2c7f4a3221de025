/** `node scripts/run.mjs FOLDER/TASK [ARGS…]`: sets up the clone if necessary, then runs the task on Node 26. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { report, root, StartError } from './launch/machine.cjs';
import { runOn } from './launch/run-on.cjs';
import { setUp } from './launch/set-up.mjs';

const elsewhere = { simulate: 'test/simulator/simulate.ts' };

async function main([task, ...args]) {
  if (task === undefined || !/^[a-z][a-z0-9/-]*$/.test(task)) {
    throw new StartError('no task was named', 'see "scripts" in package.json for the tasks there are');
  }
  const candidates = [join(root, 'scripts', `${task}.ts`)];
  if (elsewhere[task] !== undefined) candidates.push(join(root, elsewhere[task]));
  const file = candidates.find((candidate) => existsSync(candidate));
  if (file === undefined) {
    throw new StartError(`there is no task "${task}"`, 'see "scripts" in package.json for the tasks there are');
  }
  // The nodes of tests, benchmarks and demos must not register themselves with the service manager.
  if (task !== 'launch/start') process.env.SKEIN_AUTOSTART = 'manual';
  runOn(await setUp(), file, args);
}

main(process.argv.slice(2)).catch(report);
