import type { AcceptLimits } from '../../../shared/domain/accept-limits.ts';
import type { MachineAttributes } from '../../../shared/domain/machine-attributes.ts';
import { byteAmount } from '../../../shared/domain/byte-sizes.ts';
import type { JobSpec } from '../../../shared/domain/task.ts';
import type { Text } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';

/** Resources that tasks use on a machine, or that a machine has for tasks. */
export interface TaskResources {
  readonly slots: number;
  readonly cores: number;
  /** Memory that jobs reserve with `--memory`. */
  readonly memoryBytes: number;
  /** Memory that tasks are expected to use. It depends on the machine: see `resourcesOn`. */
  readonly peakBytes: number;
  readonly gpus: number;
}

export const noResources: TaskResources = { slots: 0, cores: 0, memoryBytes: 0, peakBytes: 0, gpus: 0 };

/** The resources of one task. If the job does not specify cores, each slot counts as one core. */
export const resourcesPerTask = ({ slots, cores = slots, memoryBytes = 0, gpus = 0 }: JobSpec): TaskResources => ({
  slots,
  cores,
  memoryBytes,
  peakBytes: 0,
  gpus,
});

/** The fraction of memory available to tasks; the rest is left to the system. */
const taskMemoryFraction = 0.9;

export const memoryForTasks = ({ memoryBytes }: MachineAttributes): number =>
  Math.floor(taskMemoryFraction * memoryBytes);

/** Owners may allow more tasks than there are cores. Without published attributes, cores and memory are unlimited. */
export const machineCapacity = (slots: number, attributes: MachineAttributes | null | undefined): TaskResources => ({
  slots,
  cores: attributes ? Math.max(slots, attributes.cores) : Infinity,
  memoryBytes: attributes ? memoryForTasks(attributes) : Infinity,
  peakBytes: Infinity,
  gpus: attributes ? (attributes.vram?.length ?? 0) : Infinity,
});

/** The part of a machine's capacity that its owner shares with other members. */
export const sharedCapacity = (
  { cores, memoryBytes, ...rest }: TaskResources,
  { cores: coresMax = Infinity, memoryBytes: memoryMax = Infinity }: Partial<AcceptLimits> = {},
): TaskResources => ({ ...rest, cores: Math.min(cores, coresMax), memoryBytes: Math.min(memoryBytes, memoryMax) });

export const addResources = (resources: TaskResources, other: TaskResources): TaskResources => ({
  slots: resources.slots + other.slots,
  cores: resources.cores + other.cores,
  memoryBytes: resources.memoryBytes + other.memoryBytes,
  peakBytes: resources.peakBytes + other.peakBytes,
  gpus: resources.gpus + other.gpus,
});

export const subtractResources = (resources: TaskResources, other: TaskResources): TaskResources => ({
  slots: resources.slots - other.slots,
  cores: resources.cores - other.cores,
  memoryBytes: resources.memoryBytes - other.memoryBytes,
  peakBytes: resources.peakBytes - other.peakBytes,
  gpus: resources.gpus - other.gpus,
});

export const scaleResources = (resources: TaskResources, factor: number): TaskResources => ({
  slots: resources.slots * factor,
  cores: resources.cores * factor,
  memoryBytes: resources.memoryBytes * factor,
  peakBytes: resources.peakBytes * factor,
  gpus: resources.gpus * factor,
});

/** Describes the resource that is too scarce for `wanted` in addition to `used`; null if it fits. */
export function describeShortage(capacity: TaskResources, used: TaskResources, wanted: TaskResources): Text | null {
  if (used.slots + wanted.slots > capacity.slots)
    return used.slots < capacity.slots
      ? msg('placement.slotsShort', { used: used.slots, slots: capacity.slots, needed: wanted.slots })
      : msg(capacity.slots === 1 ? 'placement.slotUsed' : 'placement.slotsUsed', {
          used: capacity.slots,
          slots: capacity.slots,
        });
  if (used.cores + wanted.cores > capacity.cores)
    return msg(capacity.cores === 1 ? 'placement.onlyCoreInUse' : 'placement.coresInUse', {
      used: used.cores,
      total: capacity.cores,
    });
  if (used.memoryBytes + wanted.memoryBytes > capacity.memoryBytes)
    return msg('placement.memoryInUse', {
      used: byteAmount(used.memoryBytes),
      total: byteAmount(capacity.memoryBytes),
    });
  return used.gpus + wanted.gpus > capacity.gpus
    ? msg(capacity.gpus === 1 ? 'placement.onlyGpuInUse' : 'placement.gpusInUse', {
        used: used.gpus,
        total: capacity.gpus,
      })
    : null;
}

/** Whether `wanted` fits into `capacity` in addition to `used`. */
export const fitsCapacity = (capacity: TaskResources, used: TaskResources, wanted: TaskResources): boolean =>
  used.slots + wanted.slots <= capacity.slots &&
  used.cores + wanted.cores <= capacity.cores &&
  used.memoryBytes + wanted.memoryBytes <= capacity.memoryBytes &&
  (wanted.peakBytes === 0 || used.peakBytes + wanted.peakBytes <= capacity.peakBytes) &&
  used.gpus + wanted.gpus <= capacity.gpus;
