import * as z from 'zod/mini';
import { jobFields, type JobFieldName } from '../domain/job-fields.ts';
import { jobDependenciesMax } from '../domain/job-dependencies.ts';
import { requirementsMax } from '../domain/job-requirements.ts';
import { argvLengthMax, jobPriorities, placementPolicies, taskMemoryMin } from '../domain/task.ts';
import { copiedFieldSchemas, eachSchema, intInRange, text } from './submission-fields.ts';
import { answersSchema } from './questions.ts';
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
  /** Only in what releases up to 0.8 have stored: the project's secrets were not sent. See `formats/stored-submission.ts`. */
  isFiltered: z.optional(z.boolean()),
  /** Every workspace of the project is emptied before it is next used. */
  isFresh: z.optional(z.boolean()),
});
export type Project = z.infer<typeof projectSchema>;

/** What a job keeps of the environment in which it was submitted. */
const surroundingsSchema = z.object({
  timeZone: text(200),
  /** The variables that choose the locale, such as `LANG`. Without them, tasks have the locale of their machine. */
  locale: z.optional(z.record(z.string(), z.string())),
  /** The variables that were set for the command. Their values hold no placeholders, and the job's own `env` wins. */
  env: z.record(z.string(), z.string()),
  /** Variables that may be the session's and not the command's. A machine whose owner allows no variables leaves them out. */
  optionalEnv: z.record(z.string(), z.string()),
  /**
   * The command's program comes from the Python environment `folder`, which is activated, or which the command names by its path.
   * With `isIndirect` it comes from elsewhere, but may start those of the activated environment.
   */
  activated: z.optional(
    z.object({
      program: z.string(),
      folder: z.string(),
      isByPath: z.optional(z.boolean()),
      isIndirect: z.optional(z.boolean()),
    }),
  ),
  /** The names of the login environment's variables that the caller had. Tasks on this machine get them. */
  loginNames: z.optional(z.array(z.string())),
  /** Those of them that other machines do not get, apart from those that describe this one. */
  stayedVariables: z.optional(z.array(z.string())),
  /** Where the caller's shell finds the command's program, if that is a folder of the user's own, such as `~/bin/tool`. */
  programInHome: z.optional(z.string()),
  /** By name, the paths below the home of the command's programs for which no worker may run another. */
  ownPrograms: z.optional(z.record(z.string(), z.string())),
});
export type Surroundings = z.infer<typeof surroundingsSchema>;

const deliveryOptionsSchema = z.object({
  /** False renames an earlier result, instead of replacing it. */
  replacesEarlierResults: z.optional(z.boolean()),
  /** False leaves alone the inputs that were read from another folder, even with `apply`. */
  changesOriginals: z.optional(z.boolean()),
  /** True writes a project's edits and named outputs over its files, even with `apply: false`. */
  editsProject: z.optional(z.boolean()),
  /** True leaves very large results on their worker until `results.fetch`, unless `outputs` names them. */
  defersLargeResults: z.optional(z.boolean()),
});
export type DeliveryOptions = z.infer<typeof deliveryOptionsSchema>;

