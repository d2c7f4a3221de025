import { eventIterator } from '@orpc/contract';
import * as z from 'zod/mini';
import { procedure } from './common-schemas.ts';
import {
  folderAnswersSchema,
  listedAnswersSchema,
  replySchema,
  subjectSchema,
  taskQuestionSchema,
} from './questions.ts';
import { uploadIdSchema } from './uploads.ts';

const pathSchema = z.string().check(z.minLength(1), z.maxLength(4_096));

export const folderSchema = z.object({
  /** Absolute, without `.` and `..`. */
  path: z.string(),
  /** Null at the top of the file system. */
  parent: z.nullable(z.string()),
  /** Whether results can be written to this folder. */
  writable: z.boolean(),
  /** Folders first, then files, each by name; at most 500. */
  entries: z.array(z.object({ name: z.string(), folder: z.boolean(), bytes: z.number() })),
  /** The total number of entries, including those not listed. */
  total: z.number(),
});
export type Folder = z.infer<typeof folderSchema>;

const taskQuestionsSchema = z.object({ questions: z.array(taskQuestionSchema) });

/** Browses this machine's folders for forms in the local UI. Other machines cannot call these procedures. */
export const files = {
  /**
   * Starting points for a folder picker: the user's home folder, and the folders that jobs were last submitted from,
   * newest first.
   */
  places: procedure.output(z.object({ home: z.string(), recent: z.array(z.string()) })),
  /**
   * Lists a folder; `~` is the user's home folder. Fails with `not-found`, `bad-input` (not a folder) or
   * `not-authorised`.
   */
  look: procedure.input(z.object({ path: pathSchema })).output(folderSchema),
  /** Lists the files that `paths` name within `folder`, including those in sub-folders, without hidden and ignored ones. */
  expand: procedure
    .input(z.object({ folder: pathSchema, paths: z.array(pathSchema).check(z.maxLength(100_000)) }))
    .output(
      z.object({
        files: z.array(z.string()),
        /** The hidden files and folders that were skipped, except those that systems and tools leave behind. */
        hidden: z.optional(z.array(z.string())),
      }),
    ),
  /** The remembered answers about which files travel, for every folder that has some. */
  answers: procedure.output(
    z.object({
      folders: z.array(
        z.extend(listedAnswersSchema, {
          /** The folder no longer exists, or its disk is not attached. */
          isMissing: z.optional(z.boolean()),
        }),
      ),
    }),
  ),
  /**
   * Remembers answers for a folder. They replace earlier answers about the same subjects. Fails with `precondition-failed` for the
   * answer that a wide folder, such as Downloads, travels whole.
   */
  storeAnswers: procedure.input(z.omit(folderAnswersSchema, { paths: true })).output(z.object({})),
  /**
   * Remembers whether the tasks of a folder's jobs may have a file, or a folder with all that it holds. That also answers the open
   * questions about it. A wide folder is sent only with the next job that needs it.
   */
  answerPath: procedure
    .input(z.object({ folder: pathSchema, path: pathSchema, travels: z.boolean() }))
    .output(z.object({ isOnce: z.boolean() })),
  /** The questions for which tasks of this machine's jobs wait, oldest first. */
  questions: procedure.output(taskQuestionsSchema),
  /** Streams those questions whenever they change: of one job, or of all. */
  watchQuestions: procedure
    .input(
      z.object({
        job: z.optional(z.int()),
        /** Somebody sees the questions, so tasks also ask for settings files. */
        isAttended: z.optional(z.boolean()),
      }),
    )
    .output(eventIterator(taskQuestionsSchema)),
  /** Answers an open question. `isAnswered` is false if it was no longer open. */
  answerQuestion: procedure
    .input(z.object({ id: z.string().check(z.maxLength(100)), reply: replySchema }))
    .output(z.object({ isAnswered: z.boolean() })),
  /** Forgets a folder's answers, or only the one about `path` or `subject`, so that Skein asks again. */
  forgetAnswers: procedure
    .input(
      z.object({
        folder: pathSchema,
        path: z.optional(pathSchema),
        subject: z.optional(subjectSchema),
      }),
    )
    .output(z.object({})),
  /**
   * Turns a browser upload (see `uploads.ts`) into a folder that jobs can be submitted from. The folder is retained for
   * a week after its last use. Results that would be written into it go to `results` instead.
   */
  keepUpload: procedure
    .input(
      z.object({
        upload: uploadIdSchema,
        /** An upload that was kept before, and has other names. The files go into its folder. */
        addTo: z.optional(uploadIdSchema),
      }),
    )
    .output(z.object({ folder: z.string(), results: z.string() })),
  /** Discards an upload that no job will use, whether complete or not. */
  forgetUpload: procedure.input(z.object({ upload: uploadIdSchema })).output(z.object({})),
};
