/** What a submitter records about a project. */
import * as z from 'zod/mini';
import { count } from './fields.ts';

export const projectLineSchema = z.union([
  /** A link that Skein has created. */
  z.object({ delivered: z.string() }),
  /** A workspace that has seen no serial from this one on is emptied. */
  z.object({ emptiedAt: count }),
  /** Written by release 0.8: what came back to a path, and the serial of its latest drop. */
  z.object({ path: z.string(), version: z.optional(z.object({ type: z.string() })), serial: z.optional(count) }),
]);
export type ProjectLine = z.infer<typeof projectLineSchema>;
