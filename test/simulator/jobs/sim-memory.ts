import type { MachineMemory } from '../../../shared/domain/machine-memory.ts';
import type { Clock } from '../../../src-main/ports/clock.ts';
import type { MemoryMeter } from '../../../src-main/ports/memory-meter.ts';

export const gibibyte = 1_024 ** 3;

/** How a process's memory develops: next to none for `delayMs`, then rising to the peak within `growMs`. */
export interface MemoryCurve {
  readonly peakBytes: number;
  readonly delayMs: number;
  readonly growMs: number;
  /** It gives back all but `bytes` at this age. */
  readonly shrinks?: { readonly atMs: number; readonly bytes: number };
}

interface SimProcess {
  readonly curve: MemoryCurve;
  readonly startedAt: number;
  readonly measured: (bytes: number) => void;
  readonly kill: () => void;
}

const tiny: MemoryCurve = { peakBytes: 1_024 ** 2, delayMs: 0, growMs: 0 };

/** The memory of a machine without swap, sampled as the process helper does it. When it is full, the largest task is killed. */
export class SimMemory implements MemoryMeter {
  readonly totalBytes: number;
  /** What the system and the owner's programs use. */
  ownerBytes: number;
  kills = 0;
  readonly #clock: Clock;
  readonly #processes = new Set<SimProcess>();
  #listener: (machine: MachineMemory) => void = () => undefined;
  #last = { at: 0, availableBytes: 0 };
  #isResting = true;
  #cancel: (() => void) | null = null;

  constructor(clock: Clock, totalBytes = 256 * gibibyte) {
    this.#clock = clock;
    this.totalBytes = totalBytes;
    this.ownerBytes = totalBytes / 10;
  }

  readMemory(): MachineMemory {
    return { totalBytes: this.totalBytes, availableBytes: Math.max(0, this.#freeBytes()), swapBytes: 0 };
  }

  /** A new listener stands for a restarted machine. */
  onMemorySample(listener: (machine: MachineMemory) => void): () => void {
    this.#processes.clear();
    this.#listener = listener;
    return () => undefined;
  }

  /** What is left once all processes have reached their peaks. */
  get unpromisedBytes(): number {
    return [...this.#processes].reduce(
      (left, each) => left - (each.curve.shrinks ? this.#bytesOf(each) : each.curve.peakBytes),
      this.totalBytes - this.ownerBytes,
    );
  }

  /** Returns a function that ends the process and returns its size. */
  start(curve: MemoryCurve | undefined, calls: Pick<SimProcess, 'measured' | 'kill'>): () => number {
    const process = { ...calls, curve: curve ?? tiny, startedAt: this.#clock.now() };
    this.#processes.add(process);
    this.#wake();
    return () => {
      this.#processes.delete(process);
      return Math.round(this.#bytesOf(process));
    };
  }

  /** The owner's programs grow or shrink by a gibibyte a second. */
  changeOwnerBytes(bytes: number): void {
    this.ownerBytes += Math.max(-gibibyte / 20, Math.min(gibibyte / 20, bytes - this.ownerBytes));
    this.#wake();
    if (Math.abs(bytes - this.ownerBytes) > 1) this.#clock.setTimer(50, () => this.changeOwnerBytes(bytes));
  }

  #wake(): void {
    if (!this.#isResting) return;
    this.#isResting = false;
    this.#cancel?.();
    this.#cancel = this.#clock.setTimer(25, () => this.#glance());
  }

  #glance(): void {
    const now = this.#clock.now();
    // While nothing changes, fewer samples show the same.
    this.#isResting = [...this.#processes].every(
      ({ curve, startedAt }) => now > startedAt + curve.delayMs + curve.growMs + 300,
    );
    const isIdle = [...this.#processes].every(({ curve }) => curve === tiny);
    if (this.#processes.size > 0)
      this.#cancel = this.#clock.setTimer(!this.#isResting ? (isIdle ? 250 : 50) : isIdle ? 10_000 : 500, () =>
        this.#glance(),
      );
    for (const largest of [...this.#processes].sort((one, other) => this.#bytesOf(other) - this.#bytesOf(one))) {
      if (this.#freeBytes() >= 0) break;
      this.kills += 1;
      this.#processes.delete(largest);
      largest.kill();
    }
    const machine = this.readMemory();
    const oldEnough = [...this.#processes].filter(({ startedAt }) => now - startedAt >= 100);
    const isDue = now - this.#last.at >= 250 || machine.availableBytes < 0.85 * this.#last.availableBytes;
    if (!isDue || oldEnough.length === 0) return;
    this.#last = { at: now, availableBytes: machine.availableBytes };
    for (const process of oldEnough) process.measured(this.#bytesOf(process));
    this.#listener(machine);
  }

  #freeBytes(): number {
    return [...this.#processes].reduce((left, each) => left - this.#bytesOf(each), this.totalBytes - this.ownerBytes);
  }

  #bytesOf({ curve: { peakBytes, delayMs, growMs, shrinks }, startedAt }: SimProcess): number {
    if (shrinks !== undefined && this.#clock.now() - startedAt >= shrinks.atMs) return shrinks.bytes;
    const grown = (this.#clock.now() - startedAt - delayMs) / Math.max(1, growMs);
    return Math.max(tiny.peakBytes, Math.min(1, grown) * peakBytes);
  }
}
