import type { JobSpec } from '../../../../shared/domain/task.ts';
import { traitsOf } from '../job-kinds.ts';
import { firstEstimate, peaksCounted, peaksForExceptions, usualPeak, type PastPeak } from './peak-history.ts';

const mebibyte = 1_024 ** 2;
/** What a program may come to need that has not been measured, or is still growing. */
const unknownBytes = 1_024 * mebibyte;
/** A program that has not been measured is better off on a machine that has at least this much. */
const leastBytes = { ordinary: 64 * mebibyte, pinned: 256 * mebibyte };
/** A peak has grown if it rises by both of these. */
const growthStep = { share: 0.05, bytes: 2 * mebibyte };
/** Growth is assumed to go on for this long. */
const growthMs = 60_000;
/** Growth is over after a pause within these bounds; the longer it went on, the longer the pause. */
const pauseMs = { least: 450, most: 20_000 };
/** Tasks that cannot be requeued get a margin, and the doubt about them only halves in this time. */
const caution = { margin: 1.2, halfLifeMs: 10_000 };

/** Estimates the peak memory of one job's tasks on one machine. */
export class JobPeak {
  readonly spec: JobSpec;
  /** How often a task that had stayed small has returned to its peak. */
  comebacks = 0;
  #past: PastPeak | null;
  readonly #succeeded: number[] = [];
  /** The highest peak of the tasks that lately ended early, and the number of successes at that time. */
  #unfinished = { bytes: 0, successes: 0 };
  #successes = 0;
  #hasEndedCall = false;
  #seenBytes = 0;
  #startedAt: number | null = null;
  #measuredAt: number | null = null;
  /** The latest rise of the peak. */
  #rise = { bytes: 0, at: 0, tookMs: 0, bytesPerMs: 0 };

  constructor(spec: JobSpec, past: PastPeak | null) {
    this.spec = spec;
    this.#past = past;
  }

  /** What tasks of this job, or until one has succeeded those of the same command, were measured to need. */
  get measuredBytes(): number {
    return Math.max(this.#seenBytes, this.#past === null ? 0 : this.#firstEstimate());
  }

  /** The peak without any allowance for growth. */
  get likelyBytes(): number {
    const least = this.isUnknown ? leastBytes[traitsOf(this.spec).mayPreempt ? 'ordinary' : 'pinned'] : 0;
    return Math.max(this.#seenBytes, this.#firstEstimate(), least);
  }

  /** The peak to leave room for. */
  get possibleBytes(): number {
    const likely = this.likelyBytes;
    // A recipe knows nothing of the inputs, so its estimate limits how many tasks start, but never keeps back the first.
    const assumed = this.#past === null && !this.#hasOwnPeak() ? (this.spec.assumedBytes ?? 0) : 0;
    const possible = Math.max(likely, assumed, this.#seenBytes + this.#growthBytes());
    const doubt =
      this.#successes > 0 || this.#hasEndedCall ? 0 : unknownBytes / 2 ** (this.#pausedMs() / caution.halfLifeMs);
    const cautious = traitsOf(this.spec).mayPreempt ? 0 : Math.max(caution.margin * likely, doubt);
    return Math.min(Math.max(possible, cautious), this.spec.memoryBytes ?? Infinity);
  }

  get isUnknown(): boolean {
    return this.#measuredAt === null && this.#past === null && this.#firstEstimate() === 0;
  }

  get isGrowing(): boolean {
    return this.#growthBytes() > 0;
  }

  /** Starts from what a running job with the same command needs. */
  resemble({ measuredBytes }: JobPeak): void {
    this.#past = { bytes: Math.max(measuredBytes, this.#past?.bytes ?? 0), withinMs: 0 };
  }

  started(now: number): void {
    if (this.#startedAt === null) this.#rise.at = this.#startedAt = now;
  }

  /** Takes the peaks that the running tasks have reached so far. */
  measured(now: number, running: readonly number[]): void {
    const bytes = Math.max(this.#unfinished.bytes, usualPeak([...this.#succeeded, ...running], this.#successes));
    const rose = bytes - this.#rise.bytes;
    const tookMs = Math.max(1, now - this.#rise.at);
    if (rose > Math.max(growthStep.bytes, growthStep.share * bytes))
      this.#rise = { bytes, at: now, tookMs, bytesPerMs: rose / tookMs };
    this.#seenBytes = bytes;
    // If the largest task was stopped, it is unknown whether it would have paused, until another gets as far.
    const isBehind = this.isGrowing && Math.max(0, ...running) < (1 - growthStep.share) * this.#rise.bytes;
    if (isBehind) this.#rise.at += now - (this.#measuredAt ?? now);
    this.#measuredAt = now;
  }

  /** A task that did not succeed may have ended before its peak, so it can only raise the estimate, for a while. */
  ended(peakBytes: number, how: 'succeeded' | 'failed' | 'stopped'): void {
    const hasSucceeded = how === 'succeeded';
    const successes = (this.#successes += Number(hasSucceeded));
    if (hasSucceeded && this.#succeeded.push(peakBytes) > peaksCounted) this.#succeeded.shift();
    if (!hasSucceeded && peakBytes > this.#unfinished.bytes) this.#unfinished = { bytes: peakBytes, successes };
    if (successes - this.#unfinished.successes >= peaksForExceptions) this.#unfinished.bytes = 0;
    if (how !== 'stopped' && peakBytes >= this.#rise.bytes) this.#rise.bytesPerMs = 0;
  }

  /** A Python worker lives as long as its pool, but one whole call shows as much as a whole task would. */
  callEnded(): void {
    this.#hasEndedCall = true;
  }

  #pausedMs(): number {
    return this.#measuredAt === null ? 0 : this.#measuredAt - this.#rise.at;
  }

  /** Whether the job's own tasks have had time to reach their peak. */
  #hasOwnPeak(): boolean {
    return this.#successes > 0 || this.#pausedMs() > Math.max(pauseMs.most, this.#past?.withinMs ?? 0);
  }

  #firstEstimate(): number {
    return this.#hasOwnPeak() ? 0 : firstEstimate(this.spec, this.#past);
  }

  #growthBytes(): number {
    if (this.isUnknown) return unknownBytes;
    if (this.#successes >= peaksForExceptions || this.#seenBytes <= this.#firstEstimate()) return 0;
    const { at, tookMs, bytesPerMs } = this.#rise;
    const overAfterMs = Math.max(pauseMs.least, 1.5 * tookMs, (at - (this.#startedAt ?? at)) / 4);
    if (this.#pausedMs() >= Math.min(overAfterMs, pauseMs.most)) return 0;
    return Math.min(bytesPerMs * growthMs, Math.max(this.#seenBytes, unknownBytes - this.#seenBytes));
  }
}
