/** Everything that one machine may ask of another, or tell it, in JSON. `PeerRpc` derives the clients and the handlers. */
import * as z from 'zod/mini';
import { absences } from '../../shared/domain/member.ts';
import { taskActivities } from '../../shared/domain/task-activity.ts';
import { blobRequests, blobMessages } from './blob-requests.ts';
import { environmentRequests } from './environments.ts';
import { jobLogRequests, jobLogMessages } from './job-log-requests.ts';
import { jobRequests, jobMessages } from './job-requests.ts';
import { activityRowsMax, owedResultsField } from './owed-results.ts';
import { message } from './request-type.ts';
import {
  count,
  text,
  ifValid,
  timeField,
  KiB,
  linkRatesField,
  nodeIdField,
  validElements,
  jobIdField,
  orElse,
  addressListsField,
  MiB,
} from './fields.ts';
import { swarmRequests, postSourceCharsMax, postMarks } from './swarm-requests.ts';
import { viewMessages, viewRequests } from './view-requests.ts';

export const requests = {
  ...swarmRequests,
  ...jobRequests,
  ...jobLogRequests,
  ...blobRequests,
  ...environmentRequests,
  ...viewRequests,
};

export const postsPerMessageMax = 128;
export const progressRowsMax = 50;
export const memoryRowsMax = 256;
const postBody = text(12_000);
const positive = z.number().check(z.positive());
const amount = z.number().check(z.gte(0));

const gossipMessages = {
  loadReport: message(
    256,
    z.object({
      load: z.number(),
      running: z.number(),
      slot: ifValid(count),
      /** A digest of the member list. */
      members: ifValid(z.string()),
      speed: ifValid(z.object({ core: positive, quota: z.optional(positive) })),
      away: ifValid(z.enum(absences)),
      /** The percentage of memory in use. */
      mem: ifValid(count.check(z.lte(100))),
      sync50: ifValid(amount),
      sync99: ifValid(amount),
    }),
  ),
  linkRates: message(64 * KiB, linkRatesField),
  memoryReport: message(
    16 * KiB,
    z.object({
      budgetBytes: amount,
      totalBytes: amount,
      swapBytes: amount,
      gpus: ifValid(z.array(z.object({ totalBytes: amount, usedBytes: amount }))),
      /** Rows of a job and the expected peak of its tasks. */
      peaks: validElements(z.tuple([jobIdField, amount]), memoryRowsMax),
    }),
  ),
  woken: message(256, z.object({ node: nodeIdField })),
  taskActivities: message(
    63 * KiB,
    z.object({
      /** Rows of an attempt with its logged state, such as `81.3#512 fetching`, and what is really happening to it. */
      corrections: validElements(z.tuple([z.string(), z.enum(taskActivities)]), activityRowsMax),
      /** Rows of a job with short tasks, and how many of them run. */
      busy: validElements(z.tuple([jobIdField, count]), activityRowsMax),
      owed: owedResultsField,
    }),
  ),
  /** Rows of a job, a task, a percentage and a text. */
  taskProgress: message(
    32 * KiB,
    validElements(z.tuple([jobIdField, count, amount.check(z.lte(100)), z.string()]), progressRowsMax),
  ),
  /** Rows of a job, a task, the bytes that have arrived and the total. */
  transferProgress: message(
    8 * KiB,
    validElements(z.tuple([jobIdField, count, amount, amount], z.unknown()), progressRowsMax),
  ),
  /** One post, or several with consecutive numbers. */
  posts: message(
    64 * KiB,
    z.object({
      topic: text(100).check(z.minLength(1)),
      source: text(postSourceCharsMax).check(z.includes('#')),
      number: count.check(z.gte(1)),
      at: timeField,
      after: postMarks,
      body: z.union([postBody, z.array(postBody).check(z.maxLength(postsPerMessageMax))]),
      signature: z.string(),
    }),
  ),
};

/** Messages that follow a request on its stream, or that travel another way. */
export const messages = {
  ...jobMessages,
  ...jobLogMessages,
  ...blobMessages,
  ...viewMessages,
  ...gossipMessages,
  /** Both sides of the `membership` stream send this, without a length. */
  membership: message(
    6 * MiB,
    z.object({ version: orElse(count, 1), membership: z.string(), addresses: addressListsField }),
  ),
};
