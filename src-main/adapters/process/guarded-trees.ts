import { setTimeout as pause } from 'node:timers/promises';
import { backoffMs } from '../../../shared/domain/backoff.ts';
import type { ProcessGuard, ProcessTreeRef } from '../../ports/process-runner.ts';
import { processStartTime, killMarked } from './process-tree.ts';
import type { GuardedTree } from './spawn-messages.ts';
import { TrackedTree } from './tracked-tree.ts';
import { isJobRunning, killJob, killTree } from '../../windows/job-object.ts';

const pollMs = 50;
const killRetry = { firstMs: 5, longestMs: 1_000 };

/**
 * Tracks process trees that others started under this node's lease. The spawn helper receives the list and kills them
 * if this process cannot.
 */
export class GuardedTrees implements ProcessGuard {
  readonly #markPrefix: string;
  readonly #changed: () => void;
  readonly #trees = new Map<string, GuardedTree>();
  #marks = 0;

  constructor(markPrefix: string, changed: () => void) {
    this.#markPrefix = markPrefix;
    this.#changed = changed;
  }

  get list(): readonly GuardedTree[] {
    return [...this.#trees.values()];
  }

  newMark(): string {
    // The trailing dot ensures that no mark is a prefix of another.
    return `${this.#markPrefix}${String(++this.#marks)}.`;
  }

  watch(tree: ProcessTreeRef): void {
    this.#record({ ...tree, birth: processStartTime(tree.pid), isAsked: false });
  }

  async end(tree: ProcessTreeRef, graceMs: number): Promise<void> {
    const known = this.#trees.get(keyOf(tree));
    if (known === undefined) return;
    this.#record({ ...known, isAsked: true });
    await terminateTree(known, graceMs);
    this.forget(tree);
  }

  forget(tree: ProcessTreeRef): void {
    this.#trees.delete(keyOf(tree));
    this.#changed();
  }

  #record(tree: GuardedTree): void {
    this.#trees.set(keyOf(tree), tree);
    this.#changed();
  }
}

const keyOf = ({ pid, mark }: ProcessTreeRef): string => `${String(pid)} ${mark}`;

/** Whether the tree can be found only by its mark, because its root pid is unknown or has been reused. */
export const hasNoGroup = ({ pid, birth }: GuardedTree): boolean =>
  pid === 0 || !['', birth].includes(processStartTime(pid));

/** Whether the process group led by `pid` is empty. */
function isGroupGone(pid: number): boolean {
  try {
    process.kill(-pid, 0);
    return false;
  } catch (error) {
    // Any other error means that a process exists which we may not signal.
    return error instanceof Error && 'code' in error && error.code === 'ESRCH';
  }
}

/**
 * Sends a tree SIGTERM unless that was done already, and SIGKILL after `graceMs`. Resolves only when all its processes
 * are gone, which may be never; until then the tree must be treated as running.
 */
export async function terminateTree(tree: GuardedTree, graceMs: number): Promise<void> {
  if (process.platform === 'win32') return terminateOnWindows(tree);
  if (hasNoGroup(tree)) {
    killMarked(tree.mark);
    return;
  }
  const tracked = new TrackedTree(tree);
  // Only on Linux can the zombies of a stopped parent be told apart from live processes.
  const isGone = (): boolean =>
    tracked.members().length === 0 && (process.platform === 'linux' || isGroupGone(tree.pid));
  if (isGone()) return;
  if (!tree.isAsked) tracked.signal('SIGTERM');
  for (const untilMs = performance.now() + graceMs; performance.now() < untilMs; await pause(pollMs)) {
    if (isGone()) return;
  }
  for (let tries = 1; !isGone(); tries++) {
    tracked.signal('SIGKILL');
    await pause(backoffMs(killRetry, tries));
  }
}

async function terminateOnWindows(tree: GuardedTree): Promise<void> {
  if (!hasNoGroup(tree)) killTree(tree);
  for (let tries = 1; isJobRunning(tree.mark); tries++) {
    killJob(tree.mark);
    await pause(backoffMs(killRetry, tries));
  }
}
