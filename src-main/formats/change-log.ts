/** What a job has changed in its results folder, or would change. `skein undo` and `skein apply` work from these lines. */
import * as z from 'zod/mini';
import { count, hashField, validElements } from './fields.ts';

const patternsSchema = z.array(z.object({ folder: z.string(), line: z.string() }));

const ownerSchema = z.object({ uid: count, gid: count });

/** The optional fields are known of what was found in the folder, and not of results. */
const fileVersionSchema = z.object({
  type: z.literal('file'),
  /** As if the file were a blob of its own. The name of a copy begins with it. */
  hash: hashField,
  bytes: count,
  mode: count,
  modifiedMs: z.nullable(z.number()),
  owner: z.optional(ownerSchema),
  createdMs: z.optional(z.number()),
});
export type FileVersion = z.infer<typeof fileVersionSchema>;

const versionSchema = z.discriminatedUnion('type', [
  fileVersionSchema,
  z.object({ type: z.literal('link'), target: z.string() }),
  z.object({
    type: z.literal('folder'),
    mode: count,
    modifiedMs: z.optional(z.nullable(z.number())),
    owner: z.optional(ownerSchema),
    specialBits: z.optional(count),
    attributes: z.optional(z.record(z.string(), z.string())),
  }),
]);
/** The content of a path at one time. Null stands for nothing. */
export type Version = z.infer<typeof versionSchema>;

const orNothing = z.nullable(versionSchema);
const ofTask = { task: count, path: z.string() };

/** Text that one task has added to a file. `head` is the digest of its first line, by which it can be found again. */
export const addedTextSchema = z.object({ bytes: count, digest: z.string(), head: z.string() });
export type AddedText = z.infer<typeof addedTextSchema>;

/** An input whose content its task has returned under another path. `mode` and `modifiedMs` are there if the command changed them. */
const moveSchema = z.object({
  from: z.string(),
  to: z.string(),
  given: fileVersionSchema,
  /** The input that the task had at `to`. */
  replaces: z.optional(versionSchema),
  isShared: z.boolean(),
  mode: z.optional(count),
  modifiedMs: z.optional(z.number()),
});
export type Move = z.infer<typeof moveSchema>;

/** An input that has become a folder, or was one. What takes its place waits under the name `interim` until the input is gone. */
const retypedSchema = z.object({ path: z.string(), interim: z.string(), isFolderNow: z.boolean() });
export type Retyped = z.infer<typeof retypedSchema>;

/** Why `apply` or `undo` leaves a path as it is. */
export const leftReasons = [
  'changed',
  'conflict',
  'in-use',
  'task-failed',
  'not-from-here',
  'results-missing',
  'still-needed',
  'not-empty',
  'source-gone',
  'no-room',
  'not-kept',
  'expired',
  'unwritable',
  'twins',
  'moved-outside',
  'renamed',
  'existing',
  'old-lines',
  'setting',
  'blocked',
  'link-outside',
  'foreign',
  'large',
] as const;
export type LeftReason = (typeof leftReasons)[number];

/** Why copies are deleted before their time: the disk is full, or they exceed the limit that the user has set. */
const evictionCauseSchema = z.enum(['disk-full', 'limit']);
export type EvictionCause = z.infer<typeof evictionCauseSchema>;

/** The jobs whose copies were deleted early, each with the time at which they would have expired. */
export const lostCopiesSchema = validElements(z.object({ job: count, cause: evictionCauseSchema, dueAt: z.number() }));
export type LostCopies = z.infer<typeof lostCopiesSchema>;