/** A job submission, as built by the submit form and `skein submit`. Paths refer to the submitting machine. */
export const submissionSchema = z.object({
  name: z.optional(text(120)),
  /** May be empty for a project whose `skein.yaml` has a command. */
  argv: z.array(text(32_768)).check(z.maxLength(argvLengthMax)),
  env: z._default(z.record(z.string(), z.string()), {}),
  /**
   * The caller's whole environment, which the command line and the libraries send. The job gets its time zone, and the variables
   * that differ from the user's login environment or that the command names, unless they describe this machine or look like secrets.
   */
  callerEnv: z.optional(z.record(z.string(), z.string())),
  /** The caller shows the output on a terminal, so Python prints each line at once. */
  isOnTerminal: z.optional(z.boolean()),
  /** Filled in by the node, from `callerEnv`. */
  surroundings: z.optional(surroundingsSchema),
  /** The folder that relative paths and globs are resolved against. */
  cwd: text(4_096),
  /** Files or folders placed into every attempt's folder under their path relative to `cwd`. */
  inputs: z._default(z.array(text(4_096)), []),
  /** Also sends the regular files under `cwd` that the command mentions. True by default. */
  namedFiles: z.optional(z.boolean()),
  /**
   * Waits briefly for input files that may still be being written. The command line and the window set this. A program
   * usually writes its inputs just before it submits them, and need not wait.
   */
  awaitsWriters: z.optional(z.boolean()),
  /**
   * Patterns in `.gitignore` syntax. Matching paths are excluded from folders and globs, as are those matched by
   * `.skeinignore` files.
   */
  exclude: z.optional(z.array(text(4_096)).check(z.maxLength(1_000))),
  /** `.git` and the files that git ignores stay here, except those that `inputs` names. */
  gitignore: z.optional(z.boolean()),
  /**
   * Answers about which files travel, which count before those that are remembered for the folder. The node fills them in when
   * it stores a plan. With this field, a secret that it does not list stays here without a question.
   */
  answers: z.optional(answersSchema),
  /**
   * No question, remembered answer or `skein.yaml` adds to what the options select. Paths in the command that leave the folder are
   * the worker's, and the files that git ignores in a project stay here.
   */
  fixedInputs: z.optional(z.boolean()),
  /** Files that look like secrets travel without a question, except those that only the command names. */
  sendsSecrets: z.optional(z.boolean()),
  /** Exceptions to how results are delivered. The node sets them for what releases up to 0.8 have stored. */
  delivery: z.optional(deliveryOptionsSchema),
  /**
   * Creates one task per element, which replaces `{}`; the default is a single task. Globs are expanded on the
   * submitting machine. A command over files or lines without a placeholder gets the element as its last argument. More
   * than 100,000 tasks are possible only for lines or a range.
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
      /** The pattern of the watch that has found the files of `each`. */
      watch: z.optional(text(4_096)),
    }),
  ),
  /** Globs of the result files to return, relative to the attempt's folder; may contain placeholders. */
  outputs: z._default(z.array(text(4_096)), []),
  /** Without `outputs` or `noOutput`, returns the files that tasks created or changed. True by default. */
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
   * Runs only the elements whose tasks failed or were cancelled in this earlier job of this machine. If such a line or row is no
   * longer listed, the new ones of the list run instead. Fails with `already-exists` if no task has failed.
   */
  failedOf: z.optional(intInRange({ least: 0, most: Number.MAX_SAFE_INTEGER })),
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
   * Jobs that must finish first: `81` must succeed, `81:ended` may end in any way, `81:failed` must not succeed. Fails with
   * `results-pending` while one may still change this job's files; `plans.follow` waits for that.
   */
  after: z.optional(z.array(text(100)).check(z.maxLength(jobDependenciesMax))),
  /**
   * Succeeded jobs of this machine whose results every task gets as inputs, under the names they were delivered with.
   * `{results}` in the command expands to these names. Fails with `precondition-failed` if the results have not
   * arrived; `plans.follow` waits for them.
   */
  gather: z.optional(z.array(text(200)).check(z.maxLength(jobDependenciesMax))),
  /** For a step of `plans.follow`: one task per result of this earlier step, as soon as it exists. */
  eachResult: z.optional(text(100)),
  /** Filled in by the node for the steps of `plans.follow`. */
  workflow: z.optional(workflowSchema),
  lock: z.optional(text(200)),
  retries: z.optional(intInRange(jobFields.retries.kind)),
  /** Cancels the remaining tasks after `3 failures`, `10%` (of the tasks failed) or `first success`. */
  stopAfter: z.optional(text(40)),
  timeoutMs: z.optional(z.number().check(z.gte(100))),
  /** Name or id of the machine to run on, or a list of allowed machines. */
  on: z.optional(z.union([text(200), z.array(text(200)).check(z.minLength(1), z.maxLength(100))])),
  /** Requirements on the machine, such as `gpu, ram>=8G, tag:studio, ffmpeg>=6`. */
  needs: z.optional(text(2_000)),
  /** Names or ids of machines that must not run the job. */
  notOn: z.optional(z.union([text(200), z.array(text(200)).check(z.maxLength(100))])),
  /** Machines to prefer while they have capacity, by name, id or requirements as in `needs`. */
  prefer: z.optional(z.union([text(200), z.array(text(200)).check(z.maxLength(requirementsMax))])),
  /** Defaults to `fastest`. */
  policy: z.optional(z.enum(placementPolicies)),
  slots: z.optional(intInRange(jobFields.slots.kind)),
  /** Memory per task: a task is placed only where that much is free, and is killed if it uses more. */
  memoryBytes: z.optional(intInRange({ least: taskMemoryMin, most: Number.MAX_SAFE_INTEGER })),
  ...copiedFieldSchemas,
  /** Places the job's waiting tasks before or after those of other jobs. */
  priority: z.optional(z.enum(jobPriorities)),
  /** Which machine assigns the job's tasks to workers; the coordinator by default. */
  assign: z.optional(z.enum(jobFields.assign.kind.words)).check(
    // A stored submission shows the default only by its absence.
    z.overwrite((way) => (way === 'coordinator' ? undefined : way)),
  ),
  /** The standard input of every task: a local file, or data streamed with `feed` while it runs. */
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
   * names the folders within it in which the command and the set-up run; all other paths are relative to `cwd`. A `skein.yaml` at the top of
   * the project gives defaults for the other fields.
   */
  project: z.optional(z.union([z.boolean(), projectSchema])),
  /** Empties every workspace of the project before it is next used. */
  fresh: z.optional(z.boolean()),
  /** Runs so many copies, spread over the machines. `{index}` counts from 1 to `{count}`. */
  shards: z.optional(intInRange({ least: 1, most: 1_000 })),
  /**
   * Connects each task's standard input and output to a client, which must attach to it. A `repeatable` task with a pipe is requeued
   * when memory runs short; the client must then attach again.
   */
  interactive: z.optional(z.enum(interactiveModes)),
  /** The caller will read the job's output from the first byte, with `hold`. */
  isFollowed: z.optional(z.boolean()),
  /** The caller waits for the job. Unless it `canAsk`, a task that needs the user's answer about a file fails instead of waiting. */
  isAwaited: z.optional(z.boolean()),
  /** The user has not asked for `project` in so many words, so it is refused in a folder such as Downloads. */
  isProjectImplied: z.optional(z.boolean()),
  /** `project` is the answer to the question about the machines without a view, so the others get only what a task opens. */
  isProjectAnswered: z.optional(z.boolean()),
  /**
   * The caller can ask the user. Otherwise a job that has a question only because of the machines without a view runs on the
   * others.
   */
  canAsk: z.optional(z.boolean()),
  /** Acts like `noCopy` if this machine is short of space for a copy of the inputs. */
  mayReadInPlace: z.optional(z.boolean()),
  /** Cuts files before any task starts, so that the tasks are exactly their pieces, in order. */
  cutFirst: z.optional(z.boolean()),
  /** The tasks are the parts of one run, so each may make the same change to a file. `shards` sets it. */
  isSharded: z.optional(z.boolean()),
  /** All `outputs` come from `skein.yaml` and the command does not, so they do not make the job a computation. */
  inheritsOutputs: z.optional(z.boolean()),
  /** The input is one piece of a larger one, which the caller has cut itself. */
  isPiece: z.optional(z.boolean()),
  /** The command has no side effects, so a task that fails is tried on another machine. Set for shipped recipes. */
  isHarmless: z.optional(z.boolean()),
  /** The saved job that this was made from, and the values of its fields, so that the window can open it again. */
  recipe: z.optional(z.object({ name: text(200), title: text(4_096), values: z.record(z.string(), z.string()) })),
  /** A caller-chosen id for following this submission with `reading` and `watchSubmission`. */
  ticket: z.optional(text(100)),
} satisfies Record<JobFieldName, unknown> & Record<string, unknown>);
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

/** A submission that has its list read, its project's defaults added, and its paths relative to the top of that project. */
export type ResolvedSubmission = Omit<CheckedSubmission, 'project'> & { project?: Project | undefined };
