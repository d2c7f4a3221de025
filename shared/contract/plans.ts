import { eventIterator } from '@orpc/contract';
import * as z from 'zod/mini';
import { jobDependenciesMax, dependencyConditions } from '../domain/job-dependencies.ts';
import { missedRunPolicies, planRunStates, planStates } from '../domain/plan.ts';
import { fencedFields, procedure, textSchema, viewOf, wallTimeSchema } from './common-schemas.ts';
import { answersSchema, questionSchema } from './questions.ts';
import { submissionSchema } from './submission.ts';

/** The maximum number of steps in a workflow. */
export const stepsMax = 100;

const text = (charsMax: number) => z.string().check(z.minLength(1), z.maxLength(charsMax));

export const scheduleTimeSchema = z.object({
  /** `every`: recurring, such as `day at 02:00`, `15 minutes` or a cron expression. `at`: once, such as `tomorrow 7:00`. `watch`: for each new or changed file that matches this pattern. */
  type: z.enum(['every', 'at', 'watch']),
  text: text(4_096),
  /** A name such as Europe/Berlin, or a POSIX rule such as `CET-1CEST,M3.5.0,M10.5.0/3`. */
  timeZone: text(100),
});
export type ScheduleTime = z.infer<typeof scheduleTimeSchema>;

/** For workflow steps: their dependencies, as the user wrote them. */
const dependencyTriggerSchema = z.object({ type: z.literal('after'), text: z.string() });

const stepSchema = z.object({
  /** The id of the workflow's first step. */
  group: z.number(),
  after: z.array(
    z.object({ plan: z.optional(z.number()), job: z.optional(z.number()), end: z.enum(dependencyConditions) }),
  ),
  /** A sentence that says what the step waits for or why it will not run; empty once it runs. */
  waits: textSchema,
  /** The step has `eachResult`, and may still get further jobs. */
  isFeeding: z.optional(z.boolean()),
});

const planRunSchema = z.object({
  /** When the run was due. */
  dueAt: wallTimeSchema,
  state: z.enum(planRunStates),
  /** Null if the run has no job, or none yet. For a workflow, the job that failed, or else the latest. */
  job: z.nullable(z.number()),
  /** A sentence that explains the run's state; normally empty. */
  reason: textSchema,
  /** Whether the user has started the run, with `skein plan now`. */
  isManual: z.optional(z.boolean()),
  /** The run was refused, and the plan has been edited since, so `reason` may no longer apply. */
  isOutdated: z.optional(z.boolean()),
  /** For a `lost` run: the jobs that were given up, each with the time of its last retry before that. */
  lostJobs: z.optional(z.array(z.object({ job: z.number(), retriedAt: z.optional(wallTimeSchema) }))),
  /** Warnings from submitting the job, such as skipped files. */
  warnings: z.optional(z.array(textSchema)),
  /** Remarks on the job's results, such as what a conversion has left out. */
  notices: z.optional(z.array(textSchema)),
});
export type PlanRun = z.infer<typeof planRunSchema>;

const watchFailureSchema = z.object({ file: z.string(), job: z.number(), task: z.number(), reason: textSchema });
export type WatchFailure = z.infer<typeof watchFailureSchema>;

export const planSchema = z.object({
  /** Unique on this machine only. A new plan's is above 900,000,000, and so never a job's id. */
  id: z.number(),
  name: z.string(),
  command: z.string(),
  folder: z.string(),
  when: z.union([scheduleTimeSchema, dependencyTriggerSchema]),
  /** Present for a workflow step. */
  step: z.optional(stepSchema),
  /** For a watched folder: how many files are incomplete or unreadable, which failed, and why it cannot be listed. */
  watch: z.optional(z.object({ waiting: z.number(), failed: z.array(watchFailureSchema), error: textSchema })),
  state: z.enum(planStates),
  /** Why the schedule or watch cannot run now; absent if it can. */
  problem: z.optional(textSchema),
  /** The question for which its job could not be submitted. `plans.answer` answers it. */
  question: z.optional(questionSchema),
  /** Null while the plan is paused and after it has finished. */
  nextAt: z.nullable(wallTimeSchema),
  missed: z.enum(missedRunPolicies),
  /** Whether a run may start while the previous one is still running. */
  overlap: z.boolean(),
  /** Newest first. */
  runs: z.array(planRunSchema),
});
export type Plan = z.infer<typeof planSchema>;

const plansViewSchema = z.object({ plans: z.array(planSchema) });
export type PlansView = z.infer<typeof plansViewSchema>;

export const workflowStepSchema = z.object({
  /** Starts with a letter; may be empty if there is only one step. */
  name: z
    .string()
    .check(
      z.regex(
        /^(?:\p{L}[\p{L}\p{N} _.-]{0,59})?$/u,
        'takes up to 60 letters, digits, spaces and . _ -, and starts with a letter',
      ),
    ),
  submission: submissionSchema,
  after: z._default(z.array(text(100)).check(z.maxLength(jobDependenciesMax)), []),
});

