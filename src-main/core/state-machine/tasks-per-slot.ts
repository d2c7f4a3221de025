import { fleetingTasksLevel, queueLevel, quickTasksLevel, swiftTasksLevel } from '../levels/feature-levels.ts';
import { briefPerSlot, fleetingPerSlot, quickPerSlot, swiftPerSlot } from '../tasks/seats.ts';

/** What the log takes at this feature level. */
export function tasksPerSlotMax(level: number): number {
  if (level < queueLevel) return 1;
  if (level < quickTasksLevel) return briefPerSlot;
  if (level < fleetingTasksLevel) return quickPerSlot;
  return level < swiftTasksLevel ? fleetingPerSlot : swiftPerSlot;
}
