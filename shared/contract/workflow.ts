import * as z from 'zod/mini';
import { handOnModes } from '../domain/task.ts';

/** Tasks of earlier jobs that `newOnly` left out of a run: their results count as results of that run. */
export const reusedTasksSchema = z.array(
  z.object({
    job: z.int(),
    /** Identifies the job in the submitter's ledger, which outlasts the list of jobs. */
    run: z.optional(z.string()),
    /** Where the ledger has these tasks. Only the first element has it. */
    work: z.optional(z.object({ command: z.string(), folder: z.string() })),
    /** All of its tasks when absent. */
    tasks: z.optional(z.array(z.int())),
  }),
);
export type ReusedTasks = z.infer<typeof reusedTasksSchema>;

const handedFilesSchema = z.optional(
  z.array(
    z.object({
      path: z.string(),
      hash: z.string().check(z.regex(/^[0-9a-f]{64}$/)),
      at: z.int(),
      bytes: z.int(),
      mode: z.int(),
      modifiedMs: z.nullable(z.number()),
    }),
  ),
);

/** A job's position among the steps of its workflow. */
export const workflowSchema = z.object({
  /** The job names of all steps, by which results of earlier runs are recognised. */
  jobNames: z.array(z.string()),
  /** The steps that this job depends on. A step that had nothing new to do has `reused` instead of a job. */
  upstream: z.array(
    z.object({ job: z.optional(z.int()), reused: z.optional(reusedTasksSchema), isGathered: z.boolean() }),
  ),
  handOn: z.optional(z.enum(handOnModes)),
  /** When this run of the workflow began. The results of the latest run keep the plain names. */
  startedAt: z.optional(z.number()),
  /** Results of earlier steps that are on their workers: those that get a task each, and those that every task gets. */
  each: handedFilesSchema,
  gathered: handedFilesSchema,
});
export type Workflow = z.infer<typeof workflowSchema>;
