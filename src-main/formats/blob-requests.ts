/** Requests for blobs, and about their copies on other machines; see docs/protocols/files.md. */
import * as z from 'zod/mini';
import { pieceBytes } from '../core/machine/limits.ts';
import { keptSetSchema } from './kept-set.ts';
import { message, anyMember, defineRequest } from './request-type.ts';
import { count, KiB, flag, jobIdField, MiB, hashField, ifValid, validElements, nodeIdField } from './fields.ts';
import { transferPriorities } from './transfer-priority.ts';

/** The most pieces, or blobs, that one request may list. */
export const blobsPerRequestMax = 256;
/** A larger announced length is refused before anything is stored. -1 means that the machine does not have the blob. */
const blobLength = z.int().check(z.lte(1_024 ** 4));
const digestBytes = 32;

const aboutCopies = { service: 'held-files', who: anyMember };
const query = { ...aboutCopies, timeoutMs: 3_000 };
const asking = <const Ask extends string, Shape extends z.core.$ZodShape>(ask: Ask, shape: Shape) =>
  message(64 * KiB, z.object({ ask: z.literal(ask), ...shape }));
const done = message(KiB, z.object({}));
const kept = message(4 * KiB, z.object({ kept: flag }));

export const blobRequests = {
  holdCopy: defineRequest({
    ...aboutCopies,
    request: asking('hold', { set: keptSetSchema, priority: z.enum(transferPriorities) }),
    response: kept,
    keepsAlive: true,
  }),
  sendDeferredResults: defineRequest({
    ...aboutCopies,
    request: asking('send', { job: jobIdField }),
    response: kept,
    keepsAlive: true,
  }),
  listCopies: defineRequest({
    ...query,
    request: asking('list', { prefix: z.string() }),
    response: message(32 * MiB, z.object({ versions: z.array(z.tuple([z.string(), z.number()])) })),
  }),
  hurryCopies: defineRequest({ ...query, request: asking('hurry', {}), response: done }),
  /** The submitter answers when the job's inputs may be copied. */
  awaitCopying: defineRequest({
    ...aboutCopies,
    request: asking('await', { job: jobIdField }),
    response: done,
    keepsAlive: true,
  }),
  describeCheckpoint: defineRequest({
    ...query,
    request: asking('checkpoint', { job: jobIdField, index: z.int() }),
    response: message(64 * KiB, z.object({ set: z.optional(keptSetSchema) })),
  }),
  releaseFiles: defineRequest({
    ...query,
    request: asking('release', { jobs: z.readonly(z.array(jobIdField)) }),
    response: done,
  }),
};

/** On a bulk connection, requests are pipelined and answered in order. A response is followed by the bytes it announces. */
export const blobMessages = {
  blobRequest: message(
    16 * KiB,
    z.discriminatedUnion('ask', [
      // All of a blob, or the hashes of its pieces if it is large.
      z.object({ ask: z.literal('content'), hash: hashField }),
      // The one of the `wanted` pieces that the server has, and has served least often.
      z.object({
        ask: z.literal('piece'),
        hash: hashField,
        wanted: z.readonly(z.array(count).check(z.maxLength(blobsPerRequestMax))),
      }),
    ]),
  ),
  blobResponse: message(
    16 * KiB,
    z
      .object({
        bytes: blobLength,
        /** Total length of a blob that is transferred in pieces; the piece hashes follow. */
        of: z.optional(blobLength.check(z.gt(pieceBytes))),
        /** Index of the piece that follows. */
        index: ifValid(count),
        /** Other machines that are downloading the same blob and may have pieces of it. */
        others: z.optional(validElements(nodeIdField, 8)),
      })
      .check(z.refine(({ bytes, of }) => of === undefined || bytes === Math.ceil(of / pieceBytes) * digestBytes)),
  ),
};
