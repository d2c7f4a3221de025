import { readFileSync } from 'node:fs';
import type { Tree } from '../../ports/process-runner.ts';
import { membersOf, ProcessTable } from './process-tree.ts';
import { jobMembers } from '../../windows/job-object.ts';
import { committedBytes } from '../../windows/processes.ts';

const lookMs = 250;
/** Looking takes at most this share of one processor. */
const lookShare = 0.05;
/** A process that is only beginning still has the memory of whoever started it. */
const ageMs = 100;

/** How much memory a program may take. */
export interface MemoryLimits {
  readonly bytes: number;
  /** And with all others that share this limit. */
  readonly sharedBytes: number;
}

type Exceeded = (bytes: number, isShared: boolean) => void;

interface Watched {
  readonly tree: Tree;
  readonly sinceMs: number;
  readonly limits: MemoryLimits;
  readonly exceeded: Exceeded;
  peakBytes: number;
  /** As last seen. */
  bytes: number;
}

/** What one program and its descendants take. */
export interface WatchedMemory {
  /** The most that was seen at a time; 0 where nothing was. */
  readonly peakBytes: number;
  stop(): void;
}

/** Looks every now and then at how much memory programs take. On macOS nothing is seen. */
class MemoryWatch {
  readonly #all = new Set<Watched>();
  readonly #table = new ProcessTable();
  #timer: NodeJS.Timeout | null = null;

  /** `exceeded` is called once, when they take more than they may. */
  watch(tree: Tree, limits: MemoryLimits, exceeded: Exceeded): WatchedMemory {
    const watched: Watched = { tree, sinceMs: performance.now(), limits, exceeded, peakBytes: 0, bytes: 0 };
    if (process.platform !== 'linux' && process.platform !== 'win32') return { peakBytes: 0, stop: () => undefined };
    this.#all.add(watched);
    this.#timer ??= setTimeout(() => this.#look(), lookMs);
    return {
      get peakBytes() {
        return watched.peakBytes;
      },
      stop: () => void this.#all.delete(watched),
    };
  }

  #end(watched: Watched, isShared: boolean): void {
    this.#all.delete(watched);
    watched.exceeded(watched.bytes, isShared);
  }

  /** One at a time: the next look tells whether that was enough. */
  #endLargestSharer(processes: ReturnType<ProcessTable['look']>): void {
    const sharers = [...this.#all].filter(({ limits }) => limits.sharedBytes < Infinity);
    const most = Math.min(...sharers.map(({ limits }) => limits.sharedBytes));
    const takeTooMuch = (): boolean => sharers.reduce((sum, { bytes }) => sum + bytes, 0) > most;
    if (!takeTooMuch()) return;
    // What their processes share may have been counted for each.
    for (const sharer of sharers) sharer.bytes = bytesOf(pidsOf(sharer, processes), 0);
    if (!takeTooMuch()) return;
    const [largest] = sharers.sort((one, other) => other.bytes - one.bytes);
    if (largest !== undefined) this.#end(largest, largest.bytes <= most);
  }

  #look(): void {
    const fromMs = performance.now();
    const grown = [...this.#all].filter(({ sinceMs }) => fromMs - sinceMs >= ageMs);
    const processes = grown.length === 0 ? [] : this.#table.look([...this.#all].map(({ tree }) => tree));
    for (const watched of grown) {
      const pids = pidsOf(watched, processes);
      const bytes = bytesOf(pids, watched.peakBytes);
      // Of what forks between two of its readings more may be seen than there is.
      const { bytes: most } = watched.limits;
      const isOver = bytes > most && bytesOf(pids, most) > most;
      if (bytes > most && !isOver) continue;
      watched.bytes = bytes;
      watched.peakBytes = Math.max(watched.peakBytes, bytes);
      if (isOver) this.#end(watched, false);
    }
    this.#endLargestSharer(processes);
    const tookMs = performance.now() - fromMs;
    this.#timer =
      this.#all.size === 0 ? null : setTimeout(() => this.#look(), Math.max(lookMs, tookMs / lookShare - tookMs));
  }
}

export const memoryWatch = new MemoryWatch();

const pidsOf = ({ tree }: Watched, processes: ReturnType<ProcessTable['look']>): readonly number[] =>
  process.platform === 'win32' ? jobMembers(tree.mark) : membersOf(tree, processes).map(({ pid }) => pid);

/**
 * What the processes have for themselves, in memory or swapped out. Files that they have mapped do not count: the system drops those
 * when it needs the room. What several share counts once, which takes long to find out: where it is at most `enough`, it may count
 * for each.
 */
function bytesOf(pids: readonly number[], enough: number): number {
  if (process.platform === 'win32') return pids.reduce((sum, pid) => sum + committedBytes(pid), 0);
  const upTo = sumOf(pids, 'status', ['RssAnon', 'RssShmem', 'VmSwap']);
  if (pids.length < 2 || upTo <= enough) return upTo;
  // Kernels before 5.4 do not tell these apart.
  return sumOf(pids, 'smaps_rollup', ['Pss_Anon', 'Pss_Shmem', 'SwapPss']) || upTo;
}

function sumOf(pids: readonly number[], file: string, names: readonly string[]): number {
  const line = new RegExp(`^(?:${names.join('|')}):\\s+(\\d+) kB$`, 'gm');
  let kilobytes = 0;
  for (const pid of pids) for (const [, amount] of readOf(pid, file).matchAll(line)) kilobytes += Number(amount);
  return 1_024 * kilobytes;
}

function readOf(pid: number, file: string): string {
  try {
    return readFileSync(`/proc/${String(pid)}/${file}`, 'latin1');
  } catch {
    // It has ended meanwhile.
    return '';
  }
}
