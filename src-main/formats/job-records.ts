/** What a machine stores about the jobs that it has submitted or planned. */
import * as z from 'zod/mini';
import { namedStepsSchema, planSchema, workflowStepSchema } from '../../shared/contract/plans.ts';
import { answersSchema } from '../../shared/contract/questions.ts';
import { userTransferSchema } from '../../shared/contract/sending.ts';
import { jobSourceSchema } from '../../shared/contract/job-views.ts';
import { reusedTasksSchema } from '../../shared/contract/workflow.ts';
import { handOnModes } from '../../shared/domain/task.ts';
import { deliveryPolicySchema } from './delivery-policy.ts';
import { earlierFlagsSchema } from './earlier-policy.ts';
import { byName, count, flag, hashField, ifValid, orElse, textField, timeField, validElements } from './fields.ts';
import { splitFileSchema } from './job-inputs.ts';
import { appendedTextsSchema } from './ledger.ts';
import { storedSubmissionSchema } from './stored-submission.ts';
import { withTexts } from './texts.ts';

const optionalFlag = ifValid(z.boolean());

const sourceJobSchema = z.object({ job: z.int(), hasSucceeded: z.boolean(), tasks: reusedTasksSchema });
export type SourceJob = z.infer<typeof sourceJobSchema>;

const appendedFilesSchema = z.object({
  /** The paths at which each task's new lines are added to the user's file. */
  merged: z.array(z.string()),
  /** The same for files that were sent. Others are never replaced. A star in place of the folder starts a pattern for names. */
  kept: z.array(z.string()),
  /** Patterns for the exceptions to those names. */
  replaced: z.array(z.string()),
  /** The paths that the command also reads. */
  read: z.array(z.string()),
});
/** The files that a job's command appends to. */
export type AppendedFiles = z.infer<typeof appendedFilesSchema>;

/** Recorded before an attempt's `part` of its result `name` is appended to the user's file at `path`, which has `offset` bytes. */
export const begunAppendSchema = z.object({
  task: count,
  attempt: z.string(),
  name: z.string(),
  path: z.string(),
  offset: count,
  part: z.object({ hash: hashField, at: count, bytes: count }),
  /** The task is known to have appended. Otherwise its file has only grown. */
  isCertain: optionalFlag,
});
export type BegunAppend = z.infer<typeof begunAppendSchema>;

/** Recorded once the file is known to have all of that part, or none of it. */
export const endedAppendSchema = z.object({ task: count, name: z.string(), isWhole: z.boolean() });
export type EndedAppend = z.infer<typeof endedAppendSchema>;

const folderIdentitySchema = z.object({ inode: z.number(), createdMs: z.number() });
export type FolderIdentity = z.infer<typeof folderIdentitySchema>;

const sentFromSchema = z.object({ folder: z.string(), except: z.array(z.tuple([z.string(), z.string()])) });

/** The inputs that were read for an attempt when it had its job's lock. `readAt` is by this machine's clock. */
export const refreshedInputsSchema = z.object({
  attempt: z.string(),
  manifest: hashField,
  readAt: z.number(),
  sentFrom: ifValid(sentFromSchema),
});
export type RefreshedInputs = z.infer<typeof refreshedInputsSchema>;

/** What a submission says about the files that its tasks may have in a view. See `JobScope`. */
const viewScopeSchema = z.object({
  folder: z.string(),
  root: z.string(),
  typed: z.array(z.string()),
  exclude: z.object({ base: z.string(), patterns: z.array(z.string()) }),
  isOnlyNamed: optionalFlag,
  answers: answersSchema,
  keepsIgnored: optionalFlag,
  hasWebhook: optionalFlag,
  /** Whether the job has `--setup` or `--with`, and so does not get the dependencies that are installed here. */
  hasOwnDependencies: optionalFlag,
  /** Whether each task gets the files as they are when it starts, because it waits for a lock or for other jobs. */
  isCurrent: optionalFlag,
  /** Whether a command waits for the job without a terminal, so that no question can be answered. */
  cannotAsk: optionalFlag,
  /** Whether the user has answered that the project travels. A view then fetches its files without a question. */
  isProjectAnswered: optionalFlag,
  /** The first of the typed files and folders that no other machine has, so that a task would wait for them. */
  uncopied: z.optional(z.array(z.string())),
});
export type ViewScope = z.infer<typeof viewScopeSchema>;

