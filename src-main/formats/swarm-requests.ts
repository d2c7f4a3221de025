/** Requests about machines, and those that carry messages of users and programs. */
import * as z from 'zod/mini';
import { loadStepsSchema, loadMinutesMax } from '../../shared/contract/machine-load.ts';
import { drillMsMin, drillMsMax, drillReportSchema } from '../../shared/contract/outage-drills.ts';
import { serviceNameSchema } from '../../shared/contract/services.ts';
import { transferTextCharsMax } from '../../shared/domain/user-transfer.ts';
import { msg } from '../../shared/language/msg.ts';
import { dhtRecordsMax } from '../core/machine/limits.ts';
import { workersMay, adminsMay } from '../core/state-machine/permissions.ts';
import { clonesField, nodeProcess } from './clones.ts';
import { numberedReportSchema } from './machine-report.ts';
import { message, noObservers, defineRequest, anyMember, permittedTo, explained } from './request-type.ts';
import {
  count,
  text,
  KiB,
  nodeIdField,
  flag,
  failureField,
  orElse,
  validElements,
  slotField,
  ifValid,
  MiB,
  uuid,
  hashField,
  byName,
  textField,
  timeField,
} from './fields.ts';
import { machineInfoSchema, managedProcedures } from '../../shared/contract/management.ts';
import { withTexts } from './texts.ts';

const positive = count.check(z.gte(1));
const drillMs = z.number().check(z.gte(drillMsMin), z.lte(drillMsMax));
const mayNotSend = noObservers(msg('messaging.observersMayNotSend'));

/** The most service instances that one machine may offer. */
export const serviceInstancesMax = 256;
export const mailBatchMessagesMax = 256;
/** The most body characters in one batch, unless a single message is longer. */
export const mailBatchCharsMax = 512 * KiB;
export const postSourceCharsMax = 200;
export const postSourcesMax = 500;
/** The number of the last post that has been read from each source. */
export const postMarks = z
  .record(text(postSourceCharsMax), count)
  .check(z.refine((marks) => Object.keys(marks).length <= postSourcesMax));

