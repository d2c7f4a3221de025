import { eventIterator } from '@orpc/contract';
import * as z from 'zod/mini';
import { jobFields } from '../domain/job-fields.ts';
import { jobDependenciesMax } from '../domain/job-dependencies.ts';
import { requirementsMax } from '../domain/job-requirements.ts';
import {
  assigners,
  argvLengthMax,
  jobPriorities,
  placementPolicies,
  taskMemoryMin,
  taskStates,
} from '../domain/task.ts';
import { nodeRefSchema, procedure, textSchema, viewOf, wallTimeSchema } from './common-schemas.ts';
import { adviceSchema } from './machine-status.ts';
import { copiedFieldSchemas, eachSchema, intInRange, text } from './submission-fields.ts';
import { logChunkSchema, outputCursorSchema, outputSchema, outputStreams } from './task-output.ts';
import { jobStatusSchema, taskStatusSchema } from './task-status.ts';
import { reusedTasksSchema, workflowSchema } from './workflow.ts';
import { interactiveModes } from '../domain/attach.ts';

const listFileSchema = z.object({
  type: z.enum(['lines', 'rows']),
  path: text(4_096),
  encoding: z.optional(text(100)),
  header: z.optional(z.boolean()),
  /** Its lines end with a null byte. */
  null: z.optional(z.boolean()),
});

const projectSchema = z.object({
  workdir: text(4_096),
  setupDir: z.optional(text(4_096)),
  isFiltered: z.optional(z.boolean()),
});
export type Project = z.infer<typeof projectSchema>;

