import { eventIterator } from '@orpc/contract';
import * as z from 'zod/mini';
import { jobFields } from '../domain/job-fields.ts';
import { afterJobsMax } from '../domain/after-jobs.ts';
import { needsMax } from '../domain/needs.ts';
import {
  assigners,
  commandWordsMax,
  jobPriorities,
  placementPolicies,
  taskMemoryMin,
  taskStates,
} from '../domain/task.ts';
import { nodeRefSchema, procedure, viewOf, wallTimeSchema } from './base.ts';
import { reusedTasksSchema, workflowSchema } from './workflow.ts';

const text = (charsMax: number) => z.string().check(z.maxLength(charsMax));
const countOf = ({ least, most }: { readonly least: number; readonly most: number }) =>
  z.int().check(z.gte(least), z.lte(most));
const digitsSchema = countOf({ least: 0, most: 15 });

/** What the submit form and `skein submit` fill in. Paths are the submitter's own, on this machine. */
export const submissionSchema = z.object({
  name: z.optional(text(120)),
  argv: z.array(text(32_768)).check(z.minLength(1), z.maxLength(commandWordsMax)),
  env: z._default(z.record(z.string(), z.string()), {}),
  /** Folder that relative paths and globs are read against. */
  cwd: text(4_096),
  /** Files or folders placed into every attempt's folder under their path relative to `cwd`. */
  inputs: z._default(z.array(text(4_096)), []),
  /** Also sends the regular files under `cwd` that the command names. The command line and the window set this. */
  namedFiles: z.optional(z.boolean()),
  /** Patterns in the syntax of `.gitignore`: what they match is left out of folders and globs, as is what `.skeinignore` files match. */
  exclude: z.optional(z.array(text(4_096)).check(z.maxLength(1_000))),
  /** Also leaves out what git ignores, and `.git`. */
  gitignore: z.optional(z.boolean()),
  /**
   * One task per element, for which `{}` stands; nothing means one task. Globs are expanded here, on the submitting machine.
   * A command over files or lines that holds no placeholder gets the element as its last argument. More than 100,000 tasks can
   * only be lines or a range; they need feature level 23, and 27 where they bring files back.
   */
  each: z._default(
    z.discriminatedUnion('type', [
      z.object({ type: z.literal('once') }),
      z.object({ type: z.literal('files'), globs: z.array(text(4_096)).check(z.minLength(1)) }),
      z.object({
        type: z.literal('lines'),
        lines: z.array(text(65_536)).check(z.minLength(1), z.maxLength(1_000_000)),
      }),
      z.object({
        type: z.literal('range'),
        from: z.int(),
        to: z.int(),
        step: z._default(z.int().check(z.gte(1)), 1),
        /** `{index}` gets leading zeros up to this width. */
        digits: z.optional(digitsSchema),
      }),
      z.object({
        type: z.literal('numbers'),
        numbers: z.array(z.int()).check(z.minLength(1), z.maxLength(100_000)),
        /** The same for each number. */
        digits: z.optional(z.array(digitsSchema).check(z.maxLength(100_000))),
      }),
      /**
       * One task per row of a table: CSV as spreadsheets save it, JSON Lines or a JSON array of objects. `{column}` stands for
       * a cell. With `header: false` the first row is data too. Needs feature level 4.
       */
      z.object({
        type: z.literal('rows'),
        text: text(33_554_432).check(z.minLength(1)),
        header: z.optional(z.boolean()),
      }),
      /**
       * One task per message that waits in a queue, as its standard input; `{}` is its first line. It is done when its task has
       * succeeded, and goes back when that failed for good or was cancelled. Needs feature level 15.
       */
      z.object({ type: z.literal('messages'), queue: text(200).check(z.minLength(1)) }),
      /**
       * One task for each machine that `on` names, or for all that may run it; `{machine}` is its name. Who is away has its task
       * when it is back. Needs feature level 19.
       */
      z.object({ type: z.literal('machines') }),
    ]),
    { type: 'once' },
  ),
  /** A file of this machine with the lines or rows for `each`, read as the job is submitted: a step before it may have made it. */
  list: z.optional(
    z.object({
      type: z.enum(['lines', 'rows']),
      path: text(4_096),
      encoding: z.optional(text(100)),
      header: z.optional(z.boolean()),
    }),
  ),
  /** Globs, relative to the attempt's folder, of what to bring back; may hold placeholders. */
  outputs: z._default(z.array(text(4_096)), []),
  /**
   * Without `outputs` or `noOutput`, brings back the files that tasks created or changed. The command line and the window set this.
   * Needs feature level 34; below it nothing comes back, with a warning.
   */
  createdFiles: z.optional(z.boolean()),
  noOutput: z.optional(z.boolean()),
  /** Permission bits that new results do not get; by default the umask of the node process. */
  umask: z.optional(countOf({ least: 0, most: 0o777 })),
  /** Where outputs go on this machine; default `cwd`. */
  outputFolder: z.optional(text(4_096)),
  /**
   * Whether outputs take the place of whatever lies there. Otherwise files of others keep their names, and results of
   * earlier jobs get one that says whose they are.
   */
  overwrite: z.optional(z.boolean()),
  /**
   * Leaves out elements with which the same command succeeded in an earlier job of this machine that the log still has, the files
   * being as they were then and the results still there. Fails with `already-exists` when nothing is left.
   */
  newOnly: z.optional(z.boolean()),
  /** Results of earlier runs of the same job get no task of their own. Implied by `newOnly`, schedules and steps. */
  skipOwnResults: z.optional(z.boolean()),
  /** Runs only the first element, to see what the command does with it. */
  firstOnly: z.optional(z.boolean()),
  /**
   * A queue that gets a message for each task that is over, once its results lie in their folder: JSON with `job`, `task`,
   * `element`, `state`, `reason`, `exitCode`, `machine`, and `files`, where these lie on this machine.
   */
  resultsTo: z.optional(text(200).check(z.minLength(1))),
  /** Jobs that must have ended before: `81` with success, `81:ended` in any way, `81:failed` without. Needs feature level 18. */
  after: z.optional(z.array(text(100)).check(z.maxLength(afterJobsMax))),
  /**
   * Jobs of this machine that have succeeded: every task gets their results, under the names with which they came back. `{results}`
   * in the command stands for these names. Fails with `precondition-failed` before they are there; `plans.follow` waits for them.
   */
  gather: z.optional(z.array(text(200)).check(z.maxLength(afterJobsMax))),
  /** Filled in by the node for the steps of `plans.follow`. */
  workflow: z.optional(workflowSchema),
  lock: z.optional(text(200)),
  retries: z._default(countOf(jobFields.retries.kind), 0),
  /** Cancels what is left after `3 failures`, `10%` (of the tasks failed) or `first success`. Needs feature level 17. */
  stopAfter: z.optional(text(40)),
  timeoutMs: z.optional(z.number().check(z.gte(100))),
  /** Name or id of the one machine to run on, or of several: on any of them. Several need feature level 4. */
  on: z.optional(z.union([text(200), z.array(text(200)).check(z.minLength(1), z.maxLength(100))])),
  /** What its machine must have, such as `gpu, ram>=8G, tag:studio, ffmpeg>=6`. Needs feature level 16, as do the next two. */
  needs: z.optional(text(2_000)),
  /** Names or ids of machines that never run it. */
  notOn: z.optional(z.union([text(200), z.array(text(200)).check(z.maxLength(100))])),
  /** Machines by name or id, or what they have, as in `needs`: these come first while they have room. */
  prefer: z.optional(z.union([text(200), z.array(text(200)).check(z.maxLength(needsMax))])),
  /** `fastest` where nothing is said and every machine understands it, which needs feature level 20; else `least-loaded`. */
  policy: z.optional(z.enum(placementPolicies)),
  slots: z._default(countOf(jobFields.slots.kind), 1),
  /**
   * Cores that a task uses: it runs where so many are left. By default one for each of its slots. Needs feature level 22, as does the
   * next.
   */
  cores: z.optional(countOf(jobFields.cores.kind)),
  /** Memory that a task takes: it runs where so much is left, and is ended when it takes more. */
  memoryBytes: z.optional(countOf({ least: taskMemoryMin, most: Number.MAX_SAFE_INTEGER })),
  /** Stops a task that takes so many times as long as such tasks usually do. Needs feature level 20. */
  timeoutUsual: z.optional(countOf(jobFields.timeoutUsual.kind)),
  /** No task whose program may have begun runs again by itself: for what must not happen twice. Needs feature level 20. */
  once: z.optional(z.boolean()),
  /** So many of its tasks run at the same time, on all machines together. Needs feature level 20. */
  atOnce: z.optional(countOf(jobFields.atOnce.kind)),
  /** Its waiting tasks are placed before those of other jobs, or after them. Needs feature level 2. */
  priority: z.optional(z.enum(jobPriorities)),
  /** Only this machine and those that run it are given its files, results and output. Needs feature level 11. */
  private: z.optional(z.boolean()),
  /** Who gives its tasks to machines; the coordinator by default. Needs feature level 11. */
  assign: z.optional(z.enum(assigners)),
  /**
   * What every task reads as its standard input: a file of this machine, or what `feed` brings while it runs. Needs
   * feature level 4.
   */
  stdin: z.optional(
    z.discriminatedUnion('type', [
      z.object({ type: z.literal('file'), path: text(4_096) }),
      z.object({ type: z.literal('fed') }),
    ]),
  ),
  /** Its output will be read from the first byte with `hold`. */
  isFollowed: z.optional(z.boolean()),
  /** Any text of its own, to ask with `reading` how far this submission is. */
  ticket: z.optional(text(100)),
});
export type Submission = z.input<typeof submissionSchema>;

