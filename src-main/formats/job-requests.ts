/** Requests about jobs: their programs, input, output and results. */
import * as z from 'zod/mini';
import { inputFileSchema, resultPageSchema } from '../../shared/contract/results.ts';
import { jobSourceSchema } from '../../shared/contract/job-views.ts';
import { jobTemplateSchema } from '../../shared/contract/submission.ts';
import { attachChannels } from '../../shared/domain/attach.ts';
import { message, defineRequest, explained, anyMember } from './request-type.ts';
import {
  count,
  MiB,
  attemptKeyField,
  KiB,
  orElse,
  clipped,
  jobIdField,
  signedPartField,
  flag,
  ifValid,
  remarksField,
  hashField,
  parsedBy,
} from './fields.ts';
import { outputListBytesMax, serializeEntries, parseResultEntries } from './staged-entries.ts';
import { attemptRemarks, tailSchema, tailMessageBytesMax } from './tails.ts';
import { variableValuesSchema } from './job-variables.ts';

/** The most raw bytes of a task's input or output that follow one response. */
export const rangeBytesMax = MiB;
export const outputsPerRequestMax = 256;
export const concurrentResultUploadsMax = 6;
export const outsideFilesMax = 8;
export const sourcesPerRequestMax = 200;
const rangeBytes = count.check(z.lte(rangeBytesMax));
const again = z.object({ again: z.literal(true) });
const keyedTail = z.extend(tailSchema, { key: attemptKeyField });

/** The answer to `offerResults`. Workers of release 0.9 require the empty list. */
export const offerAccepted: { wanted: [] } = { wanted: [] };