/** A job submission, as built by the submit form and `skein submit`. Paths refer to the submitting machine. */
export const submissionSchema = z.object({
  name: z.optional(text(120)),
  argv: z.array(text(32_768)).check(z.minLength(1), z.maxLength(argvLengthMax)),
  env: z._default(z.record(z.string(), z.string()), {}),
  /** The folder that relative paths and globs are resolved against. */
  cwd: text(4_096),
  /** Files or folders placed into every attempt's folder under their path relative to `cwd`. */
  inputs: z._default(z.array(text(4_096)), []),
  /** Also sends the regular files under `cwd` that the command mentions. The CLI and the UI set this. */
  namedFiles: z.optional(z.boolean()),
  /**
   * Patterns in `.gitignore` syntax. Matching paths are excluded from folders and globs, as are those matched by
   * `.skeinignore` files.
   */
  exclude: z.optional(z.array(text(4_096)).check(z.maxLength(1_000))),
  /** Also excludes `.git` and the files that git ignores. */
  gitignore: z.optional(z.boolean()),
  /**
   * Creates one task per element, which replaces `{}`; the default is a single task. Globs are expanded on the
   * submitting machine. A command over files or lines without a placeholder gets the element as its last argument. More
   * than 100,000 tasks are possible only for lines or a range; they need feature level 32.
   */
  each: z._default(eachSchema, { type: 'once' }),
  /**
   * A local file with the lines or rows for `each`. It is read at submission time, because an earlier workflow step may
   * create it.
   */
  list: z.optional(listFileSchema),
  /** Where `each` and `matrix` were read from, for `jobFiles.reread`. */
  origin: z.optional(
    z.object({
      list: z.optional(listFileSchema),
      jobFile: z.optional(
        z.object({
          path: text(4_096),
          folder: text(4_096),
          step: z.string(),
          values: z.record(z.string(), z.string()),
        }),
      ),
      isPiped: z.optional(z.boolean()),
    }),
  ),
  /** Globs of the result files to return, relative to the attempt's folder; may contain placeholders. */
  outputs: z._default(z.array(text(4_096)), []),
  /**
   * Without `outputs` or `noOutput`, returns the files that tasks created or changed. The command line and the window
   * set this. Needs feature level 34; below it no files are returned, with a warning.
   */
  createdFiles: z.optional(z.boolean()),
  noOutput: z.optional(z.boolean()),
  /** Permission bits to clear on new result files; defaults to the umask of the node process. */
  umask: z.optional(intInRange({ least: 0, most: 0o777 })),
  /** Where outputs go on this machine; default `cwd`. */
  outputFolder: z.optional(text(4_096)),
  /**
   * Whether results overwrite existing files. Otherwise unrelated files keep their names, and results of earlier jobs
   * are renamed to show which job they came from.
   */
  overwrite: z.optional(z.boolean()),
  /**
   * Skips elements for which the same command succeeded in an earlier job of this machine that is still in the log,
   * provided the input files are unchanged and the results still exist. Fails with `already-exists` if no element is
   * left.
   */
  newOnly: z.optional(z.boolean()),
  /**
   * Creates no tasks for files that are results of earlier runs of the same job. Implied by `newOnly`, schedules and
   * steps.
   */
  skipOwnResults: z.optional(z.boolean()),
  /** Runs only the first element, as a trial of the command. */
  firstOnly: z.optional(z.boolean()),
  /**
   * A queue that gets one message per finished task, once its results are in their folder: JSON with `job`, `task`,
   * `element`, `state`, `reason`, `exitCode`, `machine`, and `files` (local paths).
   */
  resultsTo: z.optional(text(200).check(z.minLength(1))),
  /**
   * Jobs that must finish first: `81` must succeed, `81:ended` may end in any way, `81:failed` must not succeed. Needs
   * feature level 32.
   */
  after: z.optional(z.array(text(100)).check(z.maxLength(jobDependenciesMax))),
  /**
   * Succeeded jobs of this machine whose results every task gets as inputs, under the names they were delivered with.
   * `{results}` in the command expands to these names. Fails with `precondition-failed` if the results have not
   * arrived; `plans.follow` waits for them.
   */
  gather: z.optional(z.array(text(200)).check(z.maxLength(jobDependenciesMax))),
  /** For a step of `plans.follow`: one task per result of this earlier step, as soon as it exists. Needs feature level 34. */
  eachResult: z.optional(text(100)),
  /** Filled in by the node for the steps of `plans.follow`. */
  workflow: z.optional(workflowSchema),
  lock: z.optional(text(200)),
  retries: z._default(intInRange(jobFields.retries.kind), 0),
  /**
   * Cancels the remaining tasks after `3 failures`, `10%` (of the tasks failed) or `first success`. Needs feature level
   * 32.
   */
  stopAfter: z.optional(text(40)),
  timeoutMs: z.optional(z.number().check(z.gte(100))),
  /** Name or id of the machine to run on, or a list of allowed machines. A list needs feature level 32. */
  on: z.optional(z.union([text(200), z.array(text(200)).check(z.minLength(1), z.maxLength(100))])),
  /**
   * Requirements on the machine, such as `gpu, ram>=8G, tag:studio, ffmpeg>=6`. Needs feature level 32, as do `notOn`
   * and `prefer`.
   */
  needs: z.optional(text(2_000)),
  /** Names or ids of machines that must not run the job. */
  notOn: z.optional(z.union([text(200), z.array(text(200)).check(z.maxLength(100))])),
  /** Machines to prefer while they have capacity, by name, id or requirements as in `needs`. */
  prefer: z.optional(z.union([text(200), z.array(text(200)).check(z.maxLength(requirementsMax))])),
  /** Defaults to `fastest` from feature level 32, and to `least-loaded` below it. */
  policy: z.optional(z.enum(placementPolicies)),
  slots: z._default(intInRange(jobFields.slots.kind), 1),
  /** Memory per task: a task is placed only where that much is free, and is killed if it uses more. Needs feature level 32. */
  memoryBytes: z.optional(intInRange({ least: taskMemoryMin, most: Number.MAX_SAFE_INTEGER })),
  ...copiedFieldSchemas,
  /** Places the job's waiting tasks before or after those of other jobs. Needs feature level 3. */
  priority: z.optional(z.enum(jobPriorities)),
  /** Which machine assigns the job's tasks to workers; the coordinator by default. Needs feature level 32. */
  assign: z.optional(z.enum(assigners)),
  /** The standard input of every task: a local file, or data streamed with `feed` while it runs. Needs feature level 32. */
  stdin: z.optional(
    z.discriminatedUnion('type', [
      z.object({
        type: z.literal('file'),
        path: text(4_096),
        /** The caller leaves the file as it is until the job has ended, so it need not be copied. */
        stays: z.optional(z.boolean()),
      }),
      z.object({ type: z.literal('fed') }),
    ]),
  ),
  /**
   * `true` sends the repository that contains `cwd`, or else that folder, and runs the command in `cwd`. An object sends `cwd` itself, and
   * names the folders within it in which the command and the set-up run; all other paths are relative to `cwd`. `true` implies
   * `isFiltered`, which leaves out secrets and large items, and makes `{file}` relative to `workdir`.
   */
  project: z.optional(z.union([z.boolean(), projectSchema])),
  /** Connects each task's standard input and output to a client, which must attach to it. */
  interactive: z.optional(z.enum(interactiveModes)),
  /** The caller will read the job's output from the first byte, with `hold`. */
  isFollowed: z.optional(z.boolean()),
  /** Acts like `noCopy` if this machine is short of space for a copy of the inputs. */
  mayReadInPlace: z.optional(z.boolean()),
  /** Cuts files before any task starts, so that the tasks are exactly their pieces, in order. */
  cutFirst: z.optional(z.boolean()),
  /** The input is one piece of a larger one, which the caller has cut itself. */
  isPiece: z.optional(z.boolean()),
  /**
   * The command has no side effects, so a task that fails is tried on another machine. Set for shipped recipes. With
   * `interactive: 'pipe'`, it only lets a task be requeued when memory runs short; the client must then attach again.
   */
  repeatable: z.optional(z.boolean()),
  /** The saved job that this was made from, and the values of its fields, so that the window can open it again. */
  recipe: z.optional(z.object({ name: text(200), title: text(4_096), values: z.record(z.string(), z.string()) })),
  /** A caller-chosen id for following this submission with `reading` and `watchSubmission`. */
  ticket: z.optional(text(100)),
});
export type Submission = z.input<typeof submissionSchema>;

