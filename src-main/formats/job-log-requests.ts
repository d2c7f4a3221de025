/**
 * The stream between the writer of a job log and a follower:
 *
 * 1. The writer opens it and names its epoch: one uninterrupted period of one machine writing.
 * 2. The follower answers with its position, and offers its copy if that comes from another epoch.
 * 3. The writer asks for the offered jobs that it needs, and merges them.
 * 4. From then on updates go to the follower, and requests to the writer.
 *
 * Service and field names are those of the released versions: a log is a "book", an epoch an "edition", a snapshot a "page".
 */
import * as z from 'zod/mini';
import { supportedLevel } from '../core/levels/feature-levels.ts';
import { message, defineRequest, anyMember } from './request-type.ts';
import { count, MiB, jobIdField, KiB, nodeIdField, slotField, flag } from './fields.ts';

const bytesMax = 32 * MiB;
const jobIds = z.readonly(z.array(jobIdField));

const followLog = defineRequest({
  service: 'shared-book',
  who: anyMember,
  request: message(
    KiB,
    z.object({ author: nodeIdField, edition: z.string(), level: count.check(z.lte(supportedLevel)) }),
  ),
  response: message(
    bytesMax,
    z.object({
      /** The last slot of the writer's epoch that the follower has. */
      known: slotField,
      /** The position of the follower's copy, if that copy comes from another epoch. */
      branch: z.nullish(z.object({ edition: z.string(), slot: slotField })),
      /** The digests of the follower's jobs. */
      digests: z.optional(z.array(z.tuple([jobIdField, z.string()]))),
      /** The follower declines, because it follows a writer that outranks this one, or the log's level is too low. */
      elsewhere: z.optional(z.boolean()),
    }),
  ),
});

export const jobLogRequests = {
  followLog,
  /** Skein 0.2 kept balanced jobs in a second log, which has no deputies. */
  followBalancedLog: { ...followLog, service: 'book' },
};

export const jobLogMessages = {
  /** Asks for the offered copy without the jobs in `except`, or declines it. */
  logWanted: message(bytesMax, z.object({ wanted: flag, except: z.nullish(jobIds) })),
  /** Entries, a snapshot whose bytes follow, or a keep-alive. */
  logUpdate: message(
    bytesMax,
    z.union([
      z.object({ from: slotField, entries: z.array(z.string()) }),
      z.object({ page: slotField, bytes: count.check(z.lte(512 * MiB)), jobs: z.optional(jobIds) }),
      z.object({ entries: z.optional(z.never()), page: z.optional(z.never()) }),
    ]),
  ),
  /** An empty list is a keep-alive. */
  logRequests: message(bytesMax, z.object({ requests: z.array(z.string()) })),
};
