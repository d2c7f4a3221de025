import type { Timeline } from '../../../shared/contract/job-views.ts';

/**
 * Estimates how long a job would have taken on one machine with this many slots. If that machine ran some of the tasks,
 * its own pace counts; otherwise it is assumed to be as fast as the others. Null if no other machine took part.
 */
export function estimateAloneMs({ machines, attempts }: Timeline, machine: string, slots: number): number | null {
  const runs = attempts.state.flatMap((state, at) => {
    const endedAt = attempts.endedAt[at] ?? 0;
    // A task without a reported start was very short, however long it was queued.
    const durationMs = endedAt - (attempts.startedAt[at] ?? endedAt);
    return state === 'succeeded' ? { durationMs, isOwn: machines[attempts.machine[at] ?? 0]?.id === machine } : [];
  });
  const own = runs.filter(({ isOwn }) => isOwn);
  if (runs.length === 0 || attempts.machine.every((at) => machines[at]?.id === machine)) return null;
  const sample = own.length > 0 ? own : runs;
  const meanMs = sample.reduce((sum, { durationMs }) => sum + durationMs, 0) / sample.length;
  return meanMs * Math.max(1, runs.length / Math.max(1, slots));
}
