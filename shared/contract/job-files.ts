import * as z from 'zod/mini';
import { missedRunPolicies } from '../domain/plan.ts';
import { english } from '../language/message.ts';
import { msg } from '../language/msg.ts';
import { fencedFields, nodeRefSchema, procedure, textSchema, wallTimeSchema } from './common-schemas.ts';
import { workflowStepSchema, scheduleTimeSchema } from './plans.ts';
import { submissionSchema } from './submission.ts';

/** The schedule of a job that does not run immediately, in the submitter's local time. */
const deferralSchema = z.object({
  when: z.pick(scheduleTimeSchema, { type: true, text: true }),
  missed: z._default(z.enum(missedRunPolicies), 'run'),
  overlap: z._default(z.boolean(), false),
});

/** A template field of a job file, filled in before the job runs: `{width}` is replaced by its value. */
const templateFieldSchema = z.object({
  name: z.string(),
  /** A sentence that describes what to enter. */
  about: z.string(),
  /** The default value; null if the field is required. */
  value: z.nullable(z.string()),
  /** The default in the window, if it differs. */
  windowValue: z.optional(z.string()),
  /** The values that the window offers. The command line accepts others too. */
  choices: z.optional(z.array(z.object({ value: z.string(), label: z.string() }))),
  /** The field is part of the job's `each-file` pattern, so dropped files replace it. */
  selectsFiles: z.optional(z.boolean()),
});
export type TemplateField = z.infer<typeof templateFieldSchema>;

const savedJobSchema = z.object({
  name: z.string(),
  /** The heading of the job's card in the window. */
  title: z.optional(z.string()),
  /** The job runs once per file, so it can be used on dropped files. */
  takesFiles: z.optional(z.boolean()),
  /** A one-sentence description of the job. */
  about: z.string(),
  fields: z.array(templateFieldSchema),
  /** The file extensions that the job is typically used on, such as `jpg`; none if it suits any file or takes no files. */
  endings: z.optional(z.array(z.string())),
  /** The programs that its `uses` names. */
  programs: z.optional(z.array(z.string())),
  text: z.string(),
  /** The machine that saved the job; null for built-in jobs. */
  by: z.nullable(nodeRefSchema),
  at: z.nullable(wallTimeSchema),
});
export type SavedJob = z.infer<typeof savedJobSchema>;

const savedName = z
  .string()
  .check(z.regex(/^[\p{L}\p{N}][\p{L}\p{N} _.-]{0,59}$/u, { error: () => english(msg('input.savedJobName')) }));

/** Job files in YAML or JSON, whose keys are the long flags of `skein submit`. */
export const jobFiles = {
  /** Parses a job file. Fails with `bad-input`, naming the line. */
  read: procedure
    .input(
      z.object({
        /** At most 4 MiB. Longer lists belong in a separate file. */
        text: z.string(),
        /** The folder that relative paths are resolved against. */
        folder: z.string().check(z.maxLength(4_096)),
        /** `folder` takes the place of an absolute `cwd`, also in the paths within that. */
        replacesCwd: z.optional(z.boolean()),
        /** The name of the job file in error messages. */
        name: z.optional(z.string().check(z.maxLength(4_096))),
        /** Replaces the command of the file's only step. */
        argv: z.optional(submissionSchema.shape.argv),
        /** Values for template fields, overriding their defaults. */
        values: z._default(z.record(z.string(), z.string().check(z.maxLength(4_096))), {}),
      }),
    )
    .output(
      z.object({
        /** The name of the workflow that the steps belong to. */
        name: z.string(),
        /** Either one unnamed step, or several steps to pass to `plans.follow`. */
        steps: z.array(workflowStepSchema),
        later: z.optional(deferralSchema),
        /** About lines that probably do not mean what their author thinks. */
        warnings: z.optional(z.array(textSchema)),
      }),
    ),
  /** Gives an earlier submission the tasks that its list and its job file define now. A warning says if it keeps the old ones. */
  reread: procedure
    .input(z.object({ submission: submissionSchema }))
    .output(z.object({ submission: submissionSchema, warnings: z.array(textSchema) })),
  /** Serialises a job to a job file that `read` accepts. */
  write: procedure
    .input(z.object({ submission: submissionSchema, later: z.optional(deferralSchema) }))
    .output(z.object({ text: z.string() })),
  /** Lists the jobs saved in the swarm and the built-in ones, by name. */
  saved: procedure.output(z.object({ jobs: z.array(savedJobSchema) })),
  /**
   * Saves a job file under a name for all machines. Unless `replace` is set, fails with `already-exists` if another
   * machine has saved a different one under that name. Unless `shareSecrets` is set, other machines get it without its webhook
   * and the variables that look like secrets.
   */
  save: procedure
    .input(
      z.object({
        name: savedName,
        text: z.string(),
        replace: z._default(z.boolean(), false),
        shareSecrets: z.optional(z.boolean()),
        /** Leaves out the job's folders on this machine. Fails with `bad-input` if it needs files outside its `cwd`. */
        isPortable: z.optional(z.boolean()),
        /** Saves nothing, and answers with `inTheWay`, if another job has the name and its text is not `agreedText`. */
        askFirst: z.optional(z.boolean()),
        agreedText: z.optional(z.string()),
        ...fencedFields,
      }),
    )
    .output(
      z.object({
        warnings: z.optional(z.array(textSchema)),
        /** The saved job that is now gone, or the built-in one that is now hidden. */
        replaced: z.optional(savedJobSchema),
        /** Only with `askFirst`: nothing was saved, because it would replace this job. */
        inTheWay: z.optional(savedJobSchema),
      }),
    ),
  /** Removes a saved job from the swarm. */
  forget: procedure.input(z.object({ name: savedName, ...fencedFields })).output(z.object({})),
};
