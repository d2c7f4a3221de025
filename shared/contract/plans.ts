import { eventIterator } from '@orpc/contract';
import * as z from 'zod/mini';
import { afterJobsMax, jobEnds } from '../domain/after-jobs.ts';
import { missedRuns, planRunStates, planStates } from '../domain/plan.ts';
import { procedure, viewOf, wallTimeSchema } from './base.ts';
import { submissionSchema } from './tasks.ts';

/** Steps that may belong together. */
const stepsMax = 100;

const text = (charsMax: number) => z.string().check(z.minLength(1), z.maxLength(charsMax));

export const planTimeSchema = z.object({
  /** `every`: again and again, such as `day at 02:00`, `15 minutes` or a cron line. `at`: once, such as `tomorrow 7:00`. */
  type: z.enum(['every', 'at']),
  text: text(200),
  /** A name such as Europe/Berlin, or a POSIX rule such as `CET-1CEST,M3.5.0,M10.5.0/3`. */
  timeZone: text(100),
});
export type PlanTime = z.infer<typeof planTimeSchema>;

/** For steps: what they follow, as it was said. */
const turnSchema = z.object({ type: z.literal('after'), text: z.string() });

const stepSchema = z.object({
  /** The number of the first of the steps that belong together. */
  group: z.number(),
  after: z.array(z.object({ plan: z.optional(z.number()), job: z.optional(z.number()), end: z.enum(jobEnds) })),
  /** What it waits for, or why it does not run, in a sentence; empty once it does. */
  waits: z._default(z.string(), ''),
});

const planRunSchema = z.object({
  /** When its turn was. */
  dueAt: wallTimeSchema,
  state: z.enum(planRunStates),
  /** Null where there is none, or none yet. */
  job: z.nullable(z.number()),
  /** Whatever is to be said of it, in a sentence; empty as a rule. */
  reason: z.string(),
  /** Those of its submission, such as files that were left out. */
  warnings: z.optional(z.array(z.string())),
});
export type PlanRun = z.infer<typeof planRunSchema>;

export const planSchema = z.object({
  /** Of this machine. */
  id: z.number(),
  name: z.string(),
  command: z.string(),
  folder: z.string(),
  when: z.union([planTimeSchema, turnSchema]),
  /** For a job that follows others. */
  step: z.optional(stepSchema),
  state: z.enum(planStates),
  /** Null while it is paused, and when it is over. */
  nextAt: z.nullable(wallTimeSchema),
  missed: z.enum(missedRuns),
  /** A run begins also while the one before goes on. */
  overlap: z.boolean(),
  /** The newest first. */
  runs: z.array(planRunSchema),
});
export type Plan = z.infer<typeof planSchema>;

const plansViewSchema = z.object({ plans: z.array(planSchema) });
export type PlansView = z.infer<typeof plansViewSchema>;

export const followingSchema = z.object({
  /** Begins with a letter; may be empty for one alone. */
  name: z.string().check(z.regex(/^(?:\p{L}[\p{L}\p{N} _.-]{0,59})?$/u)),
  submission: submissionSchema,
  after: z._default(z.array(text(100)).check(z.maxLength(afterJobsMax)), []),
});

/** Its number, or its name where no other has it. */
const selected = z.object({ selector: text(200) });

/** Jobs that this machine submits when their time comes. */
export const plans = {
  add: procedure
    .input(
      z.object({
        submission: submissionSchema,
        when: planTimeSchema,
        /** What becomes of a run whose time came while the machine was off or asleep. */
        missed: z._default(z.enum(missedRuns), 'run'),
        overlap: z._default(z.boolean(), false),
      }),
    )
    .output(
      z.object({
        plan: planSchema,
        /** What would be in its way now, in sentences. */
        warnings: z.array(z.string()),
        /** The same job was already planned for the same times: `plan` is that one, and nothing was added. */
        existing: z.optional(z.boolean()),
      }),
    ),
  /**
   * Jobs one after the other, each with the files as they are when its turn comes. A step follows others by their names, or jobs by
   * their numbers, and so does `gather` in its submission: `shrink`, `81`, `shrink:ended`, `81:failed`.
   */
  follow: procedure
    .input(
      z.object({
        /** What they belong to. */
        name: z._default(z.string().check(z.maxLength(60)), ''),
        steps: z.array(followingSchema).check(z.minLength(1), z.maxLength(stepsMax)),
        /** Begins them also while the same steps are still going. Otherwise these are the answer. */
        overlap: z._default(z.boolean(), false),
      }),
    )
    .output(z.object({ plans: z.array(planSchema), warnings: z.array(z.string()), going: z.boolean() })),
  /** The next times, without planning anything. */
  times: procedure.input(planTimeSchema).output(z.object({ next: z.array(wallTimeSchema) })),
  list: procedure.output(viewOf(plansViewSchema)),
  watch: procedure.output(eventIterator(viewOf(plansViewSchema))),
  show: procedure.input(selected).output(z.object({ plan: planSchema, submission: submissionSchema })),
  pause: procedure.input(selected).output(planSchema),
  resume: procedure.input(selected).output(planSchema),
  /** Submits its job at once, whatever the time; the plan stays as it is. */
  now: procedure.input(selected).output(z.object({ job: z.number() })),
  /** What runs already goes on. */
  remove: procedure.input(selected).output(planSchema),
};
