import { evictOldest } from '../../../../shared/domain/collections.ts';
import type { JobId } from '../../../../shared/domain/ids.ts';
import type { Attempt, JobSpec } from '../../../../shared/domain/task.ts';
import { digestOf } from '../../machine/digest.ts';
import { nameKeyOf } from '../command-kinds.ts';
import type { Job, Task } from '../job.ts';

/** A task that needs less is never held back or stopped for memory. */
export const lightTaskBytes = 16 * 1_024 ** 2;
/** Estimates follow this many of the latest tasks. */
export const peaksCounted = 32;
/** From this many complete measurements on, one task may be taken for an exception. */
export const peaksForExceptions = 3;
const commandsMax = 1_000;

/** The peak to expect after these: the highest, unless that one is an exception. */
export function usualPeak(peaks: readonly number[], complete = peaks.length): number {
  const [highest = 0, next = 0] = peaks.toSorted((one, other) => other - one);
  return complete >= peaksForExceptions && highest > 2 * next ? next : highest;
}

/** What a task had turned out to need when it was requeued for lack of memory; 0 if it never was. */
export const neededBytesOf = ({ attempts }: Pick<Task, 'attempts'>): number =>
  Math.max(0, ...attempts.map(({ outcome }) => (outcome?.type === 'returned' ? (outcome.neededBytes ?? 0) : 0)));

const commandKeys = new WeakMap<JobSpec, string>();

/** Equal for jobs whose tasks probably need the same memory. What an interactive command does depends on its client. */
export function commandKeyOf(spec: JobSpec): string {
  const key =
    commandKeys.get(spec) ??
    digestOf([spec.digests?.command ?? spec.argv, spec.interactive === undefined ? '' : nameKeyOf(spec)]);
  commandKeys.set(spec, key);
  return key;
}

/** What earlier tasks needed. */
export interface PastPeak {
  readonly bytes: number;
  /** The time within which they reached it. */
  readonly withinMs: number;
}

interface CommandPeaks {
  readonly job: JobId;
  readonly peaks: number[];
  longestMs: number;
}

/** The peak memory of each command's latest job. Like run times, it is derived from the log and only a hint. */
export class PeakHistory {
  readonly #commands = new Map<string, CommandPeaks>();

  recordSuccess({ id, spec }: Pick<Job, 'id' | 'spec'>, { outcome, assignedAt, startedAt, endedAt }: Attempt): void {
    const key = commandKeyOf(spec);
    let known = this.#commands.get(key);
    if (known?.job !== id) {
      // The previous job counts as one task, at half its size, so that it fades.
      known = { job: id, peaks: known === undefined ? [] : [usualPeak(known.peaks) / 2], longestMs: 0 };
      this.#commands.delete(key);
      this.#commands.set(key, known);
    }
    if (known.peaks.push(outcome?.type === 'exited' ? (outcome.peakBytes ?? 0) : 0) > peaksCounted) known.peaks.shift();
    known.longestMs = Math.max(known.longestMs, (endedAt ?? 0) - (startedAt ?? assignedAt));
    evictOldest(this.#commands, commandsMax);
  }

  of(spec: JobSpec): PastPeak | null {
    const known = this.#commands.get(commandKeyOf(spec));
    return known === undefined ? null : { bytes: usualPeak(known.peaks), withinMs: known.longestMs };
  }
}

/** The peak to assume before any task of the job has shown its own. */
export const firstEstimate = ({ memoryBytes }: JobSpec, past: PastPeak | null): number =>
  Math.min(past?.bytes ?? memoryBytes ?? 0, memoryBytes ?? Infinity);
