import * as z from 'zod/mini';
import { nodeRefSchema, procedure } from './base.ts';

/** Where a browser saves a result from, with what `results.download` answers behind it. */
export const resultPath = '/api/result/';

const selector = z.string().check(z.maxLength(100));

/** Names one result: its task, and its path as the program left it. */
const resultRefSchema = z.object({
  selector,
  task: z.int().check(z.gte(0)),
  path: z.string().check(z.minLength(1), z.maxLength(4_096)),
});
export type ResultRef = z.infer<typeof resultRefSchema>;

export const resultSchema = z.object({
  task: z.number(),
  path: z.string(),
  /** Where it lies, within the folder of the job. */
  name: z.string(),
  /** The same from the top of this machine’s disk; empty where it is on another machine. */
  place: z.string(),
  bytes: z.number(),
  /** `changed`: by somebody, since it came; `gone`: moved or removed. */
  state: z.enum(['there', 'changed', 'gone']),
});
export type ResultFile = z.infer<typeof resultSchema>;

export const resultPageSchema = z.object({
  files: z.array(resultSchema),
  /** Where to go on; null at the end. */
  next: z.nullable(z.number()),
});
export type ResultPage = z.infer<typeof resultPageSchema>;

/** One file, or all that a job brought, as one archive. */
export const wantedSchema = z.union([resultRefSchema, z.strictObject({ selector })]);
export type WantedResults = z.infer<typeof wantedSchema>;

/** Files that jobs brought back, to this machine or to that of another member. */
export const results = {
  /** From the task on at place `from` of those that brought something. */
  list: procedure.input(z.object({ selector, from: z._default(z.int().check(z.gte(0)), 0) })).output(
    z.extend(resultPageSchema, {
      /** Null where the results are not on this machine. */
      folder: z.nullable(z.string()),
      /** The machine they are on, where it is another one. */
      at: z.optional(nodeRefSchema),
    }),
  ),
  read: procedure
    .input(
      z.extend(resultRefSchema, {
        offset: z._default(z.int().check(z.gte(0)), 0),
        bytesMax: z._default(z.int().check(z.gte(1), z.lte(1_048_576)), 65_536),
      }),
    )
    .output(z.object({ base64: z.string(), totalBytes: z.number() })),
  /** Starts bringing in the results in `delivery.deferred` of a job of this machine. Follow the job to see them arrive. */
  fetch: procedure.input(z.object({ selector })).output(z.object({ job: z.number(), tasks: z.number() })),
  /** A name for `resultPath` that works without a pass, for some minutes. */
  download: procedure.input(wantedSchema).output(z.object({ ticket: z.string() })),
};
