import type { JobFiles, JobSpec } from '../../../shared/domain/task.ts';
import type { Job } from './job.ts';

/** The most tasks whose sizes a job lists. In a larger job, one ordinary task more or less hardly delays the end. */
export const listedSizesMax = 256;
/** A task within this fraction of the average size is not listed. */
const sizeTolerance = 0.05;
/** A task with this many times the average input is expected to take much longer than the others. */
const largeTaskFactor = 1.5;

/** Summarises the input sizes of a job's tasks for the log: the average, and those that differ most from it. */
export function summarizeSizes(bytesOfTasks: readonly number[]): Pick<JobFiles, 'ownBytes' | 'sizes'> {
  const ownBytes = Math.round(bytesOfTasks.reduce((sum, bytes) => sum + bytes, 0) / Math.max(1, bytesOfTasks.length));
  const deviation = (bytes: number): number => Math.abs(bytes - ownBytes);
  const sizes = bytesOfTasks
    .flatMap((bytes, index) => (deviation(bytes) > sizeTolerance * ownBytes ? { index, bytes } : []))
    .sort((left, right) => deviation(right.bytes) - deviation(left.bytes))
    .slice(0, listedSizesMax);
  return sizes.length === 0 ? { ownBytes } : { ownBytes, sizes };
}

interface TaskSizes {
  /** The size of a task's own inputs; 0 if the job does not declare it. */
  bytesOf(index: number): number;
  /** The size assumed for the tasks that are not listed. */
  readonly usualBytes: number;
  /** The indexes of the tasks that are much larger than the others, largest first. */
  readonly large: ReadonlySet<number>;
}

const cache = new WeakMap<JobSpec, TaskSizes>();

export function sizesOf({ spec, taskCount }: Pick<Job, 'spec' | 'taskCount'>): TaskSizes {
  const known = cache.get(spec);
  if (known !== undefined) return known;
  const { ownBytes = 0, sizes = [] } = spec.files ?? {};
  const listed = new Map(sizes.map(({ index, bytes }) => [index, bytes]));
  const unlistedBytes = sizes.reduce((rest, { bytes }) => rest - bytes, ownBytes * taskCount);
  const usualBytes = taskCount > listed.size ? Math.max(0, unlistedBytes / (taskCount - listed.size)) : ownBytes;
  const large = (spec.files?.places === undefined ? sizes : [])
    .filter(({ bytes }) => bytes >= largeTaskFactor * Math.min(ownBytes, usualBytes))
    .sort((left, right) => right.bytes - left.bytes);
  const found: TaskSizes = {
    bytesOf: (index) => listed.get(index) ?? usualBytes,
    usualBytes,
    large: new Set(large.map(({ index }) => index)),
  };
  cache.set(spec, found);
  return found;
}
