import * as z from 'zod/mini';
import { fencedFields, nodeRefSchema, procedure, textSchema } from './common-schemas.ts';
import { taskStates } from '../domain/task.ts';
import { taskStatusSchema } from './task-status.ts';

/** The URL path for browser downloads of results; append the ticket from `results.download`. */
export const resultPath = '/api/result/';

const selector = z.string().check(z.maxLength(100));

/** Identifies one result file by its task and the path at which the task wrote it. */
const resultRefSchema = z.object({
  selector,
  task: z.int().check(z.gte(0)),
  path: z.string().check(z.minLength(1), z.maxLength(4_096)),
});
export type ResultRef = z.infer<typeof resultRefSchema>;

export const resultSchema = z.object({
  task: z.number(),
  path: z.string(),
  /** The path relative to the job's results folder. */
  name: z.string(),
  /** The absolute path on this machine; empty if the file is on another machine. */
  place: z.string(),
  bytes: z.number(),
  /** `changed`: modified since it arrived. `gone`: moved or deleted. */
  state: z.enum(['there', 'changed', 'gone']),
  /** The file is `changed` or `gone` because undo has taken this result back. */
  isUndone: z.optional(z.boolean()),
});
export type ResultFile = z.infer<typeof resultSchema>;

export const resultPageSchema = z.object({
  files: z.array(resultSchema),
  /** The start of the next page; null at the end. */
  next: z.nullable(z.number()),
  /** From another machine: more results may still arrive there. */
  isIncomplete: z.optional(z.boolean()),
});
export type ResultPage = z.infer<typeof resultPageSchema>;

export const inputFileSchema = z.object({
  name: z.string(),
  bytes: z.number(),
  /** Of a file in pieces: the task that decides `state`. */
  task: z.number(),
  state: z.enum(taskStates),
  status: z.pick(taskStatusSchema, { kind: true }),
  percent: z.optional(z.number()),
  /** The names of the machines that are working on it. */
  machines: z.array(z.string()),
  results: z.array(resultSchema),
});
export type InputFile = z.infer<typeof inputFileSchema>;

/** Selects one file, or all of a job's results as one archive. */
export const resultSelectionSchema = z.union([resultRefSchema, z.strictObject({ selector })]);
export type ResultSelection = z.infer<typeof resultSelectionSchema>;

const changeRequestSchema = z.object({
  selector,
  /** The caller's absolute path. If the job's folder has been renamed, it is looked for here and in the folders above. */
  cwd: z.optional(z.string()),
  /** Only reports what would be done. */ dryRun: z.optional(z.boolean()),
});

/** The most files that each list of a report has. */
export const reportedFilesMax = 1_000;

export const changeActions = ['create', 'replace', 'delete', 'rename'] as const;

const changeReportSchema = z.object({
  job: z.number(),
  folder: z.string(),
  /** What was done, by path within the folder. The path of a folder ends with a slash. A rename has the new path in `to`. */
  files: z.array(z.object({ path: z.string(), action: z.enum(changeActions), to: z.optional(z.string()) })),
  fileCount: z.number(),
  /** What was left as it is. `reason` is a code such as `changed` or `expired`. */
  left: z.array(z.object({ path: z.string(), reason: z.string(), why: textSchema })),
  leftCount: z.number(),
});
export type ChangeReportView = z.infer<typeof changeReportSchema>;

/** The result files of jobs, whether they were delivered to this machine or to another member. */
export const results = {
  /** Lists result files. `from` is an offset into the tasks that produced results. */
  list: procedure.input(z.object({ selector, from: z._default(z.int().check(z.gte(0)), 0) })).output(
    z.extend(resultPageSchema, {
      /** Null if the results are not on this machine. */
      folder: z.nullable(z.string()),
      /** The machine that holds the results, if it is not this one. */
      at: z.optional(nodeRefSchema),
      /** Whether `reveal` is available: the results are here, and this machine has a desktop. */
      canReveal: z.optional(z.boolean()),
    }),
  ),
  /** For a job with a `source`: one page of its input files in natural order, each with its progress and its results. */
  byInput: procedure.input(z.object({ selector, from: z._default(z.int().check(z.gte(0)), 0) })).output(
    z.object({
      files: z.array(inputFileSchema),
      /** The submitter did not answer, so the files have only their names and states. */
      lacksResults: z.optional(z.boolean()),
    }),
  ),
  /** Reads part of a result file. */
  read: procedure
    .input(
      z.extend(resultRefSchema, {
        offset: z._default(z.int().check(z.gte(0)), 0),
        bytesMax: z._default(z.int().check(z.gte(1), z.lte(1_048_576)), 65_536),
      }),
    )
    .output(z.object({ base64: z.string(), totalBytes: z.number() })),
  /** Starts downloading the results in `delivery.deferred` of a job of this machine. Follow the job to see them arrive. */
  fetch: procedure.input(z.object({ selector })).output(z.object({ job: z.number(), tasks: z.number() })),
  /** Carries out the edits, renames and deletions of a finished job of this machine, or takes back `undo`. With `force`, also where the files have changed since. Safe to repeat. */
  apply: procedure
    .input(z.extend(changeRequestSchema, { force: z.optional(z.boolean()), ...fencedFields }))
    .output(changeReportSchema),
  /** Puts the folder of a finished job of this machine back as it was, except for files that have changed since. Safe to repeat. Without `selector`, each call takes back the latest change in `cwd` that is still in effect. */
  undo: procedure
    .input(z.extend(changeRequestSchema, { selector: z.optional(selector), ...fencedFields }))
    .output(changeReportSchema),
  /** Opens the folder with a job's results in this machine's file manager. */
  reveal: procedure.input(z.object({ selector })).output(z.object({})),
  /** Returns a ticket for `resultPath` that works without authentication for a few minutes. */
  download: procedure.input(resultSelectionSchema).output(z.object({ ticket: z.string() })),
};
