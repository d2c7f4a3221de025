import { backoffMs } from '../../../../shared/domain/backoff.ts';
import type { MachineMemory } from '../../../../shared/domain/machine-memory.ts';
import { traitsOf } from '../job-kinds.ts';
import type { JobPeak } from './job-peak.ts';
import { commandKeyOf, lightTaskBytes } from './peak-history.ts';
import { SettledSize } from './settled-size.ts';

const mebibyte = 1_024 ** 2;

/** The time from a measurement until the memory of a task that it stops is free, and shows as free. */
const reactionMs = 400;
/** How far ahead a fall of the available memory is projected. A busy machine is slow to react. */
const foresightMs = 1_000;
/** A task this young loses so little that it is stopped for what it is expected to need. */
const youngMs = 30_000;
/** After pressure, no more tasks run than were left, for a time that doubles if the pressure returns with new tasks. */
const pressureBackoff = { firstMs: 1_000, longestMs: 600_000 };

/** One task's share of a machine's memory. */
export interface MemoryClaim {
  readonly job: JobPeak;
  /** What earlier attempts of this task have shown it to need. */
  readonly neededBytes: number;
  /** The owner's own task may use swap, as it would without Skein. */
  readonly isOwn: boolean;
  readonly isSuspended: () => boolean;
  bytes: number;
  peakBytes: number;
}

interface Started {
  readonly at: number;
  /** Started without room for it, only to be measured. */
  readonly isProbe: boolean;
  readonly settled: SettledSize;
  isLeaving: boolean;
}

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);

/** Decides which tasks one machine's memory has room for, and which must stop when it runs short. */
export class MemoryBudget {
  /** Oldest first. */
  readonly #running = new Map<MemoryClaim, Started>();
  #machine: MachineMemory = { totalBytes: 0, availableBytes: 0, swapBytes: 0 };
  #sampledAt = -Infinity;
  #fallPerMs = 0;
  /** The available memory plus that of the tasks, which a start or an end does not change: now, and a moment ago. */
  #poolBytes: readonly [number, number] = [0, 0];
  #pressure = { at: -Infinity, availableBytes: 0, freedBytes: 0, tasksLeft: 0, inRow: 1 };
  /** The commands that ran at the last pressure. Others are held back only for the first moment. */
  #suspects: ReadonlySet<string> = new Set();
  #leftAt = -Infinity;

  get machine(): MachineMemory {
    return this.#machine;
  }

  get sampledAt(): number {
    return this.#sampledAt;
  }