/** The part of a stored submission that links its job to earlier jobs. */
export const lineageSchema = z.object({
  ...z.pick(submissionSchema, { gather: true, workflow: true }).shape,
  reused: z.optional(reusedTasksSchema),
});

/** Defaults filled in. */
export type CheckedSubmission = z.output<typeof submissionSchema>;

/** How far files are on their way. The rate is 0 as long as none is known. */
const transferSchema = z.object({ bytes: z.number(), total: z.number(), bytesPerSecond: z.number() });

const sentFilesSchema = z.array(z.object({ path: z.string(), bytes: z.number() }));

const countsSchema = z.object({
  waiting: z.number(),
  active: z.number(),
  succeeded: z.number(),
  failed: z.number(),
  cancelled: z.number(),
});

export const jobSchema = z.object({
  id: z.number(),
  name: z.string(),
  command: z.string(),
  state: z.enum(taskStates),
  taskCount: z.number(),
  counts: countsSchema,
  /** Attempts beyond the first of each task: how much was run again. */
  extraAttempts: z.number(),
  /** Results that came with a stale token and were refused. */
  refusedResults: z.number(),
  submitter: nodeRefSchema,
  submittedAt: wallTimeSchema,
  endedAt: z.nullable(wallTimeSchema),
  policy: z.enum(placementPolicies),
  priority: z.optional(z.enum(jobPriorities)),
  /** Somebody holds it back: nothing of it begins. */
  held: z.optional(z.boolean()),
  atOnce: z.optional(z.number()),
  once: z.optional(z.boolean()),
  timeoutUsual: z.optional(z.number()),
  private: z.optional(z.boolean()),
  assign: z.optional(z.enum(assigners)),
  /** As in a submission. */
  stopAfter: z.optional(z.string()),
  /** Such as `81:succeeded`. */
  after: z.optional(z.array(z.string())),
  lock: z.nullable(z.string()),
  /** Machines its tasks run or ran on. */
  where: z.array(nodeRefSchema),
  /** Why it stands as it stands, in one sentence. */
  reason: z.string(),
  /** What would end a wait that `reason` describes, where something would. */
  hint: z.optional(z.string()),
  /** On the submitting machine: whether the job would go on without it (`done`), soon will (`copying`), or not (`needed`). */
  handover: z.optional(
    z.object({ state: z.enum(['done', 'copying', 'needed']), words: z.string(), bytesLeft: z.optional(z.number()) }),
  ),
  /** Files on their way to or from the machines that run its tasks, where any are known to be. */
  transfer: z.optional(transferSchema),
  /** About when its last task ends, by how long the others took and what its programs say; absent where nobody can say. */
  endsAt: z.optional(wallTimeSchema),
  /** On the submitting machine: outputs of tasks that are back in the folder, and those still to come. */
  delivery: z.nullable(
    z.object({
      delivered: z.number(),
      pending: z.number(),
      folder: z.string(),
      error: z.string(),
      /** What lies under another name than one would expect, in sentences. Absent from a node of an earlier version. */
      remarks: z.optional(z.array(z.string())),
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
  /** How it ended, in words: "exit code 137: killed, probably out of memory". */
  outcome: z.string(),
  /** What its program ended with, or what a shell answers for a program that cannot start (126, 127). */
  exitCode: z.nullable(z.number()),
  /** The signal that ended its program, such as SIGKILL. */
  signal: z._default(z.nullable(z.string()), null),
  /** The most memory that its program was seen to take at a time, what it had started included. Linux only. */
  peakBytes: z.optional(z.number()),
  reason: z.string(),
});
export type AttemptView = z.infer<typeof attemptSchema>;

export const taskSchema = z.object({
  job: z.number(),
  index: z.number(),
  state: z.enum(taskStates),
  /** What the task is about: its file, line or index. Null on machines that do not hold the manifest. */
  label: z.nullable(z.string()),
  reason: z.string(),
  /** What its program says with `skein progress`. */
  progress: z.optional(z.object({ percent: z.number(), text: z.string() })),
  attempts: z.array(attemptSchema),
});
export type Task = z.infer<typeof taskSchema>;

export const jobsViewSchema = z.object({ jobs: z.array(jobSchema) });

/** Jobs that are new or have changed, and the numbers of those that the swarm no longer remembers. */
export const jobChangesSchema = z.extend(jobsViewSchema, { gone: z.array(z.number()) });
export type JobChanges = z.infer<typeof jobChangesSchema>;

/** A selector as typed: `81`, `81.3`, `last`. */
export const selectorSchema = text(100);

const pageSchema = z.object({
  offset: z._default(z.int().check(z.gte(0)), 0),
  limit: z._default(z.int().check(z.gte(1), z.lte(1_000)), 100),
});

const shownSchema = z.extend(pageSchema, {
  selector: selectorSchema,
  state: z.optional(z.enum(taskStates)),
  /** Tasks that failed come before all others, which follow by their index. */
  failedFirst: z.optional(z.boolean()),
});

export const jobDetailSchema = z.object({
  job: jobSchema,
  argv: z.array(z.string()),
  env: z.record(z.string(), z.string()),
  outputs: z.array(z.string()),
  createdFiles: z.optional(z.boolean()),
  retries: z.number(),
  timeoutMs: z.nullable(z.number()),
  slots: z.number(),
  /** As in a submission. */
  cores: z.optional(z.number()),
  memoryBytes: z.optional(z.number()),
  /** The only machines that may run it; absent where it may run on any. */
  on: z.optional(z.array(nodeRefSchema)),
  /** As in a submission; machines by their names. Absent where there is none. */
  needs: z.optional(z.string()),
  notOn: z.optional(z.array(nodeRefSchema)),
  prefer: z.optional(z.array(z.string())),
  /** The machine whose owner keeps it waiting: no other may run it, and this one could. */
  owner: z.optional(nodeRefSchema),
  manifest: z.string(),
  tasks: z.array(taskSchema),
  tasksTotal: z.number(),
});
export type JobDetail = z.infer<typeof jobDetailSchema>;

export const logChunkSchema = z.object({
  /** Byte offset of `text` in the stream, and of what follows it. */
  offset: z.number(),
  nextOffset: z.number(),
  /** Bytes the stream has so far. */
  totalBytes: z.number(),
  /** Decoded as UTF-8: whatever is none is read in `codePage`, or becomes U+FFFD. Empty where bytes were asked for. */
  text: z.string(),
  /** The bytes unchanged, where `encoding` asks for them. Absent from a node of an earlier version, which answers text. */
  base64: z.optional(z.string()),
  /** The console code page, such as 850, of a Windows machine that ran the task. */
  codePage: z.optional(z.number()),
  /** No more will come. */
  ended: z.boolean(),
  /** Bytes before `text` that were asked for and are not kept. */
  missingBytes: z.number(),
  /** Bytes the program wrote past the limit of what is kept; known once it has ended. */
  droppedBytes: z._default(z.number(), 0),
  /** `worker`: read from the machine that runs it. `tail`: from the copy that the submitter keeps. */
  source: z.enum(['worker', 'tail', 'none']),
});

/** Where reading both output streams goes on: what the last answer said, or nothing for the beginning. */
const outputPlaceSchema = z.object({
  stdout: z._default(countOf({ least: 0, most: Number.MAX_SAFE_INTEGER }), 0),
  stderr: z._default(countOf({ least: 0, most: Number.MAX_SAFE_INTEGER }), 0),
  /** In the file that says which was written to when. */
  order: z._default(countOf({ least: 0, most: Number.MAX_SAFE_INTEGER }), 0),
});

const outputStreams = ['stdout', 'stderr'] as const;

export const outputSchema = z.object({
  /** In the order in which they were written, as far as that is known; otherwise standard output first. */
  parts: z.array(
    z.object({
      stream: z.enum(outputStreams),
      /** Bytes before `text` that are not kept. */
      missingBytes: z.number(),
      text: z.string(),
    }),
  ),
  next: outputPlaceSchema,
  /** Bytes of all that was asked for so far. */
  totalBytes: z.number(),
  /** No more will come. */
  ended: z.boolean(),
  /** As in `readLog`, of both together. */
  droppedBytes: z.number(),
  source: z.enum(['worker', 'tail', 'none']),
});
export type Output = z.infer<typeof outputSchema>;

/** A week. */
const timelineMinutesMax = 10_080;

/** Every attempt of a job, for a picture of it. By columns: a list of objects would be several times as long. */
export const timelineSchema = z.object({
  machines: z.array(nodeRefSchema),
  /** One entry of each for every attempt. */
  attempts: z.object({
    task: z.array(z.number()),
    number: z.array(z.number()),
    /** The place of its machine in `machines`. */
    machine: z.array(z.number()),
    state: z.array(z.enum(taskStates)),
    assignedAt: z.array(wallTimeSchema),
    /** Null before its program runs. */
    startedAt: z.array(z.nullable(wallTimeSchema)),
    endedAt: z.array(z.nullable(wallTimeSchema)),
  }),
});
export type Timeline = z.infer<typeof timelineSchema>;

/** The latest attempts of all jobs. Machines that ran none are there, too. */
export const swarmTimelineSchema = z.extend(timelineSchema, {
  /** Every attempt that went on since then is there, and none that ended before. */
  since: wallTimeSchema,
  /** False: there were more than one answer has, so that it begins later than was asked for. */
  isWhole: z.boolean(),
  jobs: z.array(z.object({ id: z.number(), name: z.string() })),
  attempts: z.extend(timelineSchema.shape.attempts, { job: z.array(z.number()) }),
});
export type SwarmTimeline = z.infer<typeof swarmTimelineSchema>;

/** What is left out of the files of a submission, or may surprise, in sentences. Absent from a node of an earlier version. */
const warningsSchema = z.optional(z.array(z.string()));

const submittedSchema = z.object({
  job: z.number(),
  taskCount: z.number(),
  inputBytes: z.number(),
  warnings: warningsSchema,
  /** Whether `stdin` is passed on: not while a machine of the swarm is of a version that cannot. */
  stdin: z.optional(z.boolean()),
});

export const tasks = {
  submit: procedure.input(submissionSchema).output(submittedSchema),
  /**
   * The same for a job that must be private. A node process from before an update would pass over `private` and show the job to
   * everybody: it does not know this procedure.
   */
  submitPrivate: procedure.input(submissionSchema).output(submittedSchema),
  /**
   * For a job submitted with `stdin: fed`: each frame asks for the part of its input that begins at `offset`, which is
   * given with `feed`. The input ends when the subscription does.
   */
  inputWanted: procedure.input(z.object({ job: z.int() })).output(eventIterator(z.object({ offset: z.number() }))),
  feed: procedure
    .input(
      z.object({
        job: z.int(),
        offset: z.int().check(z.gte(0)),
        base64: text(2_097_152),
        /** Nothing comes after it. */
        ended: z._default(z.boolean(), false),
      }),
    )
    .output(z.object({})),
  /** How much of the input of a submission is read; null before and after. */
  reading: procedure.input(z.object({ ticket: text(100) })).output(z.object({ transfer: z.nullable(transferSchema) })),
  /** Every task that `submit` would make, with its command and files. Of more than 100,000 tasks only the first are listed. */
  dryRun: procedure.input(submissionSchema).output(
    z.object({
      taskCount: z.number(),
      inputBytes: z.number(),
      warnings: z.array(z.string()),
      /** Sent to every task. */
      files: sentFilesSchema,
      tasks: z.array(z.object({ label: z.string(), argv: z.array(z.string()), files: sentFilesSchema })),
      /** Where results would go; null for a job that brings back no files. */
      resultsFolder: z.nullable(z.string()),
    }),
  ),
  /** What `submit` would do, without doing it: how many tasks, their first labels, bytes to move, machines that match. */
  preview: procedure.input(submissionSchema).output(
    z.object({
      taskCount: z.number(),
      inputBytes: z.number(),
      warnings: warningsSchema,
      first: z.array(z.object({ label: z.string(), argv: z.array(z.string()) })),
      machines: z.array(z.object({ node: nodeRefSchema, able: z.boolean(), reason: z.string() })),
      /** Why no machine may run it now; absent where one may. */
      obstacle: z.optional(z.string()),
      /** No machine of the swarm has what it needs, here or away: it would wait for ever. */
      hopeless: z.optional(z.boolean()),
    }),
  ),
  list: procedure.output(viewOf(jobsViewSchema)),
  watch: procedure.output(eventIterator(viewOf(jobsViewSchema))),
  /** For whoever keeps the list: all jobs in portions, the newest first, and then only what changes. */
  watchChanges: procedure.output(eventIterator(viewOf(jobChangesSchema))),
  show: procedure.input(shownSchema).output(viewOf(jobDetailSchema)),
  /** `attached`: cancels the job if the caller goes away before its first task has started. */
  watchOne: procedure
    .input(z.extend(shownSchema, { attached: z.optional(z.boolean()) }))
    .output(eventIterator(viewOf(jobDetailSchema))),
  timeline: procedure.input(z.object({ selector: selectorSchema })).output(timelineSchema),
  /** What ran on which machine in the last minutes. */
  swarmTimeline: procedure
    .input(z.object({ minutes: z._default(z.int().check(z.gte(1), z.lte(timelineMinutesMax)), 60) }))
    .output(swarmTimelineSchema),
  cancel: procedure
    .input(z.object({ selector: selectorSchema, reason: z._default(text(400), '') }))
    .output(z.object({ cancelled: z.number() })),
  /** A finished job again: `failed` only its failed, cancelled and timed-out tasks; otherwise the one selected task. */
  retry: procedure.input(z.object({ selector: selectorSchema })).output(
    z.object({
      retried: z.number(),
      /** The first input files that have changed since the job was submitted. The tasks still get the old ones. */
      changedInputs: z.optional(z.object({ paths: z.array(z.string()), count: z.number() })),
    }),
  ),
  /**
   * Holds a job back or lets it go on, and changes its place among others; what is not said stays. What runs goes on. Needs feature
   * level 20.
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
  /** A job of this machine as it was asked for, to be submitted again; null where that is not known. */
  asked: procedure
    .input(z.object({ selector: selectorSchema }))
    .output(z.object({ submission: z.nullable(submissionSchema) })),
  explain: procedure.input(z.object({ selector: selectorSchema })).output(
    z.object({
      sentence: z.string(),
      machines: z.array(
        z.object({
          node: nodeRefSchema,
          verdict: z.string(),
          eligible: z.boolean(),
          /** When a task would be done there, its wait included, by how long such tasks took. */
          doneInMs: z.optional(z.number()),
          /** How far it is from the task, from 0 to 1, where each task belongs to the nearest machine. */
          distance: z.optional(z.number()),
        }),
      ),
      history: z.array(z.string()),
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
        /** What programs write need not be text: `base64` brings it unchanged. */
        encoding: z._default(z.enum(['text', 'base64']), 'text'),
        /** Waits up to this long for bytes after `offset` before answering. */
        waitMs: z._default(z.int().check(z.gte(0), z.lte(20_000)), 0),
        /**
         * Drops nothing after `offset` while the task runs: where more is written than is kept, its program waits for this
         * reader. One that does not ask for a minute is taken to be gone.
         */
        hold: z._default(z.boolean(), false),
      }),
    )
    .output(logChunkSchema),
  /** What one attempt (default: the latest) wrote to both streams, or one of them, from `from` on. */
  readOutput: procedure
    .input(
      z.object({
        selector: selectorSchema,
        attempt: z.optional(z.int()),
        only: z.optional(z.enum(outputStreams)),
        from: z._default(outputPlaceSchema, { stdout: 0, stderr: 0, order: 0 }),
        /** Of each stream. */
        bytesMax: z._default(z.int().check(z.gte(1), z.lte(1_048_576)), 65_536),
        /** Waits up to this long for more before answering. */
        waitMs: z._default(z.int().check(z.gte(0), z.lte(20_000)), 0),
      }),
    )
    .output(outputSchema),
  /** The line by which each of these tasks of a job says on standard error why it failed, where there is one. */
  lastErrors: procedure
    .input(z.object({ selector: selectorSchema, tasks: z.array(z.int()).check(z.maxLength(100)) }))
    .output(z.object({ errors: z.array(z.object({ task: z.number(), text: z.string() })) })),
  /**
   * What the programs of a job of this machine made or changed though it brings nothing back: the first files, which are gone with the
   * folders of their tasks, and output patterns that would bring them.
   */
  unaskedFiles: procedure
    .input(z.object({ selector: selectorSchema }))
    .output(z.object({ files: z.array(z.string()), patterns: z.array(z.string()) })),
};
