import * as z from 'zod/mini';
import type { TaskState } from '../domain/task.ts';
import { textSchema } from './common-schemas.ts';

/** What a task or job is doing. A job, or a file in pieces, that has not ended shows the first kind that any of its tasks has. */
export const taskStatusKinds = [
  'running',
  'installing',
  'preparing',
  'fetching',
  'delivering',
  'suspended',
  'unreachable',
  'queued',
  'held',
  'waiting',
  'undelivered',
  'failed',
  'timed-out',
  'cancelled',
  'succeeded',
] as const;
export type TaskStatusKind = (typeof taskStatusKinds)[number];

/** Unlike `state`, which is the last step in the log, `running` means that the task's process runs now. */
export const taskStatusSchema = z.object({ kind: z.enum(taskStatusKinds), text: textSchema });
export type TaskStatus = z.infer<typeof taskStatusSchema>;

export const jobStatusSchema = z.extend(taskStatusSchema, {
  /** The tasks that have not ended. `starting` ones are installing, preparing or fetching; `waiting` includes queued and held. */
  counts: z.object({
    running: z.number(),
    starting: z.number(),
    delivering: z.number(),
    suspended: z.number(),
    unreachable: z.number(),
    waiting: z.number(),
  }),
  /** The ids of the machines on which its processes run now. */
  runningOn: z.array(z.string()),
  /** Also those on which its tasks are starting, suspended or returning results. */
  activeOn: z.array(z.string()),
});
export type JobStatus = z.infer<typeof jobStatusSchema>;

/** The swarm's unfinished tasks for a summary, in which starting and suspended ones count as waiting. */
export function taskTotalsOf({
  byStatus,
}: {
  readonly byStatus?: JobStatus['counts'] | undefined;
}): Omit<JobStatus['counts'], 'starting' | 'suspended'> {
  if (byStatus === undefined) return { running: 0, waiting: 0, delivering: 0, unreachable: 0 };
  const { starting, suspended, ...totals } = byStatus;
  return { ...totals, waiting: totals.waiting + starting + suspended };
}

const renamedStates = {
  assigned: 'queued',
  uploading: 'delivering',
  unknown: 'unreachable',
  lost: 'unreachable',
  rejected: 'waiting',
} as const;
const isRenamed = (state: TaskState): state is keyof typeof renamedStates => state in renamedStates;

/** The status of a task or job of which only the `state` is known. */
export const kindOfState = (state: TaskState): TaskStatusKind => (isRenamed(state) ? renamedStates[state] : state);
