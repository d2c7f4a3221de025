import { readFileSync } from 'node:fs';
import type { ProcessTreeRef } from '../../ports/process-runner.ts';
import { membersOf, ProcessTable } from './process-tree.ts';
import { jobMembers } from '../../windows/job-object.ts';
import { committedBytes } from '../../windows/processes.ts';

const pollMs = 250;
/** Polling may use at most this fraction of one CPU. */
const pollCpuShare = 0.05;
/** Younger processes are not measured, because a process that has just started still shows its parent's memory. */
const ageMsMin = 100;

/** The memory limits of a process tree. */
export interface MemoryLimits {
  readonly bytes: number;
  /** The limit on the total of all trees that have a shared limit. */
  readonly sharedBytes: number;
}

type Exceeded = (bytes: number, isShared: boolean) => void;

interface Watched {
  readonly tree: ProcessTreeRef;
  readonly sinceMs: number;
  readonly limits: MemoryLimits;
  readonly exceeded: Exceeded;
  peakBytes: number;
  /** The most recent measurement. */
  bytes: number;
}

/** The memory use of one process and its descendants. */
export interface WatchedMemory {
  /** The highest measurement; 0 if there was none. */
  readonly peakBytes: number;
  stop(): void;
}

/** Polls the memory use of process trees. Not supported on macOS. */
class MemoryWatch {
  readonly #all = new Set<Watched>();
  readonly #table = new ProcessTable();
  #timer: NodeJS.Timeout | null = null;

  /** `exceeded` is called once, when the tree exceeds a limit. */
  watch(tree: ProcessTreeRef, limits: MemoryLimits, exceeded: Exceeded): WatchedMemory {
    const watched: Watched = { tree, sinceMs: performance.now(), limits, exceeded, peakBytes: 0, bytes: 0 };
    if (process.platform !== 'linux' && process.platform !== 'win32') return { peakBytes: 0, stop: () => undefined };
    this.#all.add(watched);
    this.#timer ??= setTimeout(() => this.#poll(), pollMs);
    return {
      get peakBytes() {
        return watched.peakBytes;
      },
      stop: () => void this.#all.delete(watched),
    };
  }

  #reportExceeded(watched: Watched, isShared: boolean): void {
    this.#all.delete(watched);
    watched.exceeded(watched.bytes, isShared);
  }

  /**
   * Reports the largest tree if the shared limit is exceeded. Only one per poll: the next poll shows whether that was
   * enough.
   */
  #enforceSharedLimit(processes: ReturnType<ProcessTable['scan']>): void {
    const sharers = [...this.#all].filter(({ limits }) => limits.sharedBytes < Infinity);
    const limitBytes = Math.min(...sharers.map(({ limits }) => limits.sharedBytes));
    const isOverLimit = (): boolean => sharers.reduce((sum, { bytes }) => sum + bytes, 0) > limitBytes;
    if (!isOverLimit()) return;
    // Measure again precisely, since memory shared within a tree may have been counted once per process.
    for (const sharer of sharers) sharer.bytes = measureMemory(pidsOf(sharer, processes), 0);
    if (!isOverLimit()) return;
    const [largest] = sharers.sort((one, other) => other.bytes - one.bytes);
    if (largest !== undefined) this.#reportExceeded(largest, largest.bytes <= limitBytes);
  }

  #poll(): void {
    const fromMs = performance.now();
    const oldEnough = [...this.#all].filter(({ sinceMs }) => fromMs - sinceMs >= ageMsMin);
    const processes = oldEnough.length === 0 ? [] : this.#table.scan([...this.#all].map(({ tree }) => tree));
    for (const watched of oldEnough) {
      const pids = pidsOf(watched, processes);
      const bytes = measureMemory(pids, watched.peakBytes);
      // Confirm with a second measurement, because a fork during the first can inflate it.
      const { bytes: limitBytes } = watched.limits;
      const isOver = bytes > limitBytes && measureMemory(pids, limitBytes) > limitBytes;
      if (bytes > limitBytes && !isOver) continue;
      watched.bytes = bytes;
      watched.peakBytes = Math.max(watched.peakBytes, bytes);
      if (isOver) this.#reportExceeded(watched, false);
    }
    this.#enforceSharedLimit(processes);
    const tookMs = performance.now() - fromMs;
    this.#timer =
      this.#all.size === 0 ? null : setTimeout(() => this.#poll(), Math.max(pollMs, tookMs / pollCpuShare - tookMs));
  }
}

export const memoryWatch = new MemoryWatch();

const pidsOf = ({ tree }: Watched, processes: ReturnType<ProcessTable['scan']>): readonly number[] =>
  process.platform === 'win32' ? jobMembers(tree.mark) : membersOf(tree, processes).map(({ pid }) => pid);

/**
 * The processes' anonymous and shared memory, resident or swapped. Mapped files do not count, since the system can drop
 * them. Counting shared pages only once is slow, so that is done only if the quick sum exceeds `thresholdBytes`.
 */
function measureMemory(pids: readonly number[], thresholdBytes: number): number {
  if (process.platform === 'win32') return pids.reduce((sum, pid) => sum + committedBytes(pid), 0);
  const upperBound = sumProcFields(pids, 'status', ['RssAnon', 'RssShmem', 'VmSwap']);
  if (pids.length < 2 || upperBound <= thresholdBytes) return upperBound;
  // Kernels before 5.4 lack these fields.
  return sumProcFields(pids, 'smaps_rollup', ['Pss_Anon', 'Pss_Shmem', 'SwapPss']) || upperBound;
}

function sumProcFields(pids: readonly number[], file: string, names: readonly string[]): number {
  const line = new RegExp(`^(?:${names.join('|')}):\\s+(\\d+) kB$`, 'gm');
  let kilobytes = 0;
  for (const pid of pids) for (const [, amount] of readProcFile(pid, file).matchAll(line)) kilobytes += Number(amount);
  return 1_024 * kilobytes;
}

function readProcFile(pid: number, file: string): string {
  try {
    return readFileSync(`/proc/${String(pid)}/${file}`, 'latin1');
  } catch {
    // The process has exited.
    return '';
  }
}
