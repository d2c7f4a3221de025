import { setTimeout as pause } from 'node:timers/promises';
import type { ProgramGuard, Tree } from '../../ports/process-runner.ts';
import { birthOf, endMarked } from './process-tree.ts';
import type { GuardedTree } from './spawn-messages.ts';
import { TrackedTree } from './tracked-tree.ts';
import { isJobRunning, killJob, killTree } from '../../windows/job-object.ts';

const lookMs = 50;
const killAgainMs = 5;
const killAgainMaxMs = 1_000;

/** Programs of other processes that work under a lease of this one. Whoever is told of them ends them if this process cannot. */
export class GuardedTrees implements ProgramGuard {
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
    // No mark is the beginning of another.
    return `${this.#markPrefix}${String(++this.#marks)}.`;
  }

  watch(tree: Tree): void {
    this.#note({ ...tree, birth: birthOf(tree.pid), isAsked: false });
  }

  async end(tree: Tree, graceMs: number): Promise<void> {
    const known = this.#trees.get(keyOf(tree));
    if (known === undefined) return;
    this.#note({ ...known, isAsked: true });
    await endTree(known, graceMs);
    this.forget(tree);
  }

  forget(tree: Tree): void {
    this.#trees.delete(keyOf(tree));
    this.#changed();
  }

  #note(tree: GuardedTree): void {
    this.#trees.set(keyOf(tree), tree);
    this.#changed();
  }
}

const keyOf = ({ pid, mark }: Tree): string => `${String(pid)} ${mark}`;

/** Whether only marks tell what belongs to it: its first process is not known, or that number has gone to a stranger. */
export const hasNoGroup = ({ pid, birth }: GuardedTree): boolean => pid === 0 || !['', birth].includes(birthOf(pid));

/** Whether nothing is left of the group that the program leads. */
function isGroupGone(pid: number): boolean {
  try {
    process.kill(-pid, 0);
    return false;
  } catch (error) {
    // Anything else says that somebody is there whom we may not signal.
    return error instanceof Error && 'code' in error && error.code === 'ESRCH';
  }
}

/**
 * Asks a tree to end unless somebody has, kills what is left after `graceMs`, and resolves when nothing is: that may be never,
 * and so long nobody may take it for ended.
 */
export async function endTree(tree: GuardedTree, graceMs: number): Promise<void> {
  if (process.platform === 'win32') return endOnWindows(tree);
  if (hasNoGroup(tree)) {
    endMarked(tree.mark);
    return;
  }
  const tracked = new TrackedTree(tree);
  // Only Linux tells zombies, whose parent is stopped, from the living.
  const isGone = (): boolean =>
    tracked.members().length === 0 && (process.platform === 'linux' || isGroupGone(tree.pid));
  if (isGone()) return;
  if (!tree.isAsked) tracked.signal('SIGTERM');
  for (const untilMs = performance.now() + graceMs; performance.now() < untilMs; await pause(lookMs)) {
    if (isGone()) return;
  }
  for (let waitMs = killAgainMs; !isGone(); waitMs = Math.min(2 * waitMs, killAgainMaxMs)) {
    tracked.signal('SIGKILL');
    await pause(waitMs);
  }
}

async function endOnWindows(tree: GuardedTree): Promise<void> {
  if (!hasNoGroup(tree)) killTree(tree);
  for (let waitMs = killAgainMs; isJobRunning(tree.mark); waitMs = Math.min(2 * waitMs, killAgainMaxMs)) {
    killJob(tree.mark);
    await pause(waitMs);
  }
}
