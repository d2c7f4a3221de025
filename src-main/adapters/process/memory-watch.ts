import type { MachineMemory } from '../../../shared/domain/machine-memory.ts';
import type { ProcessTreeRef } from '../../ports/process-runner.ts';
import { countOomKills, readMachineMemory } from './machine-memory.ts';
import { OomVictims } from './oom-victims.ts';
import { treeMeter, type TreeMemory, type TreeMeter } from './tree-memory.ts';

const pollMs = 250;
/** The machine's memory is read this often, and a fall by `fallShare` brings the next poll forward. macOS needs a process for it. */
const glanceMs = process.platform === 'darwin' ? pollMs : 50;
/** With this much available, nothing fills it between two polls. Trees without a limit are then polled less once they have shown their size. */
const ample = { bytes: 4 * 1_024 ** 3, afterMs: 2_000, pollMs: 750 };
const fallShare = 0.15;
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
  latest: TreeMemory | null;
}

/** The memory use of one process and its descendants. */
export interface WatchedMemory {
  /** The highest measurement; 0 if there was none. */
  readonly peakBytes: number;
  /** The latest measurement; null if there was none. */
  readonly residentBytes: number | null;
  /** Whether the system seems to have killed one of the processes for lack of memory. */
  lostProcess(): boolean;
  stop(): void;
}

const noLimits: MemoryLimits = { bytes: Infinity, sharedBytes: Infinity };
const bytesOf = ({ latest }: Watched): number => latest?.bytes ?? 0;

/** Polls the memory use of process trees, and of the machine. */
class MemoryWatch {
  /** Called after each poll. */
  onSample: (machine: MachineMemory) => void = () => undefined;
  readonly #all = new Set<Watched>();
  #timer: NodeJS.Timeout | null = null;
  #nextPollMs = 0;
  #availableBytes = 0;
  readonly #victims = new OomVictims<Watched>(countOomKills());

  /** `exceeded` is called once, when the tree exceeds a limit. */
  watch(tree: ProcessTreeRef, wanted: MemoryLimits, exceeded: Exceeded): WatchedMemory {
    // On macOS the measurement includes mapped files, and is too rough to kill a process by.
    const limits = process.platform === 'darwin' ? noLimits : wanted;
    const watched: Watched = { tree, sinceMs: performance.now(), limits, exceeded, peakBytes: 0, latest: null };
    this.#all.add(watched);
    this.#timer ??= setTimeout(() => this.#glance(), ageMsMin);
    return {
      get peakBytes() {
        return watched.peakBytes;
      },
      get residentBytes() {
        return watched.latest?.residentBytes ?? null;
      },
      lostProcess: () => this.#victims.has(watched),
      stop: () => {
        if (this.#all.delete(watched) && this.#victims.resized(performance.now(), watched, bytesOf(watched), 0))
          this.#readMachine();
      },
    };
  }

  /** Whether the system has just killed some process for lack of memory. */
  followsOomKill(): boolean {
    if (process.platform === 'linux') this.#readMachine();
    return this.#victims.followsKill(performance.now());
  }

  #readMachine(): MachineMemory {
    const machine = readMachineMemory();
    this.#victims.sample(performance.now(), machine, countOomKills());
    return machine;
  }

  #reportExceeded(watched: Watched, isShared: boolean): void {
    this.#all.delete(watched);
    watched.exceeded(bytesOf(watched), isShared);
  }

  /**
   * Reports the largest tree if the shared limit is exceeded. Only one per poll: the next poll shows whether that was
   * enough.
   */
  #enforceSharedLimit(measure: TreeMeter): void {
    const sharers = [...this.#all].filter(({ limits }) => limits.sharedBytes < Infinity);
    const limitBytes = Math.min(...sharers.map(({ limits }) => limits.sharedBytes));
    const isOverLimit = (): boolean => sharers.reduce((sum, sharer) => sum + bytesOf(sharer), 0) > limitBytes;
    if (!isOverLimit()) return;
    // Measure again precisely, since memory shared within a tree may have been counted once per process.
    for (const sharer of sharers) sharer.latest = measure(sharer.tree, 0);
    if (!isOverLimit()) return;
    const [largest] = sharers.sort((one, other) => bytesOf(other) - bytesOf(one));
    if (largest !== undefined) this.#reportExceeded(largest, bytesOf(largest) <= limitBytes);
  }

  #glance(): void {
    const isAmple = this.#availableBytes > ample.bytes;
    const nextMs = isAmple ? pollMs : glanceMs;
    this.#timer = this.#all.size === 0 ? null : setTimeout(() => this.#glance(), nextMs);
    const fromMs = performance.now();
    const oldEnough = [...this.#all].filter(({ sinceMs }) => fromMs - sinceMs >= ageMsMin);
    if (oldEnough.length === 0) return;
    const isSettled = ({ sinceMs, limits }: Watched): boolean =>
      fromMs - sinceMs > ample.afterMs && Math.min(limits.bytes, limits.sharedBytes) === Infinity;
    const dueMs = this.#nextPollMs + (isAmple && oldEnough.every(isSettled) ? ample.pollMs - pollMs : 0);
    if (fromMs < dueMs && this.#readMachine().availableBytes >= (1 - fallShare) * this.#availableBytes) return;
    // Processor time counts, because on a busy machine a poll takes long just when it matters.
    const before = process.cpuUsage();
    this.#poll(oldEnough);
    const { user, system } = process.cpuUsage(before);
    // On macOS other processes do the work.
    const costMs = process.platform === 'darwin' ? performance.now() - fromMs : (user + system) / 1_000;
    this.#nextPollMs = fromMs + Math.max(pollMs, costMs / pollCpuShare) - glanceMs / 2;
  }

  #poll(trees: readonly Watched[]): void {
    const measure = treeMeter([...this.#all].map(({ tree }) => tree));
    for (const watched of trees) {
      const memory = measure(watched.tree, watched.peakBytes);
      // Confirm with a second measurement, because a fork during the first can inflate it.
      const { bytes: limitBytes } = watched.limits;
      const isOver = memory.bytes > limitBytes && measure(watched.tree, limitBytes).bytes > limitBytes;
      if (memory.bytes > limitBytes && !isOver) continue;
      this.#victims.resized(performance.now(), watched, bytesOf(watched), memory.bytes);
      watched.latest = memory;
      watched.peakBytes = Math.max(watched.peakBytes, memory.bytes);
      if (isOver) this.#reportExceeded(watched, false);
    }
    this.#enforceSharedLimit(measure);
    const machine = this.#readMachine();
    this.#availableBytes = machine.availableBytes;
    this.onSample(machine);
  }
}

export const memoryWatch = new MemoryWatch();