/**
 * Where a submission's outputs go. Written to disk before the job enters the log, so that a restarted node can always
 * deliver, and knows which blobs a job may need before it has learned of the job.
 */
export const submissionRecordSchema = z.object({
  folder: z.string(),
  /** Absent in a recovered record, and in those of releases up to 0.9. See `earlier-policy.ts`. */
  policy: ifValid(deliveryPolicySchema),
  ...earlierFlagsSchema.shape,
  /** See `Surroundings`. */
  loginNames: ifValid(z.array(z.string())),
  stayedVariables: ifValid(z.array(z.string())),
  /** Whether each task gets its own subfolder, because the tasks would overwrite each other's outputs. */
  perTask: flag,
  /** Whether per-task folders are named after the task's file or line. Records of older versions use the task index. */
  named: optionalFlag,
  /** The names of those folders, if they depend on tasks that `newOnly` left out. */
  taskFolders: ifValid(z.array(z.string())),
  appended: ifValid(appendedFilesSchema),
  /** Where the inputs were read: at their paths in `folder`, except for these. Absent in the records of releases up to 0.6. */
  sentFrom: ifValid(sentFromSchema),
  /** For a job whose inputs are refreshed: what travels outside a project, and the jobs whose results it gets or follows. */
  selection: ifValid(
    z.object({
      scope: z.enum(['named', 'declared', 'assumed', 'complete']),
      gathered: z.array(z.int()),
      followed: z.array(z.int()),
    }),
  ),
  /** Present if the tasks may run in a view. */
  view: ifValid(viewScopeSchema),
  /** The folder as it was, if the job changes the files that were sent from it. A new folder cannot stand in for it then. */
  identity: ifValid(folderIdentitySchema),
  /** A folder that the command names, outside the one that was sent. */
  outsideFolder: ifValid(z.string()),
  /** The files of a project that `newOnly` does not compare, because they are items or results. */
  uncompared: ifValid(z.array(z.string())),
  /** What earlier runs of these tasks have appended, by task. It is removed when they have succeeded again. */
  superseded: ifValid(z.array(z.tuple([z.int(), appendedTextsSchema]))),
  /** The first of the folder's files that the tasks do not get. */
  unseen: ifValid(z.array(z.string())),
  /** The installed dependencies that stayed here although the job has no set-up. */
  dependencies: ifValid(z.array(z.string())),
  /** The order of the run of the workflow that this job is a step of. */
  workflowStartedAt: ifValid(z.number()),
  /** The links through which results may be written, each with the folder that it led to. */
  linkedInputs: z.optional(z.array(z.tuple([z.string(), z.string()]))),
  /** By this machine's clock, unlike the time in the log. */
  submittedAt: ifValid(z.number()),
  /** From the ledger's `ordinals`. Absent in the records of releases up to 0.8. */
  order: ifValid(z.number()),
  /** Absent in the records of releases that had no ledger. */
  newOnly: optionalFlag,
  /** Whether the job is one command, without a list of files, lines or numbers. */
  isSingle: optionalFlag,
  /** The umask of the submitting process. */
  umask: ifValid(z.number()),
  /** The queue that receives a message for each finished task. */
  resultsTo: ifValid(z.string()),
  /** Hash of the list of shared inputs, as in the manifest. */
  sharedIn: ifValid(hashField),
  sharedChunks: ifValid(z.array(hashField)),
  /** Whether result lists are stored in this record instead of as blobs: a long job would have a million of them. */
  listsResults: optionalFlag,
  /** Whether short result lists are stored in this record: a list blob costs as much as a small result. */
  listsFew: optionalFlag,
  /** Whether this replaces a record that was lost, as when the home was restored from a backup. */
  isRecovered: optionalFlag,
  /** Whether the user is told about results that are larger than their input. */
  expectSmaller: optionalFlag,
  source: ifValid(jobSourceSchema),
  splits: z.optional(validElements(splitFileSchema)),
  /** The part of the folder's path that has existed. If it is missing, it is waited for and not created. */
  existing: ifValid(z.string()),
  /** The mount point of the disk that the folder is on. Results wait while that disk is unplugged. */
  mount: ifValid(z.string()),
});
export type SubmissionRecord = Readonly<z.infer<typeof submissionRecordSchema>>;

