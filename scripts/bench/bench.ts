/**
 * Runs a benchmark: `npm run bench -- NAME`. JSON goes to standard output, progress and tables to standard error.
 *
 * - `--quick` (no name): a swarm of three node processes on its own.
 * - `coordination`: the same swarm against the competing systems that are installed.
 * - `speedup`: real programs on three unequal machines, against one machine, GNU Parallel and the lower bound.
 * - `load`: tasks that need much memory or many threads, against settings chosen by hand.
 * - `files`: file transfer, compared with common copy tools.
 * - `tasks`: command latency and many short tasks.
 * - `split`, `here`: one large file in pieces; a project, a terminal and Python calls on another machine.
 * - `talk`: service calls and messaging between clients.
 * - `breadth`: every feature through every interface, beside a baseline, with the worst ratios first.
 * - `swarm`: the cost of large swarms.
 * - `household`: jobs on laptops that sleep and lose their network.
 * - `reconnect`: how soon members reconnect after network faults.
 * - `placement`: placement strategies, compared in simulated time.
 * - `view`: programs in a file system that fetches on demand, compared with a plain folder.
 * - `on-demand`: jobs that fetch their files, against rsync and ssh and against the last release.
 * - `window`: UI responsiveness with a lot of data.
 * - `desktop`: the app in the tray, compared with an empty Electron app.
 */
import { usage, UsageError, parseBenchArguments } from './arguments.ts';
import { runBreadth } from './breadth/run.ts';
import { runCoordination } from './coordination.ts';
import { runDesktop } from './desktop/run.ts';
import { runFiles } from './files/run.ts';
import { runHousehold } from './household/run.ts';
import { runLoadBench } from './load/run.ts';
import { runOnDemand } from './on-demand.ts';
import { runPlacement } from './placement/run.ts';
import { runReconnect } from './reconnect.ts';
import { runSpeedup } from './speedup/run.ts';
import { runTalk } from './talk/run.ts';
import { runTasks } from './tasks/run.ts';
import { fullBenchPlan, quickBenchPlan, runSwarmBench } from './swarm-bench.ts';
import { runSizes } from './swarm/run.ts';
import { runView } from './view.ts';
import { runWindow } from './window/run.ts';

async function main(): Promise<number> {
  const request = parseBenchArguments(process.argv.slice(2));
  switch (request.bench) {
    case 'help':
      process.stdout.write(`${usage}\n`);
      return 0;
    case 'swarm':
      return runSwarmBench(request.quick ? quickBenchPlan : fullBenchPlan);
    case 'breadth':
      return runBreadth(request.options);
    case 'coordination':
      return runCoordination(request.options);
    case 'desktop':
      return runDesktop();
    case 'files':
      return runFiles(request.options);
    case 'household':
      return runHousehold(request.options);
    case 'load':
      return runLoadBench(request.options);
    case 'sizes':
      return runSizes(request.options);
    case 'tasks':
      return runTasks(request.options);
    case 'placement':
      return runPlacement();
    case 'reconnect':
      return runReconnect();
    case 'speedup':
      return runSpeedup(request.options);
    case 'view':
      return runView(request.rounds);
    case 'on-demand':
      return runOnDemand(request.rounds);
    case 'talk':
      return runTalk(request.options);
    case 'window':
      return runWindow(request.options);
  }
}

try {
  process.exitCode = await main();
} catch (error) {
  process.stderr.write(`bench: ${error instanceof Error ? error.message : String(error)}\n`);
  if (error instanceof UsageError) process.stderr.write(`${usage}\n`);
  process.exitCode = error instanceof UsageError ? 2 : 1;
}
// A competitor's client library may leave a timer or socket open. All of our own resources are closed by now.
process.exit();