export const namedStepsSchema = z.object({
  /** The name of the workflow. */
  name: z._default(z.string().check(z.maxLength(60)), ''),
  steps: z.array(workflowStepSchema).check(z.minLength(1), z.maxLength(stepsMax)),
});

const scheduleFields = {
  when: scheduleTimeSchema,
  /** What to do with a run that fell due while the machine was off or asleep. */
  missed: z._default(z.enum(missedRunPolicies), 'run'),
  overlap: z._default(z.boolean(), false),
};

const addedSchema = z.object({
  plan: planSchema,
  /** Sentences that describe what would prevent the job from running now or after a restart, or say that start at login was turned on. */
  warnings: z.array(textSchema),
  /** True if the same job was already scheduled for the same times: `plan` is the existing one, and nothing was added. */
  existing: z.optional(z.boolean()),
});

/** Selects a plan by id, by its id less 900,000,000, or by name if the name is unique. */
const selected = z.object({ selector: text(200) });

/** Schedules and workflows: jobs that this machine submits when they are due. */
export const plans = {
  /** Adds a schedule or a watched folder, and turns start at login on unless the user has turned it off. */
  add: procedure
    .input(z.object({ submission: submissionSchema, ...scheduleFields, ...fencedFields }))
    .output(addedSchema),
  /** Like `add`, for a workflow: each run starts its steps, as `follow` does. They cannot depend on jobs. */
  addWorkflow: procedure
    .input(z.object({ ...namedStepsSchema.shape, ...scheduleFields, ...fencedFields }))
    .output(addedSchema),
  /**
   * Changes a schedule or a watched folder. It keeps its number, its runs and the files that it has processed, and stays
   * paused. Without `submission`, only its times change; nothing else can be changed in a schedule that starts a workflow.
   */
  edit: procedure
    .input(
      z.object({ ...selected.shape, submission: z.optional(submissionSchema), ...scheduleFields, ...fencedFields }),
    )
    .output(addedSchema),
  /**
   * Starts a workflow. Each step is submitted with the files as they are when it becomes due. `after`, and `gather` in
   * a submission, refer to steps by name or to jobs and other steps by number: `shrink`, `81`, `shrink:ended`, `81:failed`.
   */
  follow: procedure
    .input(
      z.object({
        ...namedStepsSchema.shape,
        /** Starts the steps even if the same workflow is still running. Otherwise the running steps are returned. */
        overlap: z._default(z.boolean(), false),
        ...fencedFields,
      }),
    )
    .output(z.object({ plans: z.array(planSchema), warnings: z.array(textSchema), going: z.boolean() })),
  /** If this machine's latest submission is a single step: the number of its job, or of its plan while it has none. */
  latest: procedure.output(z.object({ number: z.nullable(z.number()) })),
  /** Returns the next run times of a schedule without creating it. */
  times: procedure.input(scheduleTimeSchema).output(z.object({ next: z.array(wallTimeSchema) })),
  /** Lists this machine's schedules, workflows and watched folders. */
  list: procedure.output(viewOf(plansViewSchema)),
  /** Streams the list of plans whenever it changes. */
  watch: procedure.output(eventIterator(viewOf(plansViewSchema))),
  /** Returns one plan in detail. */
  show: procedure.input(selected).output(
    z.object({
      plan: planSchema,
      submission: submissionSchema,
      /** For a schedule that starts a workflow. `submission` is then that of its first step. */
      workflow: z.optional(namedStepsSchema),
      /** Names the files that a watch leaves out, or says that a schedule keeps the days of an earlier release. */
      warnings: z.optional(z.array(textSchema)),
    }),
  ),
  /** Stops a plan from starting jobs. */
  pause: procedure.input(z.extend(selected, fencedFields)).output(planSchema),
  /** Lets a paused plan start jobs again. */
  resume: procedure.input(z.extend(selected, fencedFields)).output(planSchema),
  /** Submits the plan's job immediately, leaving the plan unchanged. For a workflow, `job` is 0 and `steps` are the started steps. */
  now: procedure
    .input(z.extend(selected, fencedFields))
    .output(z.object({ job: z.number(), steps: z.optional(z.array(planSchema)) })),
  /** Processes the failed files of a watched folder again, as they are now. */
  retry: procedure.input(z.extend(selected, fencedFields)).output(z.object({ retried: z.number() })),
  /**
   * Answers the plan's `question`, and submits a run that waits for that. The plan keeps the answers, and they are remembered for the
   * folder too, except that a wide folder travels. Fails with `precondition-failed` if they are not about its present question.
   */
  answer: procedure.input(z.extend(selected, { answers: answersSchema, ...fencedFields })).output(planSchema),
  /** Removes the plan. Jobs that are already running continue. */
  remove: procedure.input(z.extend(selected, fencedFields)).output(planSchema),
};
