/**
 * The changes of a task in a view that its result list cannot describe alone: those to entries that were not sent ahead, and those
 * outside the job's folder. See docs/protocols/files.md. A *name* is a path as a result list spells it.
 */
import * as z from 'zod/mini';
import { count, text } from './fields.ts';
import { entriesField, isSafeRelativePath, resultEntriesMax } from './staged-entries.ts';

/** The name of an entry outside the job's folder is this, followed by its path in the view. */
export const outsidePrefix = 'skein-outside/';

export const isOutsideName = (name: string): boolean => name.startsWith(outsidePrefix);

const nameField = z.string().check(z.refine(isSafeRelativePath));
const listOf = <Value>(schema: z.ZodMiniType<Value>) =>
  z.readonly(z.array(schema).check(z.maxLength(resultEntriesMax)));

/** An entry that existed before the task, and what has become of it. */
const changedOriginalSchema = z.object({
  name: nameField,
  type: z.enum(['file', 'folder', 'link']),
  /** As the task saw it. */
  version: z.nullable(text(256)),
  /** The job's manifest has it, so the result list tells the rest. */
  isSent: z.boolean(),
  /** Its name after the task; null if it is deleted. */
  to: z.nullable(nameField),
  /** The result list has all of a file that was `written`, and only the new bytes of one that was `appended` to. */
  content: z.enum(['kept', 'written', 'appended']),
  /** The new hard links to it. They arrive as copies. */
  links: z.optional(listOf(nameField)),
  mode: z.optional(count.check(z.lte(0o777))),
  modifiedMs: z.optional(z.number()),
});
export type ChangedOriginal = z.infer<typeof changedOriginalSchema>;

/** Whether the task has only made new hard links to it, which is no change to the entry itself. */
export const isOnlyLinked = ({ name, to, content, links, mode, modifiedMs }: ChangedOriginal): boolean =>
  links !== undefined && to === name && content === 'kept' && mode === undefined && modifiedMs === undefined;

export const reportedChangesSchema = z.object({
  originals: listOf(changedOriginalSchema),
  /** The new entries outside the job's folder, and those inside that may belong to a repository, dependencies or a cache. */
  created: listOf(z.object({ name: nameField, isFolder: z.boolean() })),
});
export type ReportedChanges = z.infer<typeof reportedChangesSchema>;

/** The changes at and below these names stay on the worker. */
export const stayingSchema = listOf(
  z.object({ name: z.string(), kind: z.enum(['repository', 'dependencies', 'cache', 'setting']) }),
);
export type Staying = z.infer<typeof stayingSchema>;

export interface ChangeReceiver {
  /**
   * Resolves when the submitter has accepted the changes, and has a record of them. May ask the user. Throws a FailureError.
   * `path` is the one that the task's status names while it waits.
   */
  report(changes: ReportedChanges, signal: AbortSignal, path?: string): Promise<Staying>;
}

/** What the submitter has accepted of an attempt's report. Each file has its own hash, and no blob. */
export const acceptedChangesSchema = z.object({
  /** The originals, apart from those that the manifest has. One that has changed since the task saw it has a hash that no file has. */
  given: entriesField(Infinity),
  /** The results that have the content of an original, because the task has only renamed it or set its mode or time. */
  kept: entriesField(Infinity),
  /** The name of that original, for each of `kept`. */
  keptFrom: z.array(z.string()),
  /** The real paths of those originals that the task has only linked to. They are not among `given`, so delivery only reads them. */
  linked: z.optional(z.array(z.tuple([z.string(), z.string()]))),
  /** The originals that were deleted or renamed. A result may have taken the name. */
  vacated: z.array(z.string()),
  appended: z.array(z.string()),
  /** The real path of each name outside the job's folder. Delivery writes nowhere else outside it. */
  outside: z.array(z.tuple([z.string(), z.string()])),
  staying: stayingSchema,
});
export type AcceptedChanges = z.infer<typeof acceptedChangesSchema>;
