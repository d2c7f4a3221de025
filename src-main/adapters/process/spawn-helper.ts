/**
 * The small helper process that starts tasks. Forking a node process of several hundred megabytes takes 70 ms and
 * blocks its event loop; forking this one takes 1 ms. Its stdin is a pipe from the node. When the pipe closes, the
 * helper kills everything it started or guards. It does the same if the node is alive but fails to renew its lease.
 * Argument: the prefix of this run's tree marks.
 */
import { english } from '../../../shared/language/message.ts';
import { terminateTree, hasNoGroup } from './guarded-trees.ts';
import { memoryWatch } from './memory-watch.ts';
import { killMarked, killTreesNow } from './process-tree.ts';
import { SupervisedProcess } from './supervised-process.ts';
import { LeaseWatchdog } from './lease-watchdog.ts';
import {
  lineReader,
  type GuardedTree,
  type HelperCommand,
  type HelperReport,
  type StartProcessCommand,
} from './spawn-messages.ts';
import { TrackedTree } from './tracked-tree.ts';
import { killJob } from '../../windows/job-object.ts';
import { msg } from '../../../shared/language/msg.ts';

const markPrefix = process.argv[2] ?? '';
const children = new Map<number, SupervisedProcess>();
/** The starts in progress. Each resolves once the process is in `children` or was refused. */
const starting = new Map<number, Promise<void>>();
let isExiting = false;
let guarded: readonly GuardedTree[] = [];
const lease = new LeaseWatchdog(({ graceMs }) => {
  const reason = msg('run.leaseNotRenewed');
  const killAfter = (afterMs: number) => (child: SupervisedProcess) => {
    if (!child.outlivesLease) child.kill(afterMs, { type: 'killed', reason: english(reason) });
  };
  children.forEach(killAfter(graceMs));
  // Processes that are still starting get no grace period, since they may start arbitrarily late.
  for (const id of starting.keys()) withChild(id, killAfter(0));
  for (const tree of guarded) void terminateTree(tree, graceMs);
});

/** The reports of one event loop turn are sent in one write, which wakes the node only once. */
const reports: string[] = [];
function report(message: HelperReport): void {
  // Report nothing while exiting: the processes being killed have not failed, and the node notices the helper's exit.
  if (isExiting) return;
  if (reports.length === 0) setImmediate(() => process.stdout.write(reports.splice(0).join('')));
  reports.push(`${JSON.stringify(message)}\n`);
}

memoryWatch.onSample = (machine) => {
  const trees = [...children].flatMap(([id, { residentBytes: bytes }]) => (bytes === null ? [] : { id, bytes }));
  report({ type: 'memory', machine, trees });
};

/** Runs `action` on a child, waiting first if the child is still starting. */
function withChild(id: number, action: (child: SupervisedProcess) => void): void {
  const child = children.get(id);
  if (child !== undefined) action(child);
  else void starting.get(id)?.then(() => withChild(id, action));
}

async function start(command: StartProcessCommand): Promise<void> {
  const child = await SupervisedProcess.start(command, report);
  starting.delete(command.id);
  if (child === null) return;
  children.set(command.id, child);
  void child.finished.finally(() => children.delete(command.id));
}

function handleCommand(command: HelperCommand): void {
  switch (command.type) {
    case 'start':
      if (!isExiting) starting.set(command.id, start(command));
      return;
    case 'kill':
      report({ type: 'ending', id: command.id });
      withChild(command.id, (child) => child.kill(command.graceMs, { type: 'killed' }, command.interruptMs));
      return;
    case 'hold':
      withChild(command.id, (child) => child.setSuspended(command.isHeld));
      return;
    case 'waiting':
      withChild(command.id, (child) => child.setWaiting(command.isWaiting));
      return;
    case 'heed':
      for (const child of children.values()) child.acknowledgeOutput(command.path, command.offset);
      return;
    case 'input':
      withChild(command.id, (child) => child.writeInput(Buffer.from(command.base64, 'base64')));
      return;
    case 'lease':
      guarded = command.trees;
      lease.renew(command);
  }
}

function killAllAndExit(): void {
  isExiting = true;
  const own = [...children.values()].map((child) => child.tree);
  killTreesNow(own);
  for (const tree of guarded) {
    if (!hasNoGroup(tree)) new TrackedTree(tree).kill();
    killMarked(tree.mark);
    killJob(tree.mark);
  }
  if (markPrefix !== '') killMarked(markPrefix);
  // A process that is still starting cannot be found yet, so wait for it and sweep again.
  if (starting.size === 0) process.exit(0);
  void Promise.race(starting.values()).then(killAllAndExit);
}

// A distinct title keeps the helper alive when all “node” processes are killed by name, so that it can clean up.
process.title = 'skein-helper';
// Ignore Ctrl+C: the node process handles it and shuts down in order.
process.on('SIGINT', () => undefined);
process.on('SIGTERM', killAllAndExit);
process.on('SIGHUP', killAllAndExit);
process.stdout.on('error', killAllAndExit);
process.stdin.setEncoding('utf8');
process.stdin.on(
  'data',
  lineReader((line) => handleCommand(JSON.parse(line) as HelperCommand)),
);
process.stdin.on('end', killAllAndExit);
process.stdin.on('error', killAllAndExit);
report({ type: 'ready' });