/** The part of a stored submission that links its job to earlier jobs. */
export const lineageSchema = z.object({
  ...z.pick(submissionSchema, { gather: true, workflow: true }).shape,
  reused: z.optional(reusedTasksSchema),
});

/** What another member needs, besides a job's details, to submit a similar job. It has no paths or hooks of the submitter. */
export const jobTemplateSchema = z.object({
  ...copiedFieldSchemas,
  recipe: submissionSchema.shape.recipe,
  /** Absent for a job over files. */
  each: z.optional(eachSchema),
  /** The names of the files and folders that every task got. */
  inputs: submissionSchema.shape.inputs,
});
export type JobTemplate = z.infer<typeof jobTemplateSchema>;

/** A submission with its defaults filled in. */
export type CheckedSubmission = z.output<typeof submissionSchema>;

/** The node turns `true` into an object before it plans a job. */
export const projectOf = ({ project }: Pick<Submission, 'project'>): Project | undefined =>
  typeof project === 'object' ? project : undefined;

/** Progress of a file transfer. The rate is 0 until it is known. */
const transferSchema = z.object({ bytes: z.number(), total: z.number(), bytesPerSecond: z.number() });

const sentFilesSchema = z.array(z.object({ path: z.string(), bytes: z.number() }));

const countsSchema = z.object({
  waiting: z.number(),
  active: z.number(),
  succeeded: z.number(),
  failed: z.number(),
  cancelled: z.number(),
});

export const jobSourceSchema = z.object({
  /** The name of the folder; empty for single files that a browser uploaded. */
  folder: z.string(),
  firstFile: z.string(),
  fileCount: z.number(),
  /** The title of the recipe, unless the user named the job. */
  recipe: z.optional(z.string()),
});
export type JobSource = z.infer<typeof jobSourceSchema>;

