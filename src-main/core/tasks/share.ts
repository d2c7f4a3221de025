import type { AcceptLimits } from '../../../shared/domain/accept-limits.ts';
import type { MachineFacts } from '../../../shared/domain/machine-facts.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import { bytesText } from '../../../shared/domain/sizes.ts';
import type { JobSpec } from '../../../shared/domain/task.ts';

/** What tasks take of a machine, or what it has for them. */
export interface Share {
  readonly slots: number;
  readonly cores: number;
  readonly memoryBytes: number;
}

export const noShare: Share = { slots: 0, cores: 0, memoryBytes: 0 };

/** Of one task. Where a job does not say how many cores that uses, each of its slots stands for one. */
export const shareOf = ({ slots, cores = slots, memoryBytes = 0 }: JobSpec): Share => ({ slots, cores, memoryBytes });

/** What a task takes, and for whom: owners have all of their machines. */
export interface Wish extends Share {
  readonly submitter: NodeId;
}

export const wishOf = ({ spec, submitter }: { readonly spec: JobSpec; readonly submitter: NodeId }): Wish => ({
  ...shareOf(spec),
  submitter,
});

/** The rest stays for the system. */
const forTasks = 0.9;

export const memoryForTasks = ({ memoryBytes }: MachineFacts): number => Math.floor(forTasks * memoryBytes);

/** Owners may let more tasks run than there are cores. What a machine has not said of itself is no limit. */
export const offerOf = (slots: number, facts: MachineFacts | null | undefined): Share => ({
  slots,
  cores: facts ? Math.max(slots, facts.cores) : Infinity,
  memoryBytes: facts ? memoryForTasks(facts) : Infinity,
});

/** What of that its owner lends others. */
export const lentOf = (
  { slots, cores, memoryBytes }: Share,
  { cores: coresMax = Infinity, memoryBytes: memoryMax = Infinity }: Partial<AcceptLimits> = {},
): Share => ({ slots, cores: Math.min(cores, coresMax), memoryBytes: Math.min(memoryBytes, memoryMax) });

export const plus = (share: Share, other: Share): Share => ({
  slots: share.slots + other.slots,
  cores: share.cores + other.cores,
  memoryBytes: share.memoryBytes + other.memoryBytes,
});

export const minus = (share: Share, other: Share): Share => ({
  slots: share.slots - other.slots,
  cores: share.cores - other.cores,
  memoryBytes: share.memoryBytes - other.memoryBytes,
});

export const times = (share: Share, factor: number): Share => ({
  slots: share.slots * factor,
  cores: share.cores * factor,
  memoryBytes: share.memoryBytes * factor,
});

/** What is too little for `wanted` beside what is `used`, in words; null where there is room. */
export function shortage(offer: Share, used: Share, wanted: Share): string | null {
  if (used.slots + wanted.slots > offer.slots)
    return `${Math.min(used.slots, offer.slots)} of ${offer.slots} slots used`;
  if (used.cores + wanted.cores > offer.cores) return `its tasks have ${used.cores} of ${offer.cores} cores`;
  if (used.memoryBytes + wanted.memoryBytes > offer.memoryBytes)
    return `its tasks may take ${bytesText(used.memoryBytes)} of ${bytesText(offer.memoryBytes)} memory`;
  return null;
}

/** Whether there is room for `wanted` beside what is `used` of `offer`. */
export const hasSpace = (offer: Share, used: Share, wanted: Share): boolean =>
  used.slots + wanted.slots <= offer.slots &&
  used.cores + wanted.cores <= offer.cores &&
  used.memoryBytes + wanted.memoryBytes <= offer.memoryBytes;
