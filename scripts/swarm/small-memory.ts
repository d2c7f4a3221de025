import { readdirSync, writeFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { signal } from '../../src-main/adapters/process/process-tree.ts';
import { readKernelFile } from '../../src-main/os/kernel-files.ts';

/**
 * Imitates a Linux machine with little memory. A node that starts `inside` it sees a /proc/meminfo that counts only its own
 * processes. When they use more than the total, the largest is killed, as by the kernel.
 */
export class SmallMemory implements Disposable {
  readonly inside: readonly string[];
  readonly killed = new Set<number>();
  /** Lower this to pretend that the owner's programs have taken the rest. */
  availableMegabytesMax = Infinity;
  readonly #roots: number[] = [];
  readonly #file: string;
  readonly #totalKilobytes: number;
  readonly #timer = setInterval(() => this.#update(), 100);

  constructor(file: string, megabytes: number) {
    this.#file = file;
    this.#totalKilobytes = 1_024 * megabytes;
    this.inside = ['unshare', '-rm', 'sh', '-c', 'mount --bind "$0" /proc/meminfo && exec "$@"', file];
    writeFileSync(file, '');
    this.#update();
  }

  /** Counts the processes of the node that runs in `home`. */
  async watch(home: string): Promise<void> {
    this.#roots.push((JSON.parse(await readFile(join(home, 'control.json'), 'utf8')) as { pid: number }).pid);
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
  }

  #update(): void {
    const pids = [...this.#roots];
    for (const pid of pids) pids.push(...childrenOf(pid));
    const sizes = pids.map((pid) => Number(/RssAnon:\s+(\d+)/.exec(readKernelFile(`/proc/${pid}/status`))?.[1] ?? 0));
    const free = sizes.reduce((left, size) => left - size, this.#totalKilobytes);
    const fields = {
      MemTotal: this.#totalKilobytes,
      MemAvailable: Math.max(0, Math.min(free, 1_024 * this.availableMegabytesMax)),
      SwapFree: 0,
    };
    const lines = Object.entries(fields).map(([name, size]) => `${name}: ${String(size).padStart(12)} kB\n`);
    // Overwritten in place, so that no reader finds it empty.
    writeFileSync(this.#file, lines.join(''), { flag: 'r+' });
    const largest = pids[sizes.indexOf(Math.max(...sizes))];
    if (free < 0 && largest !== undefined && signal(largest, 'SIGKILL')) this.killed.add(largest);
  }
}

const numbersIn = (file: string): number[] => readKernelFile(file).match(/\d+/g)?.map(Number) ?? [];

function childrenOf(pid: number): readonly number[] {
  try {
    return readdirSync(`/proc/${pid}/task`).flatMap((thread) => numbersIn(`/proc/${pid}/task/${thread}/children`));
  } catch {
    // The process has exited.
    return [];
  }
}