export const jobSchema = z.object({
  id: z.number(),
  name: z.string(),
  /** For a job over files that returns files: what it works on. Other members that may read the job learn it a moment later. */
  source: z.optional(jobSourceSchema),
  command: z.string(),
  state: z.enum(taskStates),
  /** What the job is doing. Absent from nodes up to 0.4; see `jobStatusOf`. */
  status: z.optional(jobStatusSchema),
  taskCount: z.number(),
  counts: countsSchema,
  /** How many of the active tasks are on unreachable machines, and may have stopped. Absent for 0. */
  unconfirmed: z.optional(z.number()),
  /** The number of reruns: attempts beyond the first of each task. */
  extraAttempts: z.number(),
  /** Results that were rejected for a stale fencing token. */
  refusedResults: z.number(),
  submitter: nodeRefSchema,
  submittedAt: wallTimeSchema,
  endedAt: z.nullable(wallTimeSchema),
  policy: z.enum(placementPolicies),
  priority: z.optional(z.enum(jobPriorities)),
  /** The job is on hold: none of its tasks start. */
  held: z.optional(z.boolean()),
  /** Skein holds the job until a disk or folder is usable, so it cannot be released. */
  heldAutomatically: z.optional(z.boolean()),
  atOnce: z.optional(z.number()),
  once: z.optional(z.boolean()),
  keepRunning: z.optional(z.boolean()),
  timeoutUsual: z.optional(z.number()),
  private: z.optional(z.boolean()),
  assign: z.optional(z.enum(assigners)),
  /** The `stopAfter` value that the job was submitted with. */
  stopAfter: z.optional(z.string()),
  /** The job's dependencies, such as `81:succeeded`. */
  after: z.optional(z.array(z.string())),
  lock: z.nullable(z.string()),
  /** The machines that run or ran the job's tasks. */
  where: z.array(nodeRefSchema),
  /** One sentence that explains the job's current state. */
  reason: textSchema,
  /** How to resolve the wait that `reason` describes, if possible. */
  hint: z.optional(textSchema),
  /** If no machine may run the waiting tasks: all the steps that let one do so. `hint` says the same in words. */
  advice: z.optional(z.array(adviceSchema)),
  /**
   * On the submitting machine: whether the job would continue without the submitter (`done`), soon will (`copying`), or
   * would not (`needed`).
   */
  handover: z.optional(
    z.object({ state: z.enum(['done', 'copying', 'needed']), words: textSchema, bytesLeft: z.optional(z.number()) }),
  ),
  /** Progress of file transfers to or from the job's workers, if any are known. */
  transfer: z.optional(transferSchema),
  /**
   * Estimated completion time, from the durations of finished tasks and reported progress; absent if there is no
   * estimate.
   */
  endsAt: z.optional(wallTimeSchema),
  /** On the submitting machine: how many tasks' results have been delivered to the folder, and how many are pending. */
  delivery: z.nullable(
    z.object({
      delivered: z.number(),
      pending: z.number(),
      folder: z.string(),
      error: textSchema,
      /** Sentences about results that were stored under an unexpected name. Absent from older nodes. */
      remarks: z.optional(z.array(textSchema)),
      /** Large results that wait on their workers for `results.fetch`, and when the first of them are deleted. */
      deferred: z.optional(
        z.object({
          tasks: z.number(),
          files: z.number(),
          bytes: z.number(),
          on: z.array(nodeRefSchema),
          expiresAt: wallTimeSchema,
        }),
      ),
    }),
  ),
});
export type Job = z.infer<typeof jobSchema>;

export const attemptSchema = z.object({
  number: z.number(),
  node: nodeRefSchema,
  token: z.number(),
  state: z.enum(taskStates),
  assignedAt: wallTimeSchema,
  startedAt: z.nullable(wallTimeSchema),
  endedAt: z.nullable(wallTimeSchema),
  /** Set on a `rejected` attempt that its machine handed back, so that the task could run elsewhere. */
  moved: z.optional(z.boolean()),
  /** The process was stopped because memory ran short, and the task starts over. */
  requeued: z.optional(z.boolean()),
  /** The process ran out of memory alone on the machine with the most room. */
  fitsNowhere: z.optional(z.boolean()),
  /** A description of how the attempt ended: "exit code 137: killed, probably out of memory". */
  outcome: textSchema,
  /** The process's exit code, or the shell's code for a command that cannot start (126, 127). */
  exitCode: z.nullable(z.number()),
  /** The signal that killed the process, such as SIGKILL. */
  signal: z._default(z.nullable(z.string()), null),
  /** The peak memory observed for the process and its descendants. Linux only. */
  peakBytes: z.optional(z.number()),
  reason: textSchema,
});
export type AttemptView = z.infer<typeof attemptSchema>;

