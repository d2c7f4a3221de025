import type { LockName, Slot } from '../../../shared/domain/ids.ts';
import type { SwarmState } from '../state-machine/state.ts';
import type { SlotTimer } from './slot-timers.ts';

export const lockDelayKey = (name: LockName, since: Slot): string => `lock ${since}/${name}`;

/** Returns the timers that the replicated state is waiting on: lock delays and delayed queue messages. */
export function pendingSlotTimers({ locks, queues }: SwarmState): readonly SlotTimer[] {
  const timers = new Map<string, SlotTimer>();
  for (const { name, delay } of locks.delays()) {
    // Delays of one lock that began at one slot end together, with the longest of them.
    const key = lockDelayKey(name, delay.since);
    const delayMs = Math.max(delay.delayMs, timers.get(key)?.delayMs ?? 0);
    timers.set(key, { key, delayMs, end: { type: 'lock-delay-ended', name, since: delay.since } });
  }
  for (const { queue, since, delayMs } of queues.delays()) {
    const key = `message ${since}/${delayMs}/${queue}`;
    timers.set(key, { key, delayMs, end: { type: 'rest-ended', queue, since, delayMs } });
  }
  return [...timers.values()];
}
