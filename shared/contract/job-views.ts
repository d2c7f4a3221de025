import * as z from 'zod/mini';
import { assigners, jobPriorities, placementPolicies, taskStates } from '../domain/task.ts';
import { failureSchema, nodeRefSchema, textSchema, wallTimeSchema } from './common-schemas.ts';
import { adviceSchema } from './machine-status.ts';
import { answerNameSchema, taskQuestionSchema } from './questions.ts';
import { jobStatusSchema, taskStatusSchema } from './task-status.ts';

/** Progress of a file transfer. The rate is 0 until it is known. */
export const transferSchema = z.object({ bytes: z.number(), total: z.number(), bytesPerSecond: z.number() });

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
  /** What the job is doing. */
  status: jobStatusSchema,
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
  /** When a retry last started the job again after its end. */
  retriedAt: z.optional(wallTimeSchema),
  endedAt: z.nullable(wallTimeSchema),
  policy: z.enum(placementPolicies),
  priority: z.optional(z.enum(jobPriorities)),
  /** The job is on hold: none of its tasks start. */
  held: z.optional(z.boolean()),
  /** Skein holds the job until a disk or folder is usable, so it cannot be released. */
  heldAutomatically: z.optional(z.boolean()),
  atOnce: z.optional(z.number()),
  /** The queue whose messages the tasks process. */
  queue: z.optional(z.string()),
  once: z.optional(z.boolean()),
  keepRunning: z.optional(z.boolean()),
  timeoutUsual: z.optional(z.number()),
  private: z.optional(z.boolean()),
  /** Only the submitter and, unless the job is `private`, admins can read its results and output. */
  restricted: z.optional(z.boolean()),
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
  /** On the submitting machine: the question for which a task waits. */
  question: z.optional(taskQuestionSchema),
  /** There too: a task has failed because nobody could answer. The hint has the command that lets the next run go on. */
  unanswered: z.optional(failureSchema),
  /** How to resolve the wait that `reason` describes, if possible. */
  hint: z.optional(textSchema),
  /** If no machine may run the waiting tasks: all the steps that let one do so. `hint` says the same in words. */
  advice: z.optional(z.array(adviceSchema)),
  /**
   * On the submitting machine: whether the job would continue without the submitter (`done`), soon will (`copying`), or
   * would not (`needed`).
   */
  handover: z.optional(
    z.object({
      state: z.enum(['done', 'copying', 'needed']),
      words: textSchema,
      bytesLeft: z.optional(z.number()),
      /** With `done`, if the tasks fetch files on demand: what they have. One that opens another file waits for the submitter. */
      sentAhead: z.optional(z.enum(['named', 'project'])),
      /** Whether a new job that sends the project ahead could take over the unfinished tasks. */
      maySendFolder: z.optional(z.boolean()),
    }),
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
      /** If results have gone outside `folder`: the first six folders that have got any, which may include it. */
      places: z.optional(z.array(z.string())),
      error: textSchema,
      /** Sentences about results that were stored under an unexpected name. */
      remarks: z.array(textSchema),
      /** The commands have succeeded, and the job has failed because some of their changes are not made here. */
      isUnfinished: z.optional(z.boolean()),
      /** If the job has failed only because new ignored results wait for `results.apply`: the patterns that ignore them. */
      heldPatterns: z.optional(z.array(z.object({ folder: z.string(), line: z.string() }))),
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

/** How long a job has taken, or has been going at `now`. After a retry, the time before it does not count. */
export const elapsedMs = (job: Pick<Job, 'submittedAt' | 'retriedAt' | 'endedAt'>, now: number): number =>
  (job.endedAt ?? now) - (job.retriedAt ?? job.submittedAt);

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
  signal: z.nullable(z.string()),
  /** The peak memory observed for the process and its descendants. Linux only. */
  peakBytes: z.optional(z.number()),
  reason: textSchema,
});
export type AttemptView = z.infer<typeof attemptSchema>;

export const taskSchema = z.object({
  job: z.number(),
  index: z.number(),
  state: z.enum(taskStates),
  /** What the task is doing. Unlike `reason`, it does not repeat why the whole job waits. */
  status: taskStatusSchema,
  /** The task's machine is unreachable, so `state` is only the last known one. */
  unconfirmed: z.optional(z.boolean()),
  /** The task has succeeded, but its files are not in their folder yet. Only the submitter knows. */
  undelivered: z.optional(z.boolean()),
  /** The task's file, line or index. Null on machines that do not hold the manifest. */
  label: z.nullable(z.string()),
  /** The values of `--each` that tell apart the tasks of one file or line. */
  combination: z.optional(z.array(z.string())),
  /** The task's values from `--each` lists or table columns. */
  parameters: z.optional(z.record(z.string(), z.string())),
  reason: textSchema,
  /** The progress that the task reports with `skein progress`. */
  progress: z.optional(z.object({ percent: z.number(), text: z.string() })),
  attempts: z.array(attemptSchema),
});
export type Task = z.infer<typeof taskSchema>;

const failureCauseSchema = z.object({
  /** The last error line of the first task, or else how that task ended. */
  text: textSchema,
  /** `text` with “…” for the words that differ between the tasks, such as their items; absent if none differ. */
  commonText: z.optional(z.string()),
  firstTask: z.number(),
  taskCount: z.number(),
  /** The first few items that failed, and how many there are. The pieces of a file count as one. */
  names: z.array(z.string()),
  nameCount: z.number(),
  machines: z.array(nodeRefSchema),
  /** Present if `text` is the program's own line. For `isUnreadable`, see `tasks.lastErrors`. */
  exit: z.optional(z.object({ code: z.number(), outcome: textSchema, isUnreadable: z.boolean() })),
});
export type FailureCause = z.infer<typeof failureCauseSchema>;

export const failureSummarySchema = z.object({
  /** The ten most frequent causes, the most frequent first. */
  causes: z.array(failureCauseSchema),
  /** How many tasks have failed for further causes. */
  otherTasks: z.number(),
  /** Not all error lines and names could be read in time. Asking again continues with the rest. */
  isIncomplete: z.boolean(),
});
export type FailureSummary = z.infer<typeof failureSummarySchema>;

export const jobsViewSchema = z.object({ jobs: z.array(jobSchema) });

/** New and changed jobs, and the numbers of jobs that the swarm no longer retains. */
export const jobChangesSchema = z.extend(jobsViewSchema, { gone: z.array(z.number()) });
export type JobChanges = z.infer<typeof jobChangesSchema>;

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
  /** On the submitter: the remembered answers that have kept files from tasks, each with the one of `notices` that says so. */
  refusals: z.optional(z.array(z.object({ notice: textSchema, folder: z.string(), answer: answerNameSchema }))),
  /** On the submitter: the first few files that tasks have fetched on demand, and the number and size of all. */
  fetched: z.optional(z.object({ paths: z.array(z.string()), count: z.number(), bytes: z.number() })),
  /** On the submitter: the first few files that exist and were kept from tasks which wanted them, and their number. */
  withheld: z.optional(
    z.object({ files: z.array(z.object({ path: z.string(), reason: textSchema })), count: z.number() }),
  ),
  /** Present if this machine may not read the job's results and output: a sentence that says who can. */
  unreadable: z.optional(textSchema),
  argv: z.array(z.string()),
  env: z.record(z.string(), z.string()),
  /** The names of further variables, whose values only the submitter shows. */
  hiddenVariables: z.optional(z.array(z.string())),
  /** The names of the submitter's variables that only the tasks on its own machine get. */
  stayedVariables: z.optional(z.array(z.string())),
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