export const swarmRequests = {
  /** Asks for a new connection to the sender, which cannot see its own firewall. `arrives` is null if it has no address. */
  dialBack: defineRequest({
    service: 'reach',
    who: anyMember,
    request: message(256, z.object({ wanted: z.literal('reach') })),
    response: message(256, z.object({ arrives: z._default(z.nullable(z.boolean()), null), wall: z.number() })),
    // The dial takes up to two seconds.
    timeoutMs: 4_000,
  }),
  /** Asks which process is at the other end of a connection. `clones` are those that the sender has found with the receiver's key; `isAlone` if only one of them is connected. */
  identifyProcess: defineRequest({
    service: 'process',
    who: anyMember,
    request: message(256 * KiB, z.object({ clones: clonesField, isAlone: z.boolean() })),
    response: message(32 * KiB, nodeProcess),
    timeoutMs: 3_000,
  }),
  loadHistory: defineRequest({
    service: 'load-history',
    who: anyMember,
    request: message(256, z.object({ minutes: positive, step: positive.check(z.lte(loadMinutesMax)) })),
    // Clocks differ, so the response carries its age.
    response: message(64 * KiB, z.extend(loadStepsSchema, { lastAgoMs: z.number() })),
    timeoutMs: 3_000,
  }),
  links: defineRequest({
    service: 'links',
    who: anyMember,
    request: message(256, z.object({})),
    response: message(
      256 * KiB,
      z.object({
        links: z.array(
          z.object({ id: nodeIdField, via: z.optional(nodeIdField), sentBytes: count, receivedBytes: count }),
        ),
      }),
    ),
    timeoutMs: 1_500,
  }),
  /** Asks the coordinator how it came to be one. `id` is the same as long as the answer is. */
  election: defineRequest({
    service: 'election-report',
    who: anyMember,
    request: message(256, z.object({})),
    response: explained(
      16 * KiB,
      z.object({ id: text(200), how: textField(1_000), details: textField(1_000), agoMs: count }),
    ),
    timeoutMs: 3_000,
    retry: { firstMs: 250, longestMs: 1_000, triesMax: 3 },
  }),
  wake: defineRequest({
    service: 'wake',
    who: permittedTo(workersMay(msg('swarm.wakeOthers'))),
    request: message(256, z.object({ node: nodeIdField })),
    response: message(256, z.object({ called: flag })),
    timeoutMs: 2_000,
  }),

  machineInfo: defineRequest({
    service: 'machine-info',
    who: anyMember,
    request: message(256, z.object({})),
    response: message(256, machineInfoSchema),
    timeoutMs: 5_000,
  }),
  /** Each side sends its own report. */
  machineReport: defineRequest({
    service: 'machine-report',
    who: anyMember,
    request: message(128 * KiB, numberedReportSchema),
    response: message(128 * KiB, numberedReportSchema),
    timeoutMs: 5_000,
  }),
  /** Calls an API procedure. For `management.rename` the machine only consents, because the admin signs the new name. */
  manage: defineRequest({
    service: 'manage',
    who: permittedTo(adminsMay(msg('swarm.manageOthers'))),
    request: message(
      16 * KiB,
      z.object({ procedure: z.enum([...managedProcedures, 'management.rename']), input: z.optional(z.unknown()) }),
    ),
    response: explained(32 * MiB, z.union([z.object({ failure: failureField }), z.object({ output: z.unknown() })])),
    refusal: (failure) => ({ failure }),
    keepsAlive: true,
  }),
  /** Asks an admin to sign the sender's new name. `membership` is the encoded set that has it. */
  renameSelf: defineRequest({
    service: 'rename',
    who: anyMember,
    request: message(KiB, z.object({ name: text(200) })),
    response: explained(
      9 * MiB,
      z.union([z.object({ failure: failureField }), z.object({ membership: text(4 * MiB) })]),
    ),
    timeoutMs: 10_000,
  }),
  /** `lost` says what only the machine has, after it has passed on all that it could. */
  handOverBeforeRemoval: defineRequest({
    service: 'hand-over',
    who: permittedTo(adminsMay(msg('swarm.manageOthers'))),
    request: message(256, z.object({})),
    response: explained(16 * KiB, z.object({ lost: textField(2_000) })),
    keepsAlive: true,
  }),
  startDrill: defineRequest({
    service: 'outage',
    who: permittedTo(adminsMay(msg('drill.unplugOthers'))),
    request: message(KiB, z.object({ type: z.literal('pull'), forMs: drillMs })),
    response: explained(KiB, z.union([z.object({ id: z.string() }), z.object({ failure: failureField })])),
    refusal: (failure) => ({ failure }),
    timeoutMs: 3_000,
  }),
  watchDrill: defineRequest({
    service: 'outage',
    who: anyMember,
    request: message(KiB, z.object({ type: z.literal('begins'), id: z.string(), forMs: drillMs, by: nodeIdField })),
    response: message(256, z.object({ watches: z.literal(true) })),
    timeoutMs: 1_000,
  }),
  drillTimeline: defineRequest({
    service: 'outage',
    who: anyMember,
    request: message(KiB, z.object({ type: z.literal('account'), id: z.string() })),
    response: explained(128 * KiB, withTexts(drillReportSchema)),
    timeoutMs: 3_000,
  }),

  /** The consensus state that a machine would bring into a new epoch. */
  recoveryStatus: defineRequest({
    service: 'recovery',
    who: anyMember,
    request: message(64 * KiB, z.object({ ask: z.literal('status') })),
    response: message(
      64 * KiB,
      z.object({
        incarnation: text(200),
        epochPromised: count,
        /** The opener that the epoch was promised to. Null if none was promised. */
        epochPromisedTo: orElse(z.string(), null),
        epoch: count,
        config: count,
        voters: z.array(nodeIdField).check(z.maxLength(16)),
        /** The incarnation of each of the `voters`. */
        seats: validElements(z.string(), 16),
        committed: slotField,
        votedThrough: slotField,
        /** The recovery orders that the machine knows, unverified. */
        orders: z.readonly(z.array(z.unknown())),
      }),
    ),
  }),
  /** The order's signatures authorise this. The response says how much longer the machine waits, or why it refuses. */
  recoveryOrder: defineRequest({
    service: 'recovery',
    who: anyMember,
    request: message(64 * KiB, z.object({ ask: z.enum(['consider', 'promise', 'open']), record: z.unknown() })),
    response: explained(
      64 * KiB,
      z.object({
        waitMs: ifValid(z.nullable(z.number())),
        promised: ifValid(z.boolean()),
        message: ifValid(textField()),
        hint: ifValid(textField()),
      }),
    ),
  }),

  /** After the response, the stream is joined to the instance's socket. */
  connectToService: defineRequest({
    service: 'service',
    who: noObservers(msg('messaging.observersMayNotCall')),
    request: message(4 * KiB, z.object({ instance: z.string() })),
    response: explained(4 * KiB, z.object({ failure: ifValid(failureField) })),
    refusal: (failure) => ({ failure }),
  }),
  /** The healthy instances of one service, or of all, that a machine has now. `registration` is as in the registry. */
  offeredServices: defineRequest({
    service: 'offered-services',
    who: anyMember,
    request: message(KiB, z.object({ service: z.nullable(text(100)) })),
    response: message(
      4 * MiB,
      z.object({
        slots: count,
        instances: validElements(
          z.object({ service: serviceNameSchema, number: count, since: timeField, registration: z.string() }),
          serviceInstancesMax,
        ),
      }),
    ),
    timeoutMs: 2_000,
  }),
  /** Summarises the records of the hash table that the sender should hold. */
  dhtSummaries: defineRequest({
    service: 'table-summaries',
    who: anyMember,
    request: message(256, z.object({})),
    response: message(
      256 * KiB,
      z.object({ summaries: validElements(z.object({ owner: nodeIdField, digest: text(64), meanAgeMs: count })) }),
    ),
    timeoutMs: 5_000,
  }),
  /** Those of one owner: its removals, and then its records. */
  dhtCopies: defineRequest({
    service: 'table-copies',
    who: anyMember,
    request: message(256, z.object({ owner: nodeIdField })),
    response: message(
      8 * MiB,
      z.object({ copies: validElements(z.object({ signed: z.string(), ageMs: count }), 2 * dhtRecordsMax) }),
    ),
    timeoutMs: 30_000,
  }),
  missedPosts: defineRequest({
    service: 'posts',
    who: anyMember,
    request: message(256 * KiB, z.object({ marks: byName(orElse(postMarks, null)) })),
    response: message(8 * MiB, z.object({ posts: z.array(z.unknown()) })),
    timeoutMs: 60_000,
  }),
  subscriberCount: defineRequest({
    service: 'topic-listeners',
    who: anyMember,
    request: message(KiB, z.object({ topic: z.string() })),
    response: message(256, z.object({ count })),
    timeoutMs: 2_000,
  }),
  /** For each message in order, the response has null if it is on disk, and otherwise why not. */
  deliverMail: defineRequest({
    service: 'mail',
    who: mayNotSend,
    // JSON escapes take up to six bytes per character.
    request: message(
      6 * mailBatchCharsMax + 256 * KiB,
      z.object({
        letters: z
          .array(
            z.object({
              key: uuid,
              box: text(200).check(z.regex(/^\P{Cc}+$/u)),
              body: text(65_536),
              isLine: z.optional(z.boolean()),
            }),
          )
          .check(z.maxLength(mailBatchMessagesMax)),
      }),
    ),
    response: explained(256 * KiB, z.object({ answers: z.readonly(z.array(z.nullable(failureField))) })),
    refusal: (failure, { letters }) => ({ answers: letters.map(() => failure) }),
    timeoutMs: 10_000,
  }),
  /** Responses follow until the transfer ends. If the stream breaks, the sender repeats the request with the same key. */
  offerTransfer: defineRequest({
    service: 'sending',
    who: mayNotSend,
    request: message(
      8 * transferTextCharsMax,
      z.discriminatedUnion('type', [
        z.object({ key: uuid, type: z.literal('text'), text: text(transferTextCharsMax) }),
        // `list` is the blob that lists the files, which is fetched like the files themselves.
        z.object({ key: uuid, type: z.literal('files'), list: hashField }),
        z.object({ key: uuid, type: z.literal('withdrawn') }),
      ]),
    ),
    response: explained(
      16 * KiB,
      z.object({
        state: z.enum(['asked', 'coming', 'done', 'declined', 'cancelled', 'failed']),
        arrived: count,
        note: textField(1_000),
        /** Why the request was refused before the user was asked. */
        failure: ifValid(failureField),
      }),
    ),
    refusal: (failure) => ({ state: 'failed' as const, arrived: 0, note: '', failure }),
  }),
};