export const taskSchema = z.object({
  job: z.number(),
  index: z.number(),
  state: z.enum(taskStates),
  /** What the task is doing. Unlike `reason`, it does not repeat why the whole job waits. Absent from nodes up to 0.4. */
  status: z.optional(taskStatusSchema),
  /** The task's machine is unreachable, so `state` is only the last known one. */
  unconfirmed: z.optional(z.boolean()),
  /** The task has succeeded, but its files are not in their folder yet. Only the submitter knows. */
  undelivered: z.optional(z.boolean()),
  /** The task's file, line or index. Null on machines that do not hold the manifest. */
  label: z.nullable(z.string()),
  /** The task's values from `--each` lists or table columns. */
  parameters: z.optional(z.record(z.string(), z.string())),
  reason: textSchema,
  /** The progress that the task reports with `skein progress`. */
  progress: z.optional(z.object({ percent: z.number(), text: z.string() })),
  attempts: z.array(attemptSchema),
});
export type Task = z.infer<typeof taskSchema>;

export const jobsViewSchema = z.object({ jobs: z.array(jobSchema) });

/** New and changed jobs, and the numbers of jobs that the swarm no longer retains. */
export const jobChangesSchema = z.extend(jobsViewSchema, { gone: z.array(z.number()) });
export type JobChanges = z.infer<typeof jobChangesSchema>;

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

export const jobDetailSchema = z.object({
  job: jobSchema,
  /** What limits the job's speed, in one sentence. */
  bottleneck: z.optional(textSchema),
  /** Present if `race` would make the job faster, or would have. */
  raceHint: z.optional(textSchema),
  /** Once all tasks have succeeded, the machines on which they did. */
  succeededOn: z.optional(z.array(nodeRefSchema)),
  /** Sentences about hooks that have failed, files left in a workspace and, only from `show`, about checkpoints. */
  notices: z.optional(z.array(textSchema)),
  argv: z.array(z.string()),
  env: z.record(z.string(), z.string()),
  outputs: z.array(z.string()),
  createdFiles: z.optional(z.boolean()),
  retries: z.number(),
  timeoutMs: z.nullable(z.number()),
  slots: z.number(),
  cores: z.optional(z.number()),
  memoryBytes: z.optional(z.number()),
  /** The only machines that may run the job; absent if any may. */
  on: z.optional(z.array(nodeRefSchema)),
  /** Each machine has one task. */
  eachMachine: z.optional(z.boolean()),
  /** As in a submission, with machines given by name. Absent if not set. */
  needs: z.optional(z.string()),
  notOn: z.optional(z.array(nodeRefSchema)),
  prefer: z.optional(z.array(z.string())),
  /** The machine whose owner is holding up the job: it could run the job, and no other machine may. */
  owner: z.optional(nodeRefSchema),
  /** The conda packages that the job has pinned. Absent on a machine that does not have its manifest. */
  builds: z.optional(
    z.array(
      z.object({
        platform: z.string(),
        packages: z.array(z.object({ name: z.string(), version: z.string(), build: z.string() })),
      }),
    ),
  ),
  manifest: z.string(),
  tasks: z.array(taskSchema),
  tasksTotal: z.number(),
});
export type JobDetail = z.infer<typeof jobDetailSchema>;

/** The longest timeline window: one week. */
const timelineMinutesMax = 10_080;

/**
 * Every attempt of a job, for a timeline chart. Stored by column, because a list of objects would be several times
 * larger.
 */
export const timelineSchema = z.object({
  machines: z.array(nodeRefSchema),
  /** Parallel arrays with one entry per attempt. */
  attempts: z.object({
    task: z.array(z.number()),
    number: z.array(z.number()),
    /** An index into `machines`. */
    machine: z.array(z.number()),
    state: z.array(z.enum(taskStates)),
    assignedAt: z.array(wallTimeSchema),
    /** Null until the process has started. */
    startedAt: z.array(z.nullable(wallTimeSchema)),
    endedAt: z.array(z.nullable(wallTimeSchema)),
  }),
});
export type Timeline = z.infer<typeof timelineSchema>;

/** The latest attempts of all jobs. `machines` includes machines that ran none. */
export const swarmTimelineSchema = z.extend(timelineSchema, {
  /** The timeline has every attempt that was active since this time, and none that ended earlier. */
  since: wallTimeSchema,
  /** False if there were too many attempts for one response, so the timeline starts later than requested. */
  isWhole: z.boolean(),
  jobs: z.array(z.object({ id: z.number(), name: z.string() })),
  attempts: z.extend(timelineSchema.shape.attempts, { job: z.array(z.number()) }),
});
export type SwarmTimeline = z.infer<typeof swarmTimelineSchema>;

