import * as z from 'zod/mini';

/** Tasks of earlier jobs that `newOnly` left out of a run: their results count as results of that run. */
export const reusedTasksSchema = z.array(
  z.object({
    job: z.int(),
    /** All of its tasks when absent. */
    tasks: z.optional(z.array(z.int())),
  }),
);
export type ReusedTasks = z.infer<typeof reusedTasksSchema>;

/** A job's position among the steps of its workflow. */
export const workflowSchema = z.object({
  /** The job names of all steps, by which results of earlier runs are recognised. */
  jobNames: z.array(z.string()),
  /** The steps that this job depends on. A step that had nothing new to do has `reused` instead of a job. */
  upstream: z.array(
    z.object({ job: z.optional(z.int()), reused: z.optional(reusedTasksSchema), isGathered: z.boolean() }),
  ),
});
export type Workflow = z.infer<typeof workflowSchema>;
