/** The entries of the ledger, which records the tasks that have succeeded and the files that they have delivered. */
import * as z from 'zod/mini';
import { addedTextSchema } from './change-log.ts';
import { count, hashField } from './fields.ts';
import { entriesField } from './staged-entries.ts';

export const ledgerInputsSchema = entriesField(Infinity);

/** The first entry of a folder's table. `mount` tells a deleted folder from one on an unplugged disk. */
export const ledgerFolderSchema = z.object({ folder: z.string(), mount: z.optional(z.string()) });
export type LedgerFolder = z.infer<typeof ledgerFolderSchema>;

export const ledgerRunSchema = z.object({
  /** The start of the manifest's hash. Job numbers start again in each swarm. */
  id: z.string(),
  job: count,
  taskCount: count,
  /** By the clock of this machine, where that is known. */
  submittedAt: z.number(),
  /** See `orderOf`. */
  order: z.optional(z.number()),
  /** For a step of a workflow: the order of its run. */
  workflowStartedAt: z.optional(z.number()),
  /** The results folder with symbolic links resolved, like the paths of selected files. */
  folder: z.string(),
  /** Only a hash, because commands and their variables may contain secrets. */
  command: z.string(),
  name: z.string(),
  outputs: z.readonly(z.array(z.string())),
});
/** What remains known of a job after it has left the log. */
export type Run = Readonly<z.infer<typeof ledgerRunSchema>>;

/** The results that were delivered to a path, newest first. */
export const ledgerFileSchema = z.object({
  path: z.string(),
  results: z.array(
    z.object({
      run: z.string(),
      task: count,
      file: entriesField(1),
      /** Whether the file's hash is that of a blob with other files, which was gone when the entry was made. */
      isPacked: z.optional(z.boolean()),
      isAppended: z.optional(z.boolean()),
      wasInput: z.boolean(),
      isItem: z.optional(z.boolean()),
      mayBeNew: z.optional(z.boolean()),
      /** The result cannot be made again. Releases up to 0.8 did not record this. */
      isOnlyCopy: z.optional(z.boolean()),
      /** The file's ctime just after its delivery. Only for a result that replaced an input. */
      changedMs: z.optional(z.number()),
      argv: z.string(),
      hasElement: z.boolean(),
    }),
  ),
});

export const appendedTextsSchema = z.array(z.extend(addedTextSchema, { path: z.string() }));
export type AppendedTexts = z.infer<typeof appendedTextsSchema>;

/** Facts about this machine's disk on which the result of a task in a view depends. Paths are real paths. */
export const observationsSchema = z.array(
  z.discriminatedUnion('type', [
    z.object({ type: z.literal('read'), path: z.string(), version: z.string() }),
    z.object({ type: z.literal('listed'), path: z.string(), names: z.array(z.string()) }),
    z.object({ type: z.enum(['missed', 'ran-in']), path: z.string() }),
  ]),
);
export type Observation = z.infer<typeof observationsSchema>[number];

/** The latest success of a command for one element. */
export const ledgerTaskSchema = z.object({
  run: z.string(),
  index: count,
  /** The key of the list of shared inputs. */
  shared: z.optional(z.string()),
  inputs: z.optional(ledgerInputsSchema),
  /** For a task that ran in a view: the keys of its sets of observations, or `unknown` if its worker has not reported them. */
  observed: z.optional(z.union([z.literal('unknown'), z.array(z.string())])),
  /** The file that the task's piece was cut from. */
  source: z.optional(
    z.object({ bytes: count, modifiedMs: z.number(), changedMs: z.optional(z.number()), hash: z.optional(hashField) }),
  ),
  /** `pending` before they are in the folder, `discarded` with `noOutput`, and `unknown` if they cannot be relied on. */
  results: z.union([z.enum(['pending', 'discarded', 'unknown']), entriesField(Infinity)]),
  /** The outputs that the task declared by name, and did not create. */
  missing: z.optional(z.readonly(z.array(z.string()))),
  /** The text that the task added to files. */
  appended: z.optional(appendedTextsSchema),
});
export type LedgerTask = Readonly<z.infer<typeof ledgerTaskSchema>>;
