/**
 * `npm run bench -- --quick` measures a swarm of three node processes alone; `npm run bench -- coordination` measures
 * it beside the rivals that are installed; `npm run bench -- files` measures how files travel, beside the programs that
 * people copy them with; `npm run bench -- tasks` measures commands and many short tasks; `npm run bench -- talk` measures
 * how programs ask each other; `npm run bench -- swarm` measures what many machines cost;
 * `npm run bench -- household` runs jobs on laptops that sleep and lose their network;
 * `npm run bench -- reconnect` measures how soon members reconnect after network faults;
 * `npm run bench -- placement` compares the ways to choose machines, in simulated time;
 * `npm run bench -- window` measures how quick the window stays with much to show. JSON goes to standard output, progress and tables to standard error.
 */
import { usage, UsageError, wantedBy } from './bench/arguments.ts';
import { runCoordination } from './bench/coordination.ts';
import { runFiles } from './bench/files/run.ts';
import { runHousehold } from './bench/household/run.ts';
import { runPlacement } from './bench/placement/run.ts';
import { runReconnect } from './bench/reconnect.ts';
import { runTalk } from './bench/talk/run.ts';
import { runTasks } from './bench/tasks/run.ts';
import { full, quick, runSwarmBench } from './bench/swarm-bench.ts';
import { runSizes } from './bench/swarm/run.ts';
import { runWindow } from './bench/window/run.ts';

async function main(): Promise<number> {
  const wanted = wantedBy(process.argv.slice(2));
  switch (wanted.bench) {
    case 'help':
      process.stdout.write(`${usage}\n`);
      return 0;
    case 'swarm':
      return runSwarmBench(wanted.quick ? quick : full);
    case 'coordination':
      return runCoordination(wanted.options);
    case 'files':
      return runFiles(wanted.options);
    case 'household':
      return runHousehold(wanted.options);
    case 'sizes':
      return runSizes(wanted.options);
    case 'tasks':
      return runTasks(wanted.options);
    case 'placement':
      return runPlacement();
    case 'reconnect':
      return runReconnect();
    case 'talk':
      return runTalk(wanted.options);
    case 'window':
      return runWindow(wanted.options);
  }
}

try {
  process.exitCode = await main();
} catch (error) {
  process.stderr.write(`bench: ${error instanceof Error ? error.message : String(error)}\n`);
  if (error instanceof UsageError) process.stderr.write(`${usage}\n`);
  process.exitCode = error instanceof UsageError ? 2 : 1;
}
// A rival's client may keep a timer or a socket; everything of ours is closed by now.
process.exit();
