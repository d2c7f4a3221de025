import { eventIterator } from '@orpc/contract';
import * as z from 'zod/mini';
import { jobPriorities, taskStates } from '../domain/task.ts';
import { fencedFields, nodeRefSchema, procedure, textSchema, viewOf } from './common-schemas.ts';
import {
  transferSchema,
  jobSchema,
  jobsViewSchema,
  jobChangesSchema,
  failureSummarySchema,
  jobDetailSchema,
  timelineSchema,
  swarmTimelineSchema,
} from './job-views.ts';
import { adviceSchema } from './machine-status.ts';
import { listedAnswersSchema, questionSchema } from './questions.ts';
import { text } from './submission-fields.ts';
import { submissionSchema, jobTemplateSchema } from './submission.ts';
import { logChunkSchema, outputCursorSchema, outputSchema, outputStreams } from './task-output.ts';

/** A job or task selector: `81`, `81.3` or `last`. */
export const selectorSchema = text(100);

const pageSchema = z.object({
  offset: z._default(z.int().check(z.gte(0)), 0),
  limit: z._default(z.int().check(z.gte(1), z.lte(1_000)), 100),
});

const showInputSchema = z.extend(pageSchema, {
  selector: selectorSchema,
  state: z.optional(z.enum(taskStates)),
  /** Lists failed tasks first, then the others by index. */
  failedFirst: z.optional(z.boolean()),
  /** With `failedFirst`: the tasks that are on a machine come next. */
  activeNext: z.optional(z.boolean()),
});

/** The longest timeline window: one week. */
const timelineMinutesMax = 10_080;

const sentFilesSchema = z.array(z.object({ path: z.string(), bytes: z.number() }));

/** Sentences about skipped files and other surprises in a submission. */
const warningsSchema = z.array(textSchema);

const submittedSchema = z.object({
  job: z.number(),
  taskCount: z.number(),
  inputBytes: z.number(),
  warnings: warningsSchema,
  /** The tasks run in a worker's copy of the whole project, also if only an answer or `skein.yaml` has said so. */
  runsInWorkspace: z.optional(z.boolean()),
  /** The port that the task listens on, which may come from `skein.yaml`. */
  port: z.optional(z.number()),
  /** The tasks search pieces of one input, and succeed if theirs has no match. */
  isSearch: z.optional(z.boolean()),
  /** Whether `stdin` is forwarded. */
  stdin: z.optional(z.boolean()),
});

/** Present if an admin has changed the job of another machine. */
const submittedBy = z.optional(nodeRefSchema);

const firstPathsSchema = z.object({ paths: z.array(z.string()), count: z.number() });
const changedInputsSchema = z.optional(firstPathsSchema);

const downloadOfferSchema = z.object({
  name: z.string(),
  /** An estimate. */
  bytes: z.number(),
  machines: z.array(nodeRefSchema),
  /** Without the download, the job cannot run. */
  isRequired: z.boolean(),
});
export type DownloadOffer = z.infer<typeof downloadOfferSchema>;

