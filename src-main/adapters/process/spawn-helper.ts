/**
 * The small process that starts programs. Forking from a node process of some hundred megabytes takes 70 ms and stops its loop;
 * from here it takes one. Its input is a pipe from that node process: when the pipe closes, its owner is gone, and so is all it
 * started or guarded. It ends the same programs in time when its owner lives but does not renew its lease.
 * Arguments: the prefix of this run's tree marks.
 */
import { isMainThread } from 'node:worker_threads';
import { endTree, hasNoGroup } from './guarded-trees.ts';
import { endMarked, endTreesNow } from './process-tree.ts';
import { HelperChild } from './helper-child.ts';
import { LeaseGuard } from './lease-guard.ts';
import { lineReader, type GuardedTree, type HelperOrder, type HelperReport } from './spawn-messages.ts';

const markPrefix = process.argv[2] ?? '';
const children = new Map<number, HelperChild>();
let guarded: readonly GuardedTree[] = [];
const lease = new LeaseGuard(({ graceMs }) => {
  const reason = 'the lease of this machine could not be renewed in time';
  for (const child of children.values()) if (!child.outlivesLease) child.kill(graceMs, { type: 'killed', reason });
  for (const tree of guarded) void endTree(tree, graceMs);
});

/** Those of one turn go in one write, which wakes the node process once. */
const reports: string[] = [];
function report(message: HelperReport): void {
  if (reports.length === 0) setImmediate(() => process.stdout.write(reports.splice(0).join('')));
  reports.push(`${JSON.stringify(message)}\n`);
}

function obey(order: HelperOrder): void {
  switch (order.type) {
    case 'start': {
      const child = HelperChild.start(order, report, () => children.delete(order.id));
      if (child !== null) children.set(order.id, child);
      return;
    }
    case 'kill':
      report({ type: 'ending', id: order.id });
      children.get(order.id)?.kill(order.graceMs);
      return;
    case 'hold':
      children.get(order.id)?.hold(order.isHeld);
      return;
    case 'heed':
      for (const child of children.values()) child.heed(order.path, order.offset);
      return;
    case 'input':
      children.get(order.id)?.give(Buffer.from(order.base64, 'base64'));
      return;
    case 'lease':
      guarded = order.trees;
      lease.renew(order);
  }
}

function endAll(): void {
  const own = [...children.values()].map((child) => child.tree);
  endTreesNow([...own, ...guarded.filter((tree) => !hasNoGroup(tree))]);
  for (const { mark } of guarded) endMarked(mark);
  if (markPrefix !== '') endMarked(markPrefix);
  process.exit(0);
}

// Whoever ends every “node” by its name means others: this one has to see to it that nothing is left.
if (isMainThread) process.title = 'skein-helper';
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