export const hookKinds = ['onEnd', 'webhook'] as const;
/** `target` is the command or the address. */
export const hookSchema = z.object({
  kind: z.enum(hookKinds),
  manifest: z.string(),
  target: z.string(),
  cwd: z.string(),
  madeAt: orElse(z.number(), 0),
});
export type Hook = z.infer<typeof hookSchema>;
export const hookFailureSchema = z.object({ manifest: z.string(), text: textField(), at: z.number() });
export type HookFailure = z.infer<typeof hookFailureSchema>;

const seenSchema = byName(
  z.object({
    stamp: z.string(),
    job: z.optional(z.number()),
    /** For a watched file that a job got: its ctime, and soon afterwards its hash. See `HiddenEdits`. */
    changedMs: z.optional(z.number()),
    hash: z.optional(hashField),
  }),
);
/** The elements of a feed that need no further task: in which version they were seen, and the job that got them. */
export type Seen = z.infer<typeof seenSchema>;
const batchSchema = z.object({ submission: storedSubmissionSchema, seen: seenSchema });
/** New elements of a feed, and the job for them. */
export type Batch = z.infer<typeof batchSchema>;

const storedStepSchema = z.extend(workflowStepSchema, { submission: storedSubmissionSchema });

export const storedPlanSchema = z.object({
  shown: withTexts(planSchema),
  /** The version of the plan's submissions. See `stored-submission.ts`. */
  version: z.optional(z.int()),
  submission: storedSubmissionSchema,
  /** For a schedule that starts a workflow. `submission` is then that of its first step. */
  workflow: z.optional(z.extend(namedStepsSchema, { steps: z.array(storedStepSchema) })),
  /** For a step of such a workflow: the run that it belongs to. */
  startedBy: ifValid(z.object({ plan: z.int(), dueAt: z.number() })),
  /** When the plan was created; relative times such as "tomorrow" count from here. */
  since: timeField,
  /** Absent in schedules of releases up to 0.9, which keep their days. See `DayRules`. */
  dayRules: ifValid(z.literal('current')),
  /** For a step of a workflow: orders its run among others, as `since` does for releases up to 0.8. */
  order: ifValid(z.number()),
  /** The manifest of the run being submitted, used to check whether the log already has that job. */
  manifest: orElse(hashField, null),
  /** The tasks whose results are passed to later steps, if this step had nothing new to do or its job has left the log. */
  reused: ifValid(reusedTasksSchema),
  /** The jobs that this plan depends on, as they ended. */
  sources: ifValid(z.array(sourceJobSchema)),
  /** Whether the plan was made in another swarm, whose machines it may name. */
  isDetached: optionalFlag,
  seen: ifValid(seenSchema),
  /** Where the disk of the results was last mounted. */
  mount: ifValid(z.string()),
  /** The part of the results folder's path that has existed since the plan was made. */
  existing: ifValid(z.string()),
  /** The batch being submitted. It is added to `seen` in the write that records its job, so it gets exactly one. */
  batch: ifValid(batchSchema),
  /** Set while workers hold this step's results for later steps. */
  handOn: ifValid(z.enum(handOnModes)),
});
export type StoredPlan = Readonly<z.infer<typeof storedPlanSchema>>;

export const storedTransferSchema = z.object({
  /** The transfer as the API shows it. */
  shown: withTexts(userTransferSchema),
  /** The sender's key for the transfer; the same on both machines. */
  key: z.string(),
  /** Hash of the blob that lists the files; null for a text, and while the files are being stored. */
  list: orElse(hashField, null),
  /** Hash of the blob that says where the files are, if they are read in place. */
  sources: ifValid(hashField),
  /** A remark for the sending user that does not depend on the recipient's status, such as files that were skipped. */
  remark: orElse(textField(), ''),
  /** Whether the other machine no longer needs to be told the outcome. */
  settled: flag,
  /** Whether the user has removed the transfer from the list. */
  forgotten: flag,
});
export type StoredTransfer = Readonly<z.infer<typeof storedTransferSchema>>;
