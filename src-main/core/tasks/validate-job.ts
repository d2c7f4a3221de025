import { fail } from '../../../shared/domain/failure.ts';
import type { Failure } from '../../../shared/domain/failure.ts';
import type { JobSpec } from '../../../shared/domain/task.ts';
import { jobSpecBytesMax, tasksPerJobMax, tasksPerLongJobMax } from '../machine/limits.ts';
import { utf8Bytes } from '../machine/utf8-bytes.ts';
import { mayBeLongJob } from './long-jobs.ts';

const retriesMax = 100;
const slotsPerTaskMax = 256;
const coresPerTaskMax = 1_024;

/** Returns the reason why a submission is invalid, or null. The bounds keep log entries and the state small. */
export function validateJobSubmission({
  spec,
  taskCount,
}: {
  readonly spec: JobSpec;
  readonly taskCount: number;
}): Failure | null {
  const most = mayBeLongJob(spec) ? tasksPerLongJobMax : tasksPerJobMax;
  if (!isWithin(taskCount, 1, most)) {
    return fail('bad-input', `a job of ${taskCount} tasks: it must have 1 to ${most}`, 'Split it into several jobs.')
      .failure;
  }
  if (spec.argv.length === 0) return fail('bad-input', 'the job has no program to run', 'Name one after "--".').failure;
  if (!isWithin(spec.retries, 0, retriesMax)) {
    return fail('bad-input', `${spec.retries} retries: it must be 0 to ${retriesMax}`, 'Give a number in that range.')
      .failure;
  }
  if (!isWithin(spec.slots, 1, slotsPerTaskMax)) {
    return fail('bad-input', `${spec.slots} slots: it must be 1 to ${slotsPerTaskMax}`, 'Give a number in that range.')
      .failure;
  }
  if (spec.cores !== undefined && !isWithin(spec.cores, 1, coresPerTaskMax)) {
    return fail('bad-input', `${spec.cores} cores: it must be 1 to ${coresPerTaskMax}`, 'Give a number in that range.')
      .failure;
  }
  if (spec.memoryBytes === 0)
    return fail('bad-input', 'no memory: nothing could run', 'Say how much a task takes, such as 4G.').failure;
  if (spec.once === true && spec.retries > 0)
    return fail('bad-input', 'a task that is to run once cannot have retries', 'Leave out one of them.').failure;
  if (spec.atOnce === 0)
    return fail('bad-input', 'no task at once: nothing would ever run', 'Give a number from 1 on.').failure;
  if (spec.eachMachine === true && spec.among?.length !== taskCount)
    return fail('bad-input', `${taskCount} tasks for ${spec.among?.length ?? 0} machines: each must have one`).failure;
  const bytesMax = specBytesMax(spec);
  if (bytesMax > jobSpecBytesMax) {
    return fail(
      'limit-reached',
      `the command, environment and outputs of the job take up to ${bytesMax} bytes; ${jobSpecBytesMax} is the most`,
      'Put long arguments into an input file.',
    ).failure;
  }
  return null;
}

const isWithin = (value: number, least: number, most: number): boolean =>
  Number.isInteger(value) && value >= least && value <= most;

/** Returns the UTF-8 size of the spec's name, arguments, output patterns and environment. */
function specBytesMax(spec: JobSpec): number {
  let bytes = utf8Bytes(spec.name);
  for (const argument of spec.argv) bytes += utf8Bytes(argument);
  for (const glob of spec.outputs) bytes += utf8Bytes(glob);
  for (const [name, value] of Object.entries(spec.env)) bytes += utf8Bytes(name) + utf8Bytes(value);
  return bytes;
}