/** Sentences about skipped files and other surprises in a submission. Absent from older nodes. */
const warningsSchema = z.optional(z.array(textSchema));

const submittedSchema = z.object({
  job: z.number(),
  taskCount: z.number(),
  inputBytes: z.number(),
  warnings: warningsSchema,
  /** For a project: the topmost paths that were not sent. */
  unsent: z.optional(z.array(z.string())),
  /** Says that the folder has files which the tasks do not get. */
  unseen: z.optional(textSchema),
  /** The tasks search pieces of one input, and succeed if theirs has no match. */
  isSearch: z.optional(z.boolean()),
  /** Whether `stdin` is forwarded. False while a machine in the swarm runs a version that does not support it. */
  stdin: z.optional(z.boolean()),
});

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
  submit: procedure.input(submissionSchema).output(submittedSchema),
  /**
   * Submits a job that must be private. This is a separate procedure so that an older node process fails, instead of
   * ignoring `private` and exposing the job.
   */
  submitPrivate: procedure.input(submissionSchema).output(submittedSchema),
  /**
   * Streams requests for a job's standard input. For a job submitted with `stdin: fed`: each frame requests the input
   * from `offset`, which the caller supplies with `feed`. The input ends when the subscription does.
   */
  inputWanted: procedure.input(z.object({ job: z.int() })).output(eventIterator(z.object({ offset: z.number() }))),
  /** The top folder of the project that contains `cwd`. */
  findProject: procedure.input(z.object({ cwd: text(4_096) })).output(z.object({ root: z.string() })),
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
      unseen: submittedSchema.shape.unseen,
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
      /** Why no machine can run the job now; absent if one can. */
      obstacle: z.optional(textSchema),
      /** The steps that remove the obstacle. */
      advice: z.optional(z.array(adviceSchema)),
      /** No machine in the swarm, online or offline, meets the job's requirements, so it would wait forever. */
      hopeless: z.optional(z.boolean()),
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
  cancel: procedure.input(z.object({ selector: selectorSchema, reason: z._default(text(400), '') })).output(
    z.object({
      cancelled: z.number(),
      /** Unreachable machines, which may go on running a cancelled task until they are back. */
      mayStillRunOn: z.optional(z.array(nodeRefSchema)),
    }),
  ),
  /** Reruns the failed, cancelled and timed-out tasks of a finished job, or the one selected task. */
  retry: procedure.input(z.object({ selector: selectorSchema })).output(
    z.object({
      retried: z.number(),
      /** The first input files that have changed since the job was submitted. The tasks still get the old ones. */
      changedInputs: changedInputsSchema,
    }),
  ),
  /** The `changedInputs` that `retry` would report, without retrying. */
  previewRetry: procedure
    .input(z.object({ selector: selectorSchema }))
    .output(z.object({ changedInputs: changedInputsSchema })),
  /**
   * Holds or releases a job, and changes its priority. Omitted fields are unchanged, and running tasks continue. Needs
   * feature level 32.
   */
  arrange: procedure
    .input(
      z.object({
        selector: selectorSchema,
        held: z.optional(z.boolean()),
        priority: z.optional(z.enum(['normal', ...jobPriorities])),
      }),
    )
    .output(jobSchema),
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
   * `force`, fails with `precondition-failed` if results have not been delivered. Needs feature level 35.
   */
  remove: procedure
    .input(z.object({ selector: selectorSchema, force: z.optional(z.boolean()) }))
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
  /** For each of the given tasks, returns the line of standard error that explains its failure, if there is one. */
  lastErrors: procedure
    .input(z.object({ selector: selectorSchema, tasks: z.array(z.int()).check(z.maxLength(100)) }))
    .output(z.object({ errors: z.array(z.object({ task: z.number(), text: z.string() })) })),
  /**
   * Lists files that a job wrote but did not return. For a job of this machine that returns no files: the first few
   * files that its tasks created or changed (now deleted with the task folders), and output patterns that would return
   * them.
   */
  unaskedFiles: procedure
    .input(z.object({ selector: selectorSchema }))
    .output(z.object({ files: z.array(z.string()), patterns: z.array(z.string()) })),
};