export const jobRequests = {
  findProgram: defineRequest({
    service: 'program',
    who: anyMember,
    request: message(16 * KiB, z.object({ program: z.string(), version: z.optional(z.literal(false)) })),
    response: message(256, z.object({ has: z.boolean() })),
    timeoutMs: 500,
  }),
  programVersion: defineRequest({
    service: 'program',
    who: anyMember,
    request: message(16 * KiB, z.object({ program: z.string(), version: z.literal(true) })),
    response: message(256, z.object({ has: z.boolean(), version: orElse(clipped(50), null) })),
    // The executable has to be started.
    timeoutMs: 5_000,
  }),
  /** Whether the asking machine's tasks run in the sandbox. */
  checkSandbox: defineRequest({
    service: 'sandbox',
    who: anyMember,
    request: message(256, z.object({})),
    response: message(256, z.object({ isSandboxed: z.boolean() })),
    timeoutMs: 2_000,
  }),
  /** Whether the submitter sees the files that a task has written outside its folder. `folder` identifies the one that holds a file. */
  outsideResults: defineRequest({
    service: 'outside-results',
    who: anyMember,
    request: message(
      64 * KiB,
      z.object({
        job: jobIdField,
        task: count,
        files: z
          .array(z.object({ path: z.string(), changedAt: z.number(), folder: z.nullable(z.string()) }))
          .check(z.maxLength(outsideFilesMax)),
      }),
    ),
    response: message(256, z.object({ seen: z.array(z.boolean()) })),
    timeoutMs: 3_000,
    retry: { firstMs: 500, longestMs: 2_000, triesMax: 4 },
  }),
  /** A `task` of null stands for the shared inputs, whose hashes are in the manifest itself. */
  manifestPart: defineRequest({
    service: 'manifest-parts',
    who: anyMember,
    request: message(256, z.object({ job: jobIdField, task: z.nullable(z.int()) })),
    response: message(
      128 * MiB,
      z.union([
        z.object({ part: z.nullable(signedPartField) }),
        z.object({ unreadable: z.string(), isTemporary: z.boolean() }),
      ]),
    ),
    keepsAlive: true,
    // Covers a short loss of contact, and a source whose copy of the log is slightly behind.
    retry: { firstMs: 100, longestMs: 2_000, triesMax: 6 },
  }),
  /** For a worker that cannot decrypt a job's variables, because it has joined since. Null unless it has an attempt of the job. */
  jobVariables: defineRequest({
    service: 'job-variables',
    who: anyMember,
    request: message(256, z.object({ job: jobIdField })),
    response: message(4 * MiB, z.object({ values: z.nullable(variableValuesSchema) })),
    timeoutMs: 5_000,
    // The other machine's copy of the log may be slightly behind.
    retry: { firstMs: 100, longestMs: 2_000, triesMax: 6 },
  }),

  /** The key of a job's command, in base64, for a machine that may read or run the job but was not among its first readers. */
  jobKey: defineRequest({
    service: 'job-key',
    who: anyMember,
    request: message(256, z.object({ job: jobIdField })),
    response: message(256, z.object({ key: z.nullable(z.string()) })),
    timeoutMs: 5_000,
    retry: { firstMs: 100, longestMs: 2_000, triesMax: 6 },
  }),

  /** A range of a task's standard input. `gone`: the client that supplied it was lost when the submitter restarted. */
  readInput: defineRequest({
    service: 'input',
    who: anyMember,
    request: message(4 * KiB, z.object({ key: attemptKeyField, offset: count })),
    response: message(4 * KiB, z.object({ bytes: rangeBytes, ended: flag, gone: flag })),
    // The submitter may be asleep.
    retry: { firstMs: 500, longestMs: 500, triesMax: Infinity },
  }),
  /** For an attempt that has its job's lock: the manifest of its files as they are now. Null if it keeps those that it has. */
  refreshInputs: defineRequest({
    service: 'refresh-inputs',
    who: anyMember,
    request: message(KiB, z.object({ key: attemptKeyField })),
    response: message(
      64 * KiB,
      z.union([z.object({ manifest: z.nullable(hashField) }), z.object({ failure: z.string() })]),
    ),
    keepsAlive: true,
  }),
  /** Answered when an attempt has ended, and the submitter has written what it can of its results. */
  awaitDelivery: defineRequest({
    service: 'await-delivery',
    who: anyMember,
    request: message(KiB, z.object({ key: attemptKeyField })),
    response: message(256, z.object({})),
    keepsAlive: true,
  }),
  /** A range of a task's output. The bytes follow the response. */
  readOutput: defineRequest({
    service: 'logs',
    who: anyMember,
    request: message(
      4 * KiB,
      z.object({
        key: attemptKeyField,
        stream: z.enum(['stdout', 'stderr', 'order']),
        offset: count,
        bytesMax: count.check(z.gte(1)),
        waitMs: z.number(),
        otherOffset: ifValid(z.int()),
        hold: flag,
        raw: z.literal(true),
      }),
    ),
    response: message(
      2 * rangeBytesMax + 4 * KiB,
      z.object({
        offset: z.number(),
        totalBytes: z.number(),
        ended: flag,
        dropped: orElse(z.int(), 0),
        codePage: ifValid(z.int()),
        remarks: z.optional(attemptRemarks),
        bytes: rangeBytes,
      }),
    ),
  }),
  /** Rows of a job, a task and the text of its progress report, for a machine that may read the job. */
  progressTexts: defineRequest({
    service: 'progress-texts',
    who: anyMember,
    request: message(64 * KiB, z.object({ rows: z.array(z.tuple([jobIdField, count, z.string()])) })),
    response: message(256, z.object({})),
    timeoutMs: 2_000,
  }),
  storeTails: defineRequest({
    service: 'tail',
    who: anyMember,
    request: message(tailMessageBytesMax, z.extend(keyedTail, { more: z.array(keyedTail) })),
    response: message(KiB, z.union([again, z.object({ taken: count })])),
    retry: { firstMs: 500, longestMs: 10_000, triesMax: 5 },
  }),

  /** A worker tells the submitter why an attempt may have failed, before it reports the attempt's end. */
  remarkOnFailure: defineRequest({
    service: 'failure-remarks',
    who: anyMember,
    request: explained(64 * KiB, z.object({ key: attemptKeyField, remarks: remarksField })),
    response: message(256, z.object({})),
    timeoutMs: 3_000,
  }),

  /** A worker that leaves asks the submitter to fetch the output of these attempts. `taken` says for each whether it has all of it. */
  takeOutput: defineRequest({
    service: 'take-output',
    who: anyMember,
    request: message(64 * KiB, z.object({ keys: z.array(attemptKeyField).check(z.maxLength(outputsPerRequestMax)) })),
    response: message(4 * KiB, z.object({ taken: z.array(z.boolean()) })),
    keepsAlive: true,
  }),

  /** The submitter answers `offerAccepted`, fetches the files, and then sends `messages.resultReceipt`. */
  offerResults: defineRequest({
    service: 'collect',
    who: anyMember,
    request: explained(
      outputListBytesMax,
      z.object({
        key: attemptKeyField,
        files: parsedBy(parseResultEntries),
        remarks: remarksField,
        enclosed: ifValid(z.string()),
      }),
      (offer) => ({ ...offer, files: serializeEntries(offer.files) }),
    ),
    response: message(
      outputListBytesMax,
      z.union([again, z.object({ refused: clipped(300) }), z.object({ wanted: z.tuple([]) })]),
    ),
    // Some offers may have been aborted on the worker's side only.
    perPeerMax: 2 * concurrentResultUploadsMax,
    retry: { firstMs: 100, longestMs: 3_000, triesMax: Infinity },
  }),
  listResults: defineRequest({
    service: 'results',
    who: anyMember,
    request: message(32 * KiB, z.object({ job: jobIdField, ask: z.literal('page'), from: count })),
    response: message(outputListBytesMax, resultPageSchema),
  }),
  listInputs: defineRequest({
    service: 'job-info',
    who: anyMember,
    request: message(4 * KiB, z.object({ ask: z.literal('inputs'), job: jobIdField, from: count })),
    response: message(outputListBytesMax, z.object({ files: z.array(inputFileSchema) })),
    timeoutMs: 10_000,
  }),
  /** The response has one entry for each job; null if it has no source, or the asking machine may not read it. */
  jobSources: defineRequest({
    service: 'job-info',
    who: anyMember,
    request: message(
      4 * KiB,
      z.object({ ask: z.literal('sources'), jobs: z.array(jobIdField).check(z.maxLength(sourcesPerRequestMax)) }),
    ),
    response: message(MiB, z.object({ sources: z.array(z.nullable(jobSourceSchema)) })),
    timeoutMs: 10_000,
  }),
  jobTemplate: defineRequest({
    service: 'job-info',
    who: anyMember,
    request: message(4 * KiB, z.object({ ask: z.literal('template'), job: jobIdField })),
    response: message(16 * MiB, jobTemplateSchema),
    timeoutMs: 10_000,
  }),
  /** The bytes of the range follow the response. */
  readResult: defineRequest({
    service: 'results',
    who: anyMember,
    request: message(
      32 * KiB,
      z.object({
        job: jobIdField,
        ask: z.literal('file'),
        task: count,
        path: z.string(),
        offset: count,
        bytesMax: count,
      }),
    ),
    response: message(32 * KiB, z.object({ name: z.string(), bytes: count })),
  }),
  /** A ZIP archive follows the response. */
  archiveResults: defineRequest({
    service: 'results',
    who: anyMember,
    request: message(32 * KiB, z.object({ job: jobIdField, ask: z.literal('all') })),
    response: message(KiB, z.object({})),
  }),
};

export const jobMessages = {
  resultReceipt: message(
    4 * KiB,
    z.union([again, z.object({ manifest: hashField, fileCount: count, bytes: z.number() })]),
  ),
  /** Opens a bulk connection to a task, padded with spaces to its limit. The reply is one byte: 1 if it is granted. */
  attach: message(
    256,
    z.object({
      /** As from `attemptFolderName`. */
      attempt: z.string(),
      channel: z.enum(attachChannels),
      /** Only the client that first attached to a task's streams can resume them. */
      client: z.string(),
    }),
  ),
};