  /** The memory that tasks are not planned to use. Half of it is the level at which they are stopped. */
  get reserveBytes(): number {
    return Math.max(
      128 * mebibyte,
      Math.min(0.08 * this.#machine.totalBytes, this.#poolBytes[0] / 3, 2_048 * mebibyte),
    );
  }

  /** The memory for tasks that end by themselves. */
  get bytes(): number {
    const staying = this.#claims().filter(isStaying);
    const stayingBytes = sum(
      staying.map((claim) => this.settledBytes(claim) ?? Math.max(claim.bytes, claim.job.measuredBytes)),
    );
    return Math.max(0, Math.min(...this.#poolBytes) - this.reserveBytes - stayingBytes);
  }

  /** Whether memory is running out, or about to. */
  get isShort(): boolean {
    return this.#soonAvailableBytes() < this.reserveBytes;
  }

  /** Call once the claims have their sizes for the same moment. */
  sample(now: number, machine: MachineMemory): void {
    const sinceMs = now - this.#sampledAt;
    const pool = machine.availableBytes + sum(this.#claims().map(({ bytes }) => bytes));
    // Systems count their memory in batches, so the tasks' growth may show first.
    const fell = this.#machine.availableBytes - machine.availableBytes;
    const grew = fell + pool - this.#poolBytes[0];
    this.#poolBytes = [pool, sinceMs < 2 * reactionMs ? this.#poolBytes[0] : pool];
    this.#fallPerMs = Math.max(0, fell, grew) / Math.max(100, sinceMs);
    this.#machine = machine;
    this.#sampledAt = now;
    const budgetBytes = this.bytes;
    for (const [claim, { settled }] of this.#running)
      if (claim.bytes > 0) settled.measured(now, claim, this.#plannedBytes(claim, budgetBytes));
  }

  /** What a running task is charged because it has stayed far below its job's peak; null if it has not. */
  settledBytes(claim: MemoryClaim): number | null {
    return this.#running.get(claim)?.settled.bytes ?? null;
  }

  /** Whether these tasks have long used so little that their end would change nothing. They may be waiting for another task. */
  areNegligible(claims: readonly MemoryClaim[]): boolean {
    const isSteady = (claim: MemoryClaim): boolean =>
      this.#running.get(claim)?.settled.isSteady(this.#sampledAt) === true;
    return (
      claims.every(isSteady) &&
      sum(claims.map((claim) => this.settledBytes(claim) ?? claim.peakBytes)) <= this.reserveBytes
    );
  }

  /** The room that a task of the job takes. A mere possibility never keeps it from running alone. */
  expectedBytes(job: JobPeak, budgetBytes = this.bytes): number {
    return Math.max(job.likelyBytes, Math.min(job.possibleBytes, budgetBytes));
  }

  /** Whether the task is known to need next to nothing. */
  isLight({ job, neededBytes }: MemoryClaim): boolean {
    return Math.max(job.possibleBytes, neededBytes) < lightTaskBytes;
  }

  /** Whether no task runs that this one could wait for. */
  isAlone(claim: MemoryClaim): boolean {
    return this.#haveNothingToFree(this.#active().filter((other) => other !== claim));
  }

  /** Whether the task's expected peak fits beside those of the running tasks. */
  fits(claim: MemoryClaim, now: number): boolean {
    const active = this.#active();
    const { at, tasksLeft, inRow } = this.#pressure;
    const isHeld =
      now < at + pressureBackoff.firstMs ||
      (now < at + backoffMs(pressureBackoff, inRow) && this.#suspects.has(commandKeyOf(claim.job.spec)));
    if (isHeld && active.length >= Math.max(1, tasksLeft) && !this.isAlone(claim)) return false;
    const isFirst = !active.some(({ job }) => job === claim.job);
    const wanted = isFirst ? claim.job.likelyBytes : this.expectedBytes(claim.job);
    return Math.max(wanted, claim.neededBytes) <= this.#roomBeside(active);
  }

  /** Whether another member's task must wait for others, because together they would exceed what the owner shares. */
  exceedsShared(claim: MemoryClaim, sharedBytes = Infinity): boolean {
    if (claim.isOwn || sharedBytes === Infinity) return false;
    const others = this.#active().filter(({ isOwn }) => !isOwn);
    const sizes = [claim, ...others].map((each) => this.settledBytes(each) ?? this.#plannedBytes(each));
    return !this.#haveNothingToFree(others) && sum(sizes) > sharedBytes;
  }

  /** Most programs are small, so an unknown one is tried although the memory is promised to others, one at a time. */
  mayProbe({ job, neededBytes }: MemoryClaim): boolean {
    const mustFit = traitsOf(job.spec).mayPreempt
      ? job.spec.assumedBytes !== undefined
      : job.spec.interactive !== 'terminal';
    if (!job.isUnknown || neededBytes > 0 || mustFit || this.isShort) return false;
    return ![...this.#running].some(([other, { isProbe }]) => other.job === job || (isProbe && other.job.isGrowing));
  }

  start(claim: MemoryClaim, now: number, isProbe: boolean): void {
    claim.job.started(now);
    this.#running.set(claim, { at: now, isProbe, settled: new SettledSize(now), isLeaving: false });
  }

  end(claim: MemoryClaim, now: number): void {
    if (this.#running.get(claim)?.isLeaving === true) this.#leftAt = now;
    this.#running.delete(claim);
  }

  /** Returns the tasks that must stop now: suspended ones, then the newest, until the others have room. */
  relieve(now: number): readonly MemoryClaim[] {
    const { availableBytes } = this.#machine;
    const floorBytes = this.reserveBytes / 2;
    // A fast fall is no danger while the tasks only grow as planned.
    const isPlanned = this.#roomBeside(this.#active()) >= -floorBytes && !this.#claims().some(isAboveEstimate);
    if ((isPlanned ? availableBytes : this.#soonAvailableBytes()) >= floorBytes) return [];
    const isFreeing = now - this.#leftAt < reactionMs || [...this.#running.values()].some(({ isLeaving }) => isLeaving);
    if (isFreeing && availableBytes >= this.#pressure.availableBytes / 2) return [];

    const victims: MemoryClaim[] = [];
    let freedBytes = 0;
    let isRepeated = false;
    for (const [claim, started] of this.#stoppable()) {
      const others = this.#active().filter((other) => other !== claim && this.#running.get(other)?.isLeaving === false);
      const isNeeded = availableBytes + freedBytes < 2 * floorBytes;
      const isDoomed = now - started.at < youngMs && this.#roomBeside([...others, claim]) < 0;
      if (!isNeeded && !isDoomed) break;
      const isReliefDue = victims.length > 0 || (isFreeing && this.#pressure.freedBytes >= 2 * floorBytes);
      if (this.#haveNothingToFree(others) && (isReliefDue || this.#mayGoOnAlone(claim))) break;
      started.isLeaving = true;
      isRepeated ||= started.at > this.#pressure.at && now - this.#pressure.at < 2 * pressureBackoff.longestMs;
      freedBytes += claim.bytes;
      victims.push(claim);
    }
    if (victims.length === 0) return [];
    const tasksLeft = this.#active().filter((claim) => this.#running.get(claim)?.isLeaving === false).length;
    const inRow = isRepeated ? this.#pressure.inRow + 1 : 1;
    this.#pressure = { at: now, availableBytes, freedBytes, tasksLeft, inRow };
    this.#suspects = new Set(this.#claims().map(({ job }) => commandKeyOf(job.spec)));
    return victims;
  }

  #stoppable(): readonly (readonly [MemoryClaim, Started])[] {
    return [...this.#running]
      .filter(([claim, { isLeaving }]) => !isLeaving && traitsOf(claim.job.spec).mayPreempt && this.#counts(claim))
      .reverse()
      .sort(([one], [other]) => Number(other.isSuspended()) - Number(one.isSuspended()));
  }

  /** The last task only stops for memory that has run out. The owner's gets nearly all that it would get without Skein. */
  #mayGoOnAlone({ isOwn }: MemoryClaim): boolean {
    const { availableBytes, swapBytes } = this.#machine;
    return isOwn ? availableBytes + swapBytes >= this.reserveBytes / 4 : availableBytes >= this.reserveBytes / 2;
  }

  #soonAvailableBytes(): number {
    return this.#machine.availableBytes - this.#fallPerMs * foresightMs;
  }

  #roomBeside(claims: readonly MemoryClaim[]): number {
    const budgetBytes = this.bytes;
    const takenBy = (claim: MemoryClaim): number => {
      const { job, bytes } = claim;
      const expected = this.expectedBytes(job, budgetBytes);
      if (!isStaying(claim)) return this.settledBytes(claim) ?? this.#plannedBytes(claim, budgetBytes);
      return job.isGrowing ? Math.max(0, expected - Math.max(bytes, job.measuredBytes)) : 0;
    };
    return budgetBytes - sum(claims.map(takenBy));
  }

  #plannedBytes({ job, neededBytes, peakBytes }: MemoryClaim, budgetBytes = this.bytes): number {
    return Math.max(this.expectedBytes(job, budgetBytes), neededBytes, peakBytes);
  }

  #haveNothingToFree(claims: readonly MemoryClaim[]): boolean {
    return this.areNegligible(claims.filter((claim) => !isStaying(claim)));
  }

  #claims(): readonly MemoryClaim[] {
    return [...this.#running.keys()];
  }

  #counts(claim: MemoryClaim): boolean {
    return claim.bytes >= lightTaskBytes || !this.isLight(claim);
  }

  /** Nobody waits for a suspended task: it is the first to be stopped. */
  #active(): readonly MemoryClaim[] {
    return this.#claims().filter((claim) => this.#counts(claim) && !claim.isSuspended());
  }
}

/** Such a task counts like one of the owner's programs. */
const isStaying = ({ job, isSuspended }: MemoryClaim): boolean =>
  traitsOf(job.spec).isResident || (!traitsOf(job.spec).mayPreempt && isSuspended());

const isAboveEstimate = ({ job, bytes, neededBytes }: MemoryClaim): boolean =>
  bytes > Math.max(job.likelyBytes, neededBytes, lightTaskBytes);
