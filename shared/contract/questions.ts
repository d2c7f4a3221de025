/** The questions about which files travel to the workers, and their answers. The node asks, and clients only show. */
import * as z from 'zod/mini';
import { nodeRefSchema, textSchema } from './common-schemas.ts';
import { text } from './submission-fields.ts';

/** What an answer is about. Paths are relative to the folder of the question. */
export const subjectSchema = z.discriminatedUnion('type', [
  /**
   * The project. If it stays, only the files that are named travel, and that answer holds only for `program`: an installed
   * one, or a script such as `./build.sh`. Without `program`, it only withdraws the answer that the folder travels.
   */
  z.object({ type: z.literal('folder'), program: z.optional(text(4_096)) }),
  /** The files that one line of git's ignore rules matches. `folder` is where the line applies, `.` for the top one. */
  z.object({ type: z.literal('pattern'), folder: text(4_096), line: text(4_096) }),
  /** The repository's `.git`. */
  z.object({ type: z.literal('git') }),
  /** A file that looks like a secret. */
  z.object({ type: z.literal('secret'), path: text(4_096) }),
  /** A variable that a command names, and that looks like a secret. */
  z.object({ type: z.literal('variable'), name: text(4_096) }),
  /** Any other variable of the login environment. The answer holds for every folder. */
  z.object({ type: z.literal('profile'), name: text(4_096) }),
]);
export type Subject = z.infer<typeof subjectSchema>;

const answerSchema = z.object({
  subject: subjectSchema,
  travels: z.boolean(),
  /**
   * Which workers run a program whose project stays. `on-demand`: only those that fetch files on demand. `all`: the others too,
   * with only the named files. If it is absent, the others run only a job that none of the former may run.
   */
  workers: z.optional(z.enum(['on-demand', 'all'])),
  /** When the node stored the answer. */
  at: z.optional(z.number()),
});
export type Answer = z.infer<typeof answerSchema>;

export const answersSchema = z.array(answerSchema).check(z.maxLength(10_000));

/** One thing that either travels or stays. */
const itemSchema = z.object({
  subject: subjectSchema,
  /** The folder's name, the pattern, the file's path, or `$NAME` for a variable. */
  label: z.string(),
  files: z.number(),
  bytes: z.number(),
  /** Counting stopped early, so there are more files and bytes. */
  hasMore: z.boolean(),
  /** A few of the files and folders, if the label does not name them. */
  examples: z.array(z.string()),
  /** False for a folder that is never sent whole, such as the user's home. */
  canTravel: z.boolean(),
});
export type QuestionItem = z.infer<typeof itemSchema>;

/** A question is answered by one answer for each item, except that `.git` needs none. */
export const questionSchema = z.object({
  kind: z.enum(['folder', 'ignored', 'secrets', 'variables', 'profile']),
  /** The real path of the folder for which the answers are remembered. */
  folder: z.string(),
  /** Why Skein asks, in a sentence that names no flags. */
  reason: textSchema,
  items: z.array(itemSchema),
  /**
   * The folder collects unrelated files, as Downloads does, so the answer that it travels is not remembered. Give that answer by
   * submitting with `project: true`.
   */
  isWide: z.optional(z.boolean()),
  /** Some of the job's machines fetch files on demand, so the answer that the project stays should name its `workers`. */
  offersOnDemand: z.optional(z.boolean()),
});
export type Question = z.infer<typeof questionSchema>;

/** An answer about something that tasks open in a view. */
const pathAnswerSchema = z.object({
  /** `folder` includes everything below it, but sends no secrets or settings files. */
  type: z.enum(['path', 'folder']),
  /** The real path. */
  path: text(4_096),
  travels: z.boolean(),
  /** The folder is wide, so it is sent only with the next job that needs it. */
  isOnce: z.optional(z.boolean()),
});
export type PathAnswer = z.infer<typeof pathAnswerSchema>;

/** Names one of a folder's answers, as `files.forgetAnswers` takes it. */
export const answerNameSchema = z.union([z.object({ path: z.string() }), z.object({ subject: subjectSchema })]);
export type AnswerName = z.infer<typeof answerNameSchema>;

export const folderAnswersSchema = z.object({
  folder: text(4_096),
  answers: answersSchema,
  paths: z.optional(z.array(pathAnswerSchema)),
});
export type FolderAnswers = z.infer<typeof folderAnswersSchema>;

export const listedAnswersSchema = z.extend(folderAnswersSchema, {
  /** Tasks may read and change the `paths` that travel, except these, which they may only read. */
  readOnly: z.optional(z.array(z.string())),
});
export type ListedAnswers = z.infer<typeof listedAnswersSchema>;

export const replySchema = z.enum(['file', 'folder', 'no']);
export type Reply = z.infer<typeof replySchema>;

/** A task waits, because it wants a file that it may not have without the user's consent. */
export const taskQuestionSchema = z.object({
  id: z.string(),
  job: z.number(),
  machine: nodeRefSchema,
  /** The worker has chosen this text. */
  program: z.string(),
  access: z.enum(['list', 'open', 'change']),
  reason: z.enum(['setting', 'secret', 'wide', 'elsewhere']),
  path: z.string(),
  isFolder: z.optional(z.boolean()),
  /** What the reply `folder` would send. Null if only the file itself can be sent. */
  folder: z.nullable(z.string()),
  /** That folder collects unrelated files, so the reply `folder` holds only for this job. */
  isWide: z.boolean(),
  /** The folder for which the answer is remembered. */
  root: z.string(),
  /** The user's home folder, which `text` writes as `~`. */
  home: z.optional(z.string()),
  /** Says who wants what, in a sentence. */
  text: textSchema,
  /** The same as a question, which names the file without its folder. */
  prompt: z.optional(textSchema),
  /** The command that allows it, when run in `root`. */
  command: z.string(),
});
export type TaskQuestion = z.infer<typeof taskQuestionSchema>;
