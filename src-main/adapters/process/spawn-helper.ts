/**
 * The small process that starts programs. Forking from a node process of some hundred megabytes takes 70 ms and stops its loop;
 * from here it takes one. Its input is a pipe from that node process: when the pipe closes, its owner is gone, and so is all it
 * started or guarded. It ends the same programs in time when its owner lives but does not renew its lease.
 * Arguments: the prefix of this run's tree marks.
 */
import { endTree, hasNoGroup } from './guarded-trees.ts';
import { endMarked, endTreesNow } from './process-tree.ts';
import { HelperChild } from './helper-child.ts';
import { LeaseGuard } from './lease-guard.ts';
import {
  lineReader,
  type GuardedTree,
  type HelperOrder,
  type HelperReport,
  type StartOrder,
} from './spawn-messages.ts';
import { TrackedTree } from './tracked-tree.ts';
import { killJob } from '../../windows/job-object.ts';

const markPrefix = process.argv[2] ?? '';
const children = new Map<number, HelperChild>();
/** Resolves when it is among the children, or was refused. */
const starting = new Map<number, Promise<void>>();
let isEnding = false;
let guarded: readonly GuardedTree[] = [];
const lease = new LeaseGuard(({ graceMs }) => {
  const reason = 'the lease of this machine could not be renewed in time';
  const end = (afterMs: number) => (child: HelperChild) => {
    if (!child.outlivesLease) child.kill(afterMs, { type: 'killed', reason });
  };
  children.forEach(end(graceMs));
  // Nobody knows how late these will begin.
  for (const id of starting.keys()) tell(id, end(0));
  for (const tree of guarded) void endTree(tree, graceMs);
});

/** Those of one turn go in one write, which wakes the node process once. */
const reports: string[] = [];
function report(message: HelperReport): void {
  // The end of this process is the news: programs that it ends now have not failed.
  if (isEnding) return;
  if (reports.length === 0) setImmediate(() => process.stdout.write(reports.splice(0).join('')));
  reports.push(`${JSON.stringify(message)}\n`);
}

/** What is meant for a program that is still being started waits for it. */
function tell(id: number, what: (child: HelperChild) => void): void {
  const child = children.get(id);
  if (child !== undefined) what(child);
  else void starting.get(id)?.then(() => tell(id, what));
}

async function start(order: StartOrder): Promise<void> {
  const child = await HelperChild.start(order, report);
  starting.delete(order.id);
  if (child === null) return;
  children.set(order.id, child);
  void child.over.finally(() => children.delete(order.id));
}

function obey(order: HelperOrder): void {
  switch (order.type) {
    case 'start':
      if (!isEnding) starting.set(order.id, start(order));
      return;
    case 'kill':
      report({ type: 'ending', id: order.id });
      tell(order.id, (child) => child.kill(order.graceMs));
      return;
    case 'hold':
      tell(order.id, (child) => child.hold(order.isHeld));
      return;
    case 'heed':
      for (const child of children.values()) child.heed(order.path, order.offset);
      return;
    case 'input':
      tell(order.id, (child) => child.give(Buffer.from(order.base64, 'base64')));
      return;
    case 'lease':
      guarded = order.trees;
      lease.renew(order);
  }
}

function endAll(): void {
  isEnding = true;
  const own = [...children.values()].map((child) => child.tree);
  endTreesNow(own);
  for (const tree of guarded) {
    if (!hasNoGroup(tree)) new TrackedTree(tree).kill();
    endMarked(tree.mark);
    killJob(tree.mark);
  }
  if (markPrefix !== '') endMarked(markPrefix);
  // A program that is being started cannot be found yet.
  if (starting.size === 0) process.exit(0);
  void Promise.race(starting.values()).then(endAll);
}

// Whoever ends every “node” by its name means others: this one has to see to it that nothing is left.
process.title = 'skein-helper';
// Ctrl+C in a terminal is for the node process: it decides, in order, what ends.
process.on('SIGINT', () => undefined);
process.on('SIGTERM', endAll);
process.on('SIGHUP', endAll);
process.stdout.on('error', endAll);
process.stdin.setEncoding('utf8');
process.stdin.on(
  'data',
  lineReader((line) => obey(JSON.parse(line) as HelperOrder)),
);
process.stdin.on('end', endAll);
process.stdin.on('error', endAll);
report({ type: 'ready' });
