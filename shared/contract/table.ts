import * as z from 'zod/mini';
import { nodeRefSchema, procedure, wallTimeSchema } from './base.ts';

const nameSchema = z
  .string()
  .check(z.minLength(1), z.maxLength(100), z.regex(/^[^\p{Cc}/]*$/u, 'has no “/” and no control characters'));

/** Of a note's value, in UTF-8. */
export const noteBytesMax = 4_096;

const hashSchema = z.string().check(z.regex(/^[0-9a-f]{64}$/, 'has 64 digits from 0 to f'));

const recordSchema = z.object({ name: z.string(), value: z.string(), owner: nodeRefSchema, at: wallTimeSchema });
export type TableRecord = z.infer<typeof recordSchema>;

/**
 * The distributed hash table: each machine has records of its own, kept by those closest to their keys. No majority is needed, and none
 * agrees.
 */
export const table = {
  /** What this machine has put there, and renews. */
  own: procedure.output(z.object({ records: z.array(recordSchema), recordsMax: z.number() })),
  /**
   * The value has at most 4,096 bytes in UTF-8. Fails with `peer-unreachable` if the swarm has other members and none stored the
   * record; this machine then keeps it and tries again.
   */
  put: procedure.input(z.object({ name: nameSchema, value: z.string() })).output(z.object({ at: wallTimeSchema })),
  /** The records of this name, the newest first: of one machine, or of all. */
  get: procedure
    .input(z.object({ name: nameSchema, of: z.optional(z.string().check(z.maxLength(200))) }))
    .output(z.object({ records: z.array(recordSchema) })),
  /** Where such a record lies: the hash of its key, and the machines whose hashes are closest to it by XOR distance. */
  place: procedure.input(z.object({ name: nameSchema, of: z.optional(z.string().check(z.maxLength(200))) })).output(
    z.object({
      keyHash: z.string(),
      machines: z.array(z.object({ ...nodeRefSchema.shape, commonBits: z.number() })),
    }),
  ),
  /**
   * How a lookup goes, of a note by its name or of a content by its hash: who was asked, after how long, and which closer machines that
   * one knew. `tookMs` is null where no answer came.
   */
  lookup: procedure.input(z.object({ key: nameSchema, of: z.optional(z.string().check(z.maxLength(200))) })).output(
    z.object({
      keyHash: z.string(),
      steps: z.array(
        z.object({
          machine: nodeRefSchema,
          atMs: z.number(),
          tookMs: z.nullable(z.number()),
          told: z.array(nodeRefSchema),
        }),
      ),
    }),
  ),
  /** Machines with which the lookups of this one begin, and how many bits the hashes of their ids have in common with its own. */
  known: procedure.output(
    z.object({ machines: z.array(z.object({ ...nodeRefSchema.shape, commonBits: z.number() })) }),
  ),
  /** Machines that have a content and can be reached, the nearest first. They tell of those above 4 MiB that others may read. */
  find: procedure
    .input(z.object({ hash: hashSchema }))
    .output(z.object({ machines: z.array(z.object({ ...nodeRefSchema.shape, roundTripMs: z.number() })) })),
  /** `published` is false if no other machine has stored the removal yet: they may then return the record for up to two days. */
  remove: procedure
    .input(z.object({ name: nameSchema }))
    .output(z.object({ removed: z.boolean(), published: z.optional(z.boolean()) })),
};
