import { eventIterator } from '@orpc/contract';
import * as z from 'zod/mini';
import { fencedFields, nodeRefSchema, procedure, viewOf, wallTimeSchema } from './common-schemas.ts';

const nameSchema = z
  .string()
  .check(z.minLength(1), z.maxLength(100), z.regex(/^[^\p{Cc}/]*$/u, 'has no “/” and no control characters'));

/** The maximum size of a record's value in UTF-8. */
export const dhtValueBytesMax = 4_096;

const hashSchema = z.string().check(z.regex(/^[0-9a-f]{64}$/, 'has 64 digits from 0 to f'));

const recordSchema = z.object({ name: z.string(), value: z.string(), owner: nodeRefSchema, at: wallTimeSchema });
export type DhtRecordView = z.infer<typeof recordSchema>;

const ownRecordsSchema = z.object({ records: z.array(recordSchema), recordsMax: z.number() });

/**
 * The distributed hash table. Each machine publishes its own records, which are stored by the machines closest to their
 * keys. It needs no quorum and provides no consensus.
 */
export const table = {
  /** Lists the records that this machine has published and keeps republishing. */
  own: procedure.output(ownRecordsSchema),
  /** Streams the records of this machine whenever they change. */
  watch: procedure.output(eventIterator(viewOf(ownRecordsSchema))),
  /**
   * Publishes a record of this machine. The value has at most 4,096 bytes in UTF-8. Fails with `unknown-outcome` if
   * the swarm has other members and none stored the record; this machine then keeps it and tries again.
   */
  put: procedure
    .input(z.object({ name: nameSchema, value: z.string(), ...fencedFields }))
    .output(z.object({ at: wallTimeSchema })),
  /** Returns the records with this name, newest first, from the machine `of` or from all machines. */
  get: procedure
    .input(z.object({ name: nameSchema, of: z.optional(z.string().check(z.maxLength(200))) }))
    .output(z.object({ records: z.array(recordSchema) })),
  /** Shows where a record is stored: the hash of its key, and the machines closest to that hash by XOR distance. */
  place: procedure.input(z.object({ name: nameSchema, of: z.optional(z.string().check(z.maxLength(200))) })).output(
    z.object({
      keyHash: z.string(),
      machines: z.array(z.object({ ...nodeRefSchema.shape, commonBits: z.number() })),
    }),
  ),
  /**
   * Traces the lookup of a record by name or of a blob by hash: which machine was queried, when, and which closer
   * machines it returned. `tookMs` is null if the machine did not respond.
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
  /** Lists the machines that this machine's lookups start from, and how many bits their id hashes share with its own. */
  known: procedure.output(
    z.object({ machines: z.array(z.object({ ...nodeRefSchema.shape, commonBits: z.number() })) }),
  ),
  /**
   * Lists the reachable machines that provide a blob, nearest first. Only blobs above 4 MiB that others may read are
   * announced.
   */
  find: procedure
    .input(z.object({ hash: hashSchema }))
    .output(z.object({ machines: z.array(z.object({ ...nodeRefSchema.shape, roundTripMs: z.number() })) })),
  /**
   * Removes a record of this machine. `published` is false if no other machine has stored the removal yet: they may
   * then return the record for up to two days.
   */
  remove: procedure
    .input(z.object({ name: nameSchema, ...fencedFields }))
    .output(z.object({ removed: z.boolean(), published: z.optional(z.boolean()) })),
};
