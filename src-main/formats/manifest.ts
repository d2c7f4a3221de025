import * as z from 'zod/mini';
import { tasksPerLongJobMax, tasksPerJobMax } from '../core/machine/limits.ts';
import { environmentDetailsField } from './environments.ts';
import { count, ifValid, orElse, hashField, flag, byName } from './fields.ts';
import { entriesField } from './staged-entries.ts';
import { encryptedVariablesField } from './job-variables.ts';
import { isViewPath, nameHashesSchema, typedCopiesSchema, unsentEntriesSchema } from './view-requests.ts';

const elementCount = count.check(z.gte(1), z.lte(tasksPerLongJobMax));
const fullList = z.union([
  z.object({
    type: z.literal('range'),
    from: z.int(),
    step: z.int(),
    count: elementCount,
    digits: ifValid(z.int().check(z.lte(15))),
  }),
  z.object({ type: z.literal('lines'), text: z.string(), count: elementCount }),
]);
// A million indices are checked in one pass, because a schema for each would take a second.
const someOfList = z
  .object({ type: z.literal('some'), of: fullList, places: z.custom<number[]>(Array.isArray), count })
  .check(
    z.refine(
      (list) =>
        list.places.length === list.count &&
        list.places.every((at) => Number.isInteger(at) && at >= 0 && at < list.of.count),
    ),
  );

const element = {
  index: z.int(),
  file: z.optional(z.string()),
  line: z.optional(z.string()),
  named: z.optional(byName(z.string())),
};
const entries = entriesField(tasksPerJobMax);
const viewPath = z.string().check(z.refine(isViewPath));

/** A manifest as another machine may have written it. */
export const manifestSchema = z.object({
  version: z.literal(1),
  submission: orElse(z.string(), ''),
  shared: entries,
  sharedIn: z.optional(hashField),
  sharedChunks: z.optional(z.array(hashField).check(z.maxLength(tasksPerJobMax))),
  stdin: z.optional(z.enum(['file', 'fed'])),
  isFollowed: flag,
  returnsEdits: ifValid(z.boolean()),
  isProjectList: ifValid(z.boolean()),
  roots: z.optional(z.array(z.string())),
  submitterHome: ifValid(z.string()),
  partialFolders: z.optional(z.array(z.string())),
  mayRunUnwatched: ifValid(z.boolean()),
  unsentFolders: z.optional(z.array(z.string())),
  lacksGit: ifValid(z.boolean()),
  rootNamedIn: ifValid(z.object({ script: z.string(), line: z.number() })),
  view: z.optional(
    z.object({
      folder: viewPath,
      home: viewPath,
      typed: z.array(z.object({ spelling: z.string(), path: viewPath })),
      reached: z.array(viewPath),
      fonts: z.array(viewPath),
      names: z.optional(nameHashesSchema),
      hidden: z.optional(nameHashesSchema),
      unsent: z.optional(unsentEntriesSchema),
      ahead: z.optional(z.array(z.string())),
      copies: z.optional(typedCopiesSchema),
    }),
  ),
  workspace: z.optional(
    z.object({
      root: z.string(),
      ignore: z.object({
        exclude: z.array(z.string()),
        git: z.array(z.string()),
        nested: z.optional(z.array(z.object({ path: z.string(), git: z.array(z.string()) }))),
        staying: z.optional(z.array(z.object({ folder: z.string(), line: z.string() }))),
      }),
      setupDir: z.string(),
      setupKey: z.string(),
      followed: z.optional(z.object({ serial: count, emptiedAt: count })),
    }),
  ),
  environment: z.optional(environmentDetailsField),
  timeZone: z.optional(z.string()),
  locale: z.optional(z.record(z.string(), z.string())),
  ownPrograms: z.optional(
    z.array(z.object({ name: z.string(), path: z.string(), hash: z.string(), isScript: z.boolean() })),
  ),
  variables: z.optional(encryptedVariablesField),
  inPlace: ifValid(z.boolean()),
  refreshesInputs: ifValid(z.boolean()),
  splits: z.optional(z.unknown()),
  items: z
    .array(
      z.object({
        ...element,
        inputs: entries,
        more: z.optional(z.array(z.object(element))),
        unread: z.optional(z.array(z.object({ path: z.string(), bytes: count }))),
      }),
    )
    .check(z.maxLength(tasksPerJobMax)),
  long: z.optional(z.union([fullList, someOfList])),
});
