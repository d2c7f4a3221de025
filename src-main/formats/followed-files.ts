/** The ignored files that have come back into a project, and whose versions in workspaces follow the user's. */
import * as z from 'zod/mini';
import { versionSchema } from './change-log.ts';
import { count } from './fields.ts';
import { isSafeRelativePath } from './staged-entries.ts';

/**
 * At `serial`, a path in the user's folder became `version`, or else was changed or deleted. A workspace that has not seen that yet drops
 * what it has there, unless that is the same version.
 */
const dropSchema = z.object({
  path: z.string().check(z.refine(isSafeRelativePath)),
  serial: count,
  version: z.optional(versionSchema),
});
export const dropsSchema = z.array(dropSchema);
export type Drop = z.infer<typeof dropSchema>;

const followedFileSchema = z.object({
  path: z.string(),
  /** What came back. It is absent once the path is deleted, or is sent with the project. */
  version: z.optional(versionSchema),
  /** How the user's file looked when it was last compared with that. */
  stamp: z.optional(z.string()),
  isChanged: z.optional(z.boolean()),
  /** `--output` has named it, so it may have been ignored then, whatever the rules say now. */
  isOutput: z.optional(z.boolean()),
  /** That of its latest drop. */
  serial: z.optional(count),
  /** It has come back since the last job was submitted, and still needs a drop. */
  isNew: z.optional(z.boolean()),
});
export type FollowedFile = z.infer<typeof followedFileSchema>;

/** A later line replaces an earlier one for the same path. A workspace that has seen no serial from `emptiedAt` on is emptied. */
export const followedLineSchema = z.union([followedFileSchema, z.object({ emptiedAt: count })]);
export type FollowedLine = z.infer<typeof followedLineSchema>;
