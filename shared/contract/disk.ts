import * as z from 'zod/mini';
import { procedure, textSchema } from './common-schemas.ts';

export const diskUsageSchema = z.object({
  /** The folder that holds the retained files. */
  folder: z.string(),
  bytes: z.number(),
  /** The quota for retained files. Only files that are still needed may exceed it. */
  limitBytes: z.number(),
  /** Why files are retained although the quota is reached: “1.1 GiB are needed by 2 unfinished jobs.” Normally empty. */
  stays: z.array(textSchema),
  /** Which jobs have lost their copies for undo early, and why. Normally absent. */
  lostCopies: z.optional(z.array(textSchema)),
});

export type DiskUsage = z.infer<typeof diskUsageSchema>;

const workspaceUsageSchema = z.object({
  name: z.string(),
  /** Present if this is not a project but an environment: its packages, as they were requested. */
  packages: z.optional(z.array(z.string())),
  submitter: z.string(),
  bytes: z.number(),
  usedAt: z.number(),
  inUse: z.boolean(),
});
export type WorkspaceUsage = z.infer<typeof workspaceUsageSchema>;

const diskUsageDetailSchema = z.extend(diskUsageSchema, {
  /** The copies of projects that are kept for `skein here` and `--setup`, and the environments. `bytes` includes them. */
  workspaces: z.optional(z.array(workspaceUsageSchema)),
  /** How much `free` would remove. `stays` explains why the rest is retained. */
  freeableBytes: z.number(),
  /** The copies of files that jobs replaced or removed. `bytes` includes them only if the user has set the quota. */
  undoBytes: z.optional(z.number()),
});
export type DiskUsageDetail = z.infer<typeof diskUsageDetailSchema>;

/** The files that jobs have left on this machine, which are retained for reuse. */
export const disk = {
  /** Reports what Skein keeps on this machine's disk. */
  kept: procedure.output(diskUsageDetailSchema),
  /** Removes files that are no longer needed. Files needed to rerun a failed job are retained for a week. */
  free: procedure.output(z.extend(diskUsageDetailSchema, { freedBytes: z.number() })),
};