export const tasks = {
  /** Submits a job. */
  submit: procedure.input(z.extend(submissionSchema, fencedFields)).output(submittedSchema),
  /** The same as `submit` with `private`. */
  submitPrivate: procedure.input(z.extend(submissionSchema, fencedFields)).output(submittedSchema),
  /**
   * Streams requests for a job's standard input. For a job submitted with `stdin: fed`: each frame requests the input
   * from `offset`, which the caller supplies with `feed`. The input ends when the subscription does.
   */
  inputWanted: procedure.input(z.object({ job: z.int() })).output(eventIterator(z.object({ offset: z.number() }))),
  /** The top folder of the project that contains `cwd`. */
  findProject: procedure.input(z.object({ cwd: text(4_096) })).output(z.object({ root: z.string() })),
  /** The remembered answers that count for a job which is submitted in `cwd`: those of its repository, or else of that folder. */
  answers: procedure.input(z.object({ cwd: text(4_096) })).output(listedAnswersSchema),
  /** Supplies part of a job's standard input. */
  feed: procedure
    .input(
      z.object({
        job: z.int(),
        offset: z.int().check(z.gte(0)),
        base64: text(2_097_152),
        /** Marks the last chunk of the input. */
        ended: z._default(z.boolean(), false),
      }),
    )
    .output(z.object({})),
  /**
   * Streams the progress of a submission. Subscribe to this before `submit`, to know which job may exist if the node
   * dies. The first frame is null and confirms the subscription. The second has the job's number, and is sent before
   * the job is stored.
   */
  watchSubmission: procedure
    .input(z.object({ ticket: text(100) }))
    .output(eventIterator(z.object({ job: z.nullable(z.number()) }))),
  /** Returns how much of a submission's input has been read; null before reading starts and after it ends. */
  reading: procedure.input(z.object({ ticket: text(100) })).output(z.object({ transfer: z.nullable(transferSchema) })),
  /**
   * The questions for which `submit` fails with `needs-answer`. `files.storeAnswers` answers them. Answers can lead to further
   * questions: the project may have ignored files or secrets.
   */
  questions: procedure.input(submissionSchema).output(z.object({ questions: z.array(questionSchema) })),
  /** Every task that `submit` would make, with its command and files. Of more than 100,000 tasks only the first are listed. */
  dryRun: procedure.input(submissionSchema).output(
    z.object({
      taskCount: z.number(),
      inputBytes: z.number(),
      warnings: z.array(textSchema),
      /** The shared input files, which are sent to every task. */
      files: sentFilesSchema,
      tasks: z.array(z.object({ label: z.string(), argv: z.array(z.string()), files: sentFilesSchema })),
      /** The destination of the results; null for a job that returns no files. */
      resultsFolder: z.nullable(z.string()),
    }),
  ),
  /** A preview of `submit`: the task count, the first labels, the bytes to transfer and the matching machines. */
  preview: procedure.input(submissionSchema).output(
    z.object({
      taskCount: z.number(),
      inputBytes: z.number(),
      warnings: warningsSchema,
      /** The files that would be sent, and for a project the topmost paths that would not. */
      sent: z.optional(firstPathsSchema),
      unsent: z.optional(firstPathsSchema),
      first: z.array(z.object({ label: z.string(), argv: z.array(z.string()) })),
      machines: z.array(
        z.object({
          node: nodeRefSchema,
          able: z.boolean(),
          reason: textSchema,
          /** The job's executables that the machine lacks, if any. `ffmpeg[libx264]` means that only this feature is missing. */
          missing: z.optional(z.array(z.string())),
        }),
      ),
      /** Programs that `download` would get for machines that lack them. */
      offer: z.optional(downloadOfferSchema),
      /** Files outside `cwd` that another member has found the job to need. They must be named in `inputs`. */
      withheld: z.optional(z.array(z.string())),
      /** Whether the inputs that the tasks delete or rename would be deleted or renamed here too. */
      changesOriginals: z.optional(z.boolean()),
      /** Why no machine can run the job now; absent if one can. */
      obstacle: z.optional(textSchema),
      /** The steps that remove the obstacle. */
      advice: z.optional(z.array(adviceSchema)),
      /** No machine in the swarm, online or offline, meets the job's requirements, so it would wait forever. */
      hopeless: z.optional(z.boolean()),
      /** None of the machines that may run the job now has its program, so it would fail rather than wait. */
      lacksProgram: z.optional(z.boolean()),
    }),
  ),
  /** Lists the retained jobs. */
  list: procedure.output(viewOf(jobsViewSchema)),
  /** Streams the list of jobs whenever it changes. */
  watch: procedure.output(eventIterator(viewOf(jobsViewSchema))),
  /** For clients that maintain their own job list: streams all jobs in batches, newest first, and then only changes. */
  watchChanges: procedure.output(eventIterator(viewOf(jobChangesSchema))),
  /** Returns a job with its tasks and their attempts. */
  show: procedure.input(showInputSchema).output(viewOf(jobDetailSchema)),
  /**
   * Streams a job whenever it changes. With `attached`, the job is cancelled if the caller disconnects before the first
   * task has started. With that or `awaited`, a drain of this machine waits for the caller.
   */
  watchOne: procedure
    .input(
      z.extend(showInputSchema, {
        attached: z.optional(z.boolean()),
        awaited: z.optional(z.boolean()),
        /** Whether the caller asks its user the job's `question`. If false, a question fails its task, unless another caller can. */
        canAnswer: z.optional(z.boolean()),
        /** For a reader that only waits: a frame a second, without `bottleneck` until the end, which arrives at once. */
        brief: z.optional(z.boolean()),
      }),
    )
    .output(eventIterator(viewOf(jobDetailSchema))),
  /** Returns when and where the attempts of a job ran. */
  timeline: procedure.input(z.object({ selector: selectorSchema })).output(timelineSchema),
  /** The attempts that ran on each machine in the last `minutes` minutes. */
  swarmTimeline: procedure
    .input(z.object({ minutes: z._default(z.int().check(z.gte(1), z.lte(timelineMinutesMax)), 60) }))
    .output(swarmTimelineSchema),
  /** Cancels a job, or one of its tasks. */
  cancel: procedure
    .input(z.object({ selector: selectorSchema, reason: z._default(text(400), ''), ...fencedFields }))
    .output(
      z.object({
        cancelled: z.number(),
        /** The job that the selector stood for. */
        job: z.optional(z.object({ id: z.number(), name: z.string() })),
        submittedBy,
        /** Unreachable machines, which may go on running a cancelled task until they are back. */
        mayStillRunOn: z.optional(z.array(nodeRefSchema)),
        /** On the submitting machine: the subfolder in which the files of one of the running tasks will arrive, if it has written any. */
        partialResultsIn: z.optional(z.string()),
      }),
    ),
  /**
   * Stops a job's tasks on this machine, whoever submitted it. Those that may be repeated go to other machines. Another
   * member's job stays away until `policy.answer` allows it.
   */
  stopHere: procedure
    .input(z.object({ selector: selectorSchema, ...fencedFields }))
    .output(z.object({ stopped: z.number() })),
  /** Reruns the failed, cancelled and timed-out tasks of a finished job, or the one selected task. */
  retry: procedure.input(z.object({ selector: selectorSchema, ...fencedFields })).output(
    z.object({
      retried: z.number(),
      submittedBy,
      /** The first input files that have changed since the job was submitted. The tasks still get the old ones. */
      changedInputs: changedInputsSchema,
    }),
  ),
  /** The `changedInputs` that `retry` would report, without retrying. */
  previewRetry: procedure.input(z.object({ selector: selectorSchema })).output(
    z.object({
      changedInputs: changedInputsSchema,
      /** The latest job that was submitted for this job's failed tasks, with `failedOf`. */
      rerunAs: z.optional(z.number()),
    }),
  ),
  /** Holds or releases a job, and changes its priority. Omitted fields are unchanged, and running tasks continue. */
  arrange: procedure
    .input(
      z.object({
        selector: selectorSchema,
        held: z.optional(z.boolean()),
        priority: z.optional(z.enum(['normal', ...jobPriorities])),
        ...fencedFields,
      }),
    )
    .output(z.extend(jobSchema, { submittedBy })),
  /** Returns the original submission of a job of this machine, for resubmitting; null if it is not known. */
  asked: procedure.input(z.object({ selector: selectorSchema })).output(
    z.object({
      submission: z.nullable(submissionSchema),
      /** The files are copies that a browser uploaded, so later changes to the originals are not in them. */
      isUpload: z.optional(z.boolean()),
      /** For a job of another machine, if that answers and this one may read the job. */
      template: z.optional(jobTemplateSchema),
    }),
  ),
  /**
   * Removes a finished job of this machine from all lists, and deletes what its tasks printed. Delivered files stay. Without
   * `force`, fails with `precondition-failed` if results have not been delivered.
   */
  remove: procedure
    .input(z.object({ selector: selectorSchema, force: z.optional(z.boolean()), ...fencedFields }))
    .output(z.object({ job: z.number() })),
  /** Searches the input files of this machine's last 1,000 jobs over files. Returns up to 20 jobs, newest first. */
  findByFile: procedure
    .input(z.object({ text: text(200).check(z.minLength(1)) }))
    .output(z.object({ matches: z.array(z.object({ job: z.number(), file: z.string() })) })),
  /** Explains why a task waits, or why it runs where it does. */
  explain: procedure.input(z.object({ selector: selectorSchema })).output(
    z.object({
      sentence: textSchema,
      machines: z.array(
        z.object({
          node: nodeRefSchema,
          verdict: textSchema,
          eligible: z.boolean(),
          /** Estimated time until a task would finish on this machine, including waiting, based on similar tasks. */
          doneInMs: z.optional(z.number()),
          /**
           * The machine's distance from the task, from 0 to 1, under the policy that assigns each task to the nearest
           * machine.
           */
          distance: z.optional(z.number()),
        }),
      ),
      history: z.array(textSchema),
    }),
  ),
  /** Part of one output stream of one attempt (default: the latest), by byte offset. */
  readLog: procedure
    .input(
      z.object({
        selector: selectorSchema,
        attempt: z.optional(z.int()),
        stream: z.enum(['stdout', 'stderr']),
        offset: z._default(z.number().check(z.gte(0)), 0),
        bytesMax: z._default(z.int().check(z.gte(1), z.lte(1_048_576)), 65_536),
        /** Output may be binary: `base64` returns it unchanged. */
        encoding: z._default(z.enum(['text', 'base64']), 'text'),
        /** Waits up to this long for bytes after `offset` before answering. */
        waitMs: z._default(z.int().check(z.gte(0), z.lte(20_000)), 0),
        /**
         * Applies backpressure: nothing after `offset` is dropped while the task runs, and at the retention limit the
         * process waits for this reader. A reader that makes no request for a minute is considered gone.
         */
        hold: z._default(z.boolean(), false),
      }),
    )
    .output(logChunkSchema),
  /** Reads both output streams (or `only` one) of an attempt (default: the latest), starting at `from`. */
  readOutput: procedure
    .input(
      z.object({
        selector: selectorSchema,
        attempt: z.optional(z.int()),
        only: z.optional(z.enum(outputStreams)),
        from: z._default(outputCursorSchema, { stdout: 0, stderr: 0, order: 0 }),
        /** The limit per stream. */
        bytesMax: z._default(z.int().check(z.gte(1), z.lte(1_048_576)), 65_536),
        /** Waits up to this long for more output before returning. */
        waitMs: z._default(z.int().check(z.gte(0), z.lte(20_000)), 0),
      }),
    )
    .output(outputSchema),
  /**
   * Tells a pool how many workers to stop. For the Python pool whose workers are the tasks of `jobs`: how many should
   * exit on each machine so that other jobs get their turn, if they have more calls to run (`busy`) and if they have
   * none (`idle`).
   */
  giveWay: procedure
    .input(z.object({ jobs: z.array(z.int()).check(z.maxLength(1_000)) }))
    .output(z.object({ machines: z.array(z.object({ node: nodeRefSchema, busy: z.number(), idle: z.number() })) })),
  /**
   * For each of the given tasks, returns the line of standard error that explains its failure, if there is one.
   * `isUnreadable`: with this line, a known program reports an input that is damaged or of the wrong kind.
   */
  lastErrors: procedure
    .input(z.object({ selector: selectorSchema, tasks: z.array(z.int()).check(z.maxLength(100)) }))
    .output(
      z.object({
        errors: z.array(z.object({ task: z.number(), text: z.string(), isUnreadable: z.optional(z.boolean()) })),
      }),
    ),
  /** Sums up all failed tasks of a job by cause, each with its items and machines. */
  failures: procedure.input(z.object({ selector: selectorSchema })).output(failureSummarySchema),
  /**
   * Lists files that a job wrote but did not return. For a job of this machine that returns no files: the first few
   * files that its tasks created or changed (now deleted with the task folders), output patterns that would return
   * them, and the first inputs that the tasks deleted or renamed there.
   */
  unaskedFiles: procedure
    .input(z.object({ selector: selectorSchema }))
    .output(
      z.object({ files: z.array(z.string()), patterns: z.array(z.string()), deleted: z.optional(z.array(z.string())) }),
    ),
};
