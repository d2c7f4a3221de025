import { fleetingTasksLevel, queueLevel, quickTasksLevel } from '../levels/feature-levels.ts';
import { briefPerSlot, fleetingPerSlot, quickPerSlot } from '../tasks/seats.ts';

/** What the log takes at this feature level. */
export function tasksPerSlotMax(level: number): number {
  if (level < queueLevel) return 1;
  if (level < quickTasksLevel) return briefPerSlot;
  return level < fleetingTasksLevel ? quickPerSlot : fleetingPerSlot;
}
