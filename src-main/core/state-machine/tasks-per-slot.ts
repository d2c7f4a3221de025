import {
  deepPrefetchLevel,
  taskPrefetchLevel,
  quickTasksLevel,
  adaptivePrefetchLevel,
} from '../levels/feature-levels.ts';
import {
  shortTasksPerSlot,
  tinyTasksPerSlot,
  quickTasksPerSlot,
  adaptiveTasksPerSlotMax,
} from '../tasks/worker-choosers.ts';

/** The most tasks per worker slot that the log allows at this feature level. */
export function tasksPerSlotMax(level: number): number {
  if (level < taskPrefetchLevel) return 1;
  if (level < quickTasksLevel) return shortTasksPerSlot;
  if (level < deepPrefetchLevel) return quickTasksPerSlot;
  return level < adaptivePrefetchLevel ? tinyTasksPerSlot : adaptiveTasksPerSlotMax;
}