/** Paths are relative to the folder. A line is written before the change that it describes, which may then not have happened. */
export const changeLineSchema = z.discriminatedUnion('kind', [
  z.object({
    kind: z.literal('folder'),
    path: z.string(),
    createdMs: z.optional(z.number()),
    inode: z.optional(z.number()),
  }),
  z.object({ kind: z.literal('workdir'), path: z.string() }),
  /** Files that the job has left alone, by which its folder can be recognised if nothing else of it is there. */
  z.object({ kind: z.literal('landmarks'), files: z.array(z.object({ path: z.string(), bytes: count })) }),
  /** Orders the following changes among those of all jobs. See `Ordinals`. */
  z.object({ kind: z.literal('time'), at: z.number() }),
  /** The change in the latest line about this path has not happened, not counting the `later` ones that have. */
  z.object({ kind: z.literal('skipped'), path: z.string(), later: z.optional(count) }),
  /** What a task's results were made from; without `task`, what those of every task were. */
  z.object({ kind: z.literal('sources'), task: z.optional(count), paths: z.array(z.string()) }),
  z.object({
    kind: z.literal('placed'),
    ...ofTask,
    before: orNothing,
    after: orNothing,
    /** `unseen`: the task was not given `before`. `rerun` and `no-room`: a release up to 0.8 kept no copy of it. `applied` and `redone`: by `skein apply`. */
    note: z.optional(z.enum(['unseen', 'rerun', 'no-room', 'applied', 'redone'])),
    /** `before` has moved to this path. */
    movedTo: z.optional(z.string()),
    /** `before` is what the job's own appends have made of the file. */
    continues: z.optional(z.boolean()),
  }),
  /** Only the job's first line for a path has `before`. */
  z.object({
    kind: z.literal('appended'),
    ...ofTask,
    offset: count,
    text: addedTextSchema,
    before: z.optional(orNothing),
  }),
  /** A result that was saved `beside` its path. A link that was not created has its own path there. */
  z.object({
    kind: z.literal('edited'),
    ...ofTask,
    /** Absent for an edit of an input. Any other result waits for `skein apply`. */
    reason: z.optional(z.enum(leftReasons)),
    /** The version that the result may replace: the input or, with a `reason`, what was at the path. */
    given: orNothing,
    /** That is a file of the user's that the task was not given, so only `skein apply --force` replaces it. */
    isUnseen: z.optional(z.boolean()),
    after: versionSchema,
    beside: z.string(),
    isAppend: z.boolean(),
  }),
  /** The inputs that a task deleted, and the `results` that must be there before they go. */
  z.object({
    kind: z.literal('deleted'),
    task: count,
    files: z.array(
      z.object({
        path: z.string(),
        given: versionSchema,
        isFromHere: z.boolean(),
        /** It was sent from `path`, and had another name on the worker. */
        isElsewhere: z.optional(z.boolean()),
        isShared: z.boolean(),
        /** The file has no successor, and may have been moved to this folder or file on the worker. */
        outsideFolder: z.optional(z.string()),
        /** The new name of a folder. */
        renamedTo: z.optional(z.string()),
      }),
    ),
    /** These results of the `attempt` have not been written. */
    moves: z.optional(z.array(moveSchema)),
    attempt: z.optional(z.string()),
    retyped: z.optional(z.array(retypedSchema)),
    /** A result without a version was appended. */
    results: z.array(z.object({ path: z.string(), version: z.optional(versionSchema) })),
    withheld: z.array(z.string()),
    hasFailed: z.boolean(),
  }),
  /** These results wait in the store for `skein apply`. A later line without paths says that they have been written. */
  z.object({
    kind: z.literal('held'),
    task: count,
    attempt: z.string(),
    paths: z.array(z.string()),
    reason: z.enum(['foreign', 'large']),
    /** The patterns by which git ignores them. */
    patterns: patternsSchema,
  }),
  /** A later `attempt` of the task is delivered. What its earlier ones have left undone is no longer wanted. */
  z.object({ kind: z.literal('retried'), task: count, attempt: z.string() }),
  /** The task wrote a file that another had written. It is no conflict if both created the same content. */
  z.object({ kind: z.literal('collided'), ...ofTask, attempt: z.string(), isConflict: z.boolean() }),
  z.object({ kind: z.literal('withheld'), paths: z.array(z.string()), isIgnored: z.boolean() }),
  z.object({ kind: z.literal('respelled'), path: z.string(), to: z.string() }),
  /** The moves of these tasks have been carried out, or their results were written instead. */
  z.object({ kind: z.literal('arrived'), tasks: z.array(count) }),
  /** An undo is `unfinished` if it has had to leave a file. */
  z.object({ kind: z.literal('undo'), state: z.enum(['started', 'unfinished', 'ended']) }),
  z.object({ kind: z.literal('undone'), path: z.string(), from: orNothing }),
  /** For a job that has left the job log. */
  z.object({ kind: z.literal('succeeded') }),
  /** The job's copies have been deleted; early, if there is a `cause`. */
  z.object({ kind: z.literal('expired'), cause: z.optional(evictionCauseSchema) }),
]);
export type ChangeLine = z.infer<typeof changeLineSchema>;
export type LineOf<Kind extends ChangeLine['kind']> = Extract<ChangeLine, { kind: Kind }>;

/** Files that have the temporary name `at` on their way. Paths are relative to the folder. */
export const parkedFilesSchema = z.object({
  folder: z.string(),
  files: z.array(
    z.object({
      from: z.string(),
      to: z.string(),
      at: z.string(),
      /** Absent if the file is on its way back, in an undo. */
      original: z.optional(z.object({ task: count, version: versionSchema })),
    }),
  ),
});
export type ParkedFiles = z.infer<typeof parkedFilesSchema>;

/** One line of a job's summary, about the first of `count` files. */
export const changeNoticeSchema = z.object({
  kind: z.enum([
    'to-edit',
    'to-delete',
    'deleted',
    'renamed',
    'replaced',
    'not-written',
    'not-deleted',
    'not-edited',
    'unseen',
    'conflict',
    'same',
    'ignored',
    'unnamed',
    'superseded',
    'twins',
    'header',
    'waiting',
  ]),
  names: z.array(z.string()),
  count,
  reason: z.optional(z.enum(leftReasons)),
  /** The files that the reason is about. */
  causes: z.optional(z.array(z.string())),
  /** What to give `--output` in order to get all of the files. */
  patterns: z.optional(z.array(z.string())),
});
export type ChangeNotice = z.infer<typeof changeNoticeSchema>;

/** What a job has failed for, and the command that settles it: `apply`, `apply --force`, or `undo` if tasks conflict. */
const unfinishedSchema = z.object({
  remedy: z.enum(['apply', 'force', 'undo']),
  names: z.array(z.string()),
  count,
  /** The user's files that the tasks were not given, and what to give `--input` in order to send them. */
  unseen: z.optional(z.object({ names: z.array(z.string()), count, patterns: z.array(z.string()) })),
  /** Present if nothing is open but held results, whose patterns these are. */
  heldPatterns: z.optional(patternsSchema),
});
export type Unfinished = z.infer<typeof unfinishedSchema>;

/** How a job's changes stood when it had made this `progress`. */
export const settlementSchema = z.object({
  progress: z.string(),
  notices: validElements(changeNoticeSchema),
  unfinished: z.optional(unfinishedSchema),
  isUndone: z.optional(z.boolean()),
  /** The files that have been given the result which a remark says is beside them. */
  applied: z.optional(z.array(z.string())),
});
export type Settlement = z.infer<typeof settlementSchema>;
