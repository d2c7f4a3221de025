import type { JobPeak } from './job-peak.ts';
import type { MemoryBudget, MemoryClaim } from './memory-budget.ts';
import { lightTaskBytes, peaksForExceptions } from './peak-history.ts';
import { attainableShare } from './worker-memory.ts';

/**
 * How long a task that fits nowhere waits for other programs to free memory before it is tried anyway; longer if such tasks have
 * run here before those programs grew. It doubles.
 */
const patienceMs = { unproven: 30_000, proven: 1_800_000 };
/** A task fails when it has run out of memory this often with no other task beside it. */
const stopsAloneMax = 3;
/** A task that was stopped while it grew needs more than it had. */
const headroom = 1.25;
/** A task that has run for this long before its budget shrank was displaced by the owner's programs. */
const provenMs = 60_000;

export interface TaskClaim extends MemoryClaim {
  readonly index: number;
  /** When it first had to wait for memory, or later when it started. */
  since: number;
  budgetAtStart: number;
}

/** Learns whether one job's tasks fit into one machine at all, and decides how long those that do not should wait. */
export class JobFit {
  readonly #budget: MemoryBudget;
  /** The smallest budget with which a task has succeeded. */
  #sufficientBytes = Infinity;
  /** The largest budget with which a task has succeeded, or has run for long. */
  #provenBytes = 0;
  readonly #stopsAlone = new Map<number, number>();

  constructor(budget: MemoryBudget) {
    this.#budget = budget;
  }

  /** Whether a task that is known not to fit should still wait for the owner's programs to free memory. */
  isPatient({ job, index, neededBytes, isOwn, since }: TaskClaim, now: number): boolean {
    const { bytes: budgetBytes, machine } = this.#budget;
    const bytes = Math.max(neededBytes, budgetBytes * headroom > this.#sufficientBytes ? 0 : job.measuredBytes);
    const stops = this.#stopsAlone.get(index) ?? 1;
    return (
      bytes > budgetBytes + (isOwn ? machine.swapBytes : 0) &&
      bytes <= attainableShare * machine.totalBytes &&
      now - since < patienceMs[bytes <= this.#provenBytes ? 'proven' : 'unproven'] * 2 ** (stops - 1)
    );
  }

  /** Records that memory ran out for a task. Returns what it needs, and whether another attempt here is pointless. */
  ranOut(claim: TaskClaim, now: number): { readonly neededBytes: number; readonly isHopeless: boolean } {
    const { index, peakBytes, since, budgetAtStart } = claim;
    const isAlone = this.#budget.isAlone(claim) && !claim.isSuspended();
    const mayGrow = isAlone && (this.#sufficientBytes === Infinity || peakBytes > claim.job.measuredBytes);
    const isDisplaced = now - since >= provenMs && this.#budget.bytes * headroom < budgetAtStart;
    const counts = isAlone && !isDisplaced;
    const stops = (this.#stopsAlone.get(index) ?? 0) + Number(counts);
    if (counts) this.#stopsAlone.set(index, stops);
    return {
      neededBytes: Math.ceil(Math.max(lightTaskBytes, (mayGrow ? headroom : 1) * peakBytes)),
      isHopeless: isAlone && (stops >= stopsAloneMax || peakBytes > attainableShare * this.#budget.machine.totalBytes),
    };
  }

  /** Takes the task out of the budget, and adds its peak to the job's estimate. */
  end(claim: TaskClaim, how: Parameters<JobPeak['ended']>[1], now: number): void {
    const { job, peakBytes, since, budgetAtStart } = claim;
    const hasSucceeded = how === 'succeeded';
    if (hasSucceeded && peakBytes >= Math.max(lightTaskBytes, job.measuredBytes / headroom))
      this.#sufficientBytes = Math.min(this.#sufficientBytes, Math.max(peakBytes, this.#budget.bytes));
    if (hasSucceeded || now - since >= provenMs) this.#provenBytes = Math.max(this.#provenBytes, budgetAtStart);
    this.#budget.end(claim, now);
    // A few tasks that are too large for this machine do not keep it from trying the others.
    const mayExclude = hasSucceeded || this.#stopsAlone.size >= peaksForExceptions;
    job.ended(mayExclude ? peakBytes : Math.min(peakBytes, this.#budget.bytes / headroom), how);
  }
}
