import { accessSync, constants, readFileSync } from 'node:fs';
import { delimiter, resolve } from 'node:path';
import type { StartProcessCommand } from './spawn-messages.ts';
import { usableProcessors } from '../../windows/processes.ts';

/** The number of processes pinned to each CPU. */
const processCounts = new Map<number, number>();

export interface CpuAffinity {
  /** The command to run, wrapped in `taskset` if needed. */
  readonly argv: readonly string[];
  /** The CPUs to pin to, through `argv` on Linux and a job object on Windows; empty for all. */
  readonly processors: readonly number[];
  /** Counts the process as running on these CPUs. Returns the function to call when it exits. */
  use(): () => void;
}

/**
 * Pins a process to as many CPUs as it may use, choosing the least used, so that it also detects only that many. Not
 * supported on macOS. Unpinned processes are not counted, since the scheduler moves them away.
 */
export function chooseCpuAffinity({ argv, env, cwd, cores, part }: StartProcessCommand): CpuAffinity {
  const allowed = cores === undefined && part?.cores === undefined ? [] : allowedProcessors();
  // Tasks that share a `part` of the machine are all pinned within the same CPUs.
  const candidates = part?.cores === undefined ? allowed : allowed.slice(-part.cores);
  const wanted = Math.min(cores ?? Infinity, candidates.length);
  const unbound = { argv, processors: [], use: () => () => undefined };
  if (wanted >= allowed.length) return unbound;
  // Skip `taskset` if the executable is missing, because it would report that with its own error message.
  const usesTaskset = process.platform === 'linux' && findExecutable(argv[0] ?? '', env['PATH'], cwd) !== null;
  const taskset = usesTaskset ? findExecutable('taskset', process.env['PATH'], '/') : null;
  if (taskset === null && process.platform !== 'win32') return unbound;
  const countOn = (processor: number): number => processCounts.get(processor) ?? 0;
  const chosen = candidates.toSorted((one, other) => countOn(one) - countOn(other) || one - other).slice(0, wanted);
  const count = (change: number): void => {
    for (const processor of chosen) processCounts.set(processor, countOn(processor) + change);
  };
  return {
    argv: taskset === null ? argv : [taskset, '-c', chosen.join(','), ...argv],
    processors: chosen,
    use() {
      count(1);
      return () => count(-1);
    },
  };
}

/** The CPUs that this process may use, parsed on Linux from a list such as “0-3,8”. Empty if the system provides none. */
function allowedProcessors(): readonly number[] {
  if (process.platform !== 'linux') return usableProcessors();
  const [, list = ''] = /^Cpus_allowed_list:\s*(\S+)$/m.exec(readFileSync('/proc/self/status', 'latin1')) ?? [];
  return list.split(',').flatMap((range) => {
    const [first = 0, last = first] = range.split('-').map(Number);
    return Array.from({ length: last - first + 1 }, (_, at) => first + at);
  });
}

/** Resolves a command to an executable file; null if there is none. */
function findExecutable(program: string, searchPath = '', cwd: string): string | null {
  const folders = program.includes('/') ? [''] : searchPath.split(delimiter);
  const paths = folders.map((folder) => resolve(cwd, folder, program));
  return paths.find(isExecutable) ?? null;
}

function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}
