import type { NodeId } from '../../../shared/domain/ids.ts';

/** Size of the moving average, because machines get busier and quieter over time. */
const tasksCounted = 64;
/** A machine counts as slow if it takes this many times as long as the fastest. */
const slowFactor = 1.5;
/** A run time that differs from the average by this factor suggests that the machine has changed. */
const changeFactor = 3;
/**
 * How long a slow machine is believed to stay slow: after two rounds for ten of its run times, so that trying it again
 * costs a tenth of the time at worst, and four times as long with each further round.
 */
const trust = { rounds: 2, runTimes: 10, growth: 4, msMax: 86_400_000 };

const averaged = ['ms', 'bytes', 'resultBytes', 'msSquared', 'bytesSquared', 'msTimesBytes'] as const;

/** Moving averages over the recent tasks on one machine. `bytes` is the size of a task's own inputs. */
export interface RunTimeStats extends Readonly<Record<(typeof averaged)[number], number>> {
  readonly count: number;
  /** How many of the tasks ran one after the other. Those that run side by side all wait for the same warm-up. */
  readonly rounds: number;
  /** When the first task of the latest round ended. */
  readonly at: number;
}

export type RunTimesByNode = Map<NodeId, RunTimeStats>;

export type RunTimeSample = Pick<RunTimeStats, 'ms' | 'bytes' | 'resultBytes' | 'at' | 'rounds'>;

const statsOf = ({ ms, bytes, resultBytes, at, rounds }: RunTimeSample): RunTimeStats => ({
  count: 1,
  ms,
  bytes,
  resultBytes,
  at,
  rounds,
  msSquared: ms ** 2,
  bytesSquared: bytes ** 2,
  msTimesBytes: ms * bytes,
});

/** Whether the first took `factor` times as long as the second, even allowing for larger inputs. */
const exceeds = (one: RunTimeSample, other: RunTimeSample, factor: number): boolean =>
  one.ms > factor * other.ms * Math.max(1, (one.bytes + 1) / (other.bytes + 1));

export const isSlow = (times: RunTimesByNode, stats: RunTimeStats, factor = slowFactor): boolean =>
  [...times.values()].some((other) => exceeds(stats, other, factor));

/** Whether a machine's run times may still count against it at this time. */
export function isTrusted(times: RunTimesByNode, stats: RunTimeStats, now: number): boolean {
  const { ms, rounds, at } = stats;
  if (Math.abs(now - at) > trust.msMax) return !isSlow(times, stats, 1);
  if (!isSlow(times, stats)) return true;
  return rounds >= trust.rounds && now - at < ms * trust.runTimes * trust.growth ** (rounds - trust.rounds);
}

export function addSample(times: RunTimesByNode, node: NodeId, sample: RunTimeSample): void {
  const stats = times.get(node);
  times.set(node, stats === undefined ? statsOf(sample) : withSample(times, stats, sample));
}

function withSample(times: RunTimesByNode, stats: RunTimeStats, sample: RunTimeSample): RunTimeStats {
  // Reports arrive a little late, so a task belongs to the next round if most of it ran afterwards.
  const isNextRound = sample.at - 0.8 * sample.ms > stats.at;
  if (exceeds(stats, sample, changeFactor) && isSlow(times, stats) && !isTrusted(times, stats, sample.at)) {
    // The machine has warmed up or recovered. One short task does not make it the fastest, though.
    const fastestMs = Math.min(...[...times.values()].map(({ ms }) => ms));
    return statsOf({ ...sample, ms: Math.max(sample.ms, fastestMs), rounds: 1 });
  }
  const added = statsOf(sample);
  const next = { ...stats, count: Math.min(stats.count + 1, tasksCounted) };
  for (const name of averaged) next[name] += (added[name] - stats[name]) / next.count;
  if (exceeds(sample, stats, changeFactor)) return { ...next, rounds: 1, at: sample.at };
  return isNextRound ? { ...next, rounds: stats.rounds + 1, at: sample.at } : next;
}
