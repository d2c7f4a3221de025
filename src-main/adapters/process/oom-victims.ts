import type { MachineMemory } from '../../../shared/domain/machine-memory.ts';

const mebibyte = 1_024 ** 2;
/** A kill and the fall in a task's memory are seen by different measurements, at most this far apart. */
const togetherMs = 1_000;
/** For this long after the system has killed a process for lack of memory, one that dies may be that process. */
const recentMs = 5_000;

/**
 * Works out which task lost a process when memory ran out. Its exit code need not show it: `sort | wc` exits with 0 when `sort`
 * is killed. Linux names its victims only to root, so the victim is taken to be the task that shrank most at that moment.
 */
export class OomVictims<Task extends object> {
  readonly #victims = new WeakSet<Task>();
  #kills: number;
  #killedAt = -Infinity;
  #lowAt = -Infinity;
  #ranOutAt = -Infinity;
  #largestFall: { readonly task: Task; readonly bytes: number; readonly at: number } | null = null;

  constructor(kills: number) {
    this.#kills = kills;
  }

  /** `kills` is the system's count, which includes other containers. */
  sample(now: number, { totalBytes, availableBytes, swapBytes }: MachineMemory, kills: number): void {
    if (availableBytes < Math.max(512 * mebibyte, totalBytes / 10)) this.#lowAt = now;
    if (kills > this.#kills) {
      this.#kills = kills;
      this.#killedAt = now;
    }
    if (availableBytes + swapBytes === 0 || (this.#killedAt === now && now - this.#lowAt < recentMs))
      this.#ranOutAt = now;
    const fall = this.#largestFall;
    if (fall !== null && Math.abs(fall.at - this.#ranOutAt) < togetherMs) this.#victims.add(fall.task);
  }

  /** Returns whether the change could be a kill. The next `sample` decides. */
  resized(now: number, task: Task, fromBytes: number, toBytes: number): boolean {
    const bytes = fromBytes - toBytes;
    const largest = this.#largestFall;
    if (bytes < 16 * mebibyte) return false;
    if (largest === null || bytes > largest.bytes || now - largest.at >= togetherMs)
      this.#largestFall = { task, bytes, at: now };
    return true;
  }

  has(task: Task): boolean {
    return this.#victims.has(task);
  }

  followsKill(now: number): boolean {
    return now - this.#killedAt < recentMs;
  }
}
