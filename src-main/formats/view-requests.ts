/** The requests by which a worker's view reaches the submitter's files; see docs/protocols/view-consent.md. */
import * as z from 'zod/mini';
import { hasRawBytes, nameFromBytes, nameToBytes } from '../../shared/domain/file-name-encoding.ts';
import { readAheadFilesMax, sourceReadBytesMax, type SourceEntry } from '../ports/view-source.ts';
import { attemptKeyField, count, failureField, hashField, KiB, MiB, text } from './fields.ts';
import { anyMember, defineRequest, explained, message } from './request-type.ts';
import { outputListBytesMax } from './staged-entries.ts';
import { reportedChangesSchema, stayingSchema } from './view-changes.ts';

export const listedEntriesMax = 500_000;
export const entriesPerMessageMax = 256;
export const programCharsMax = 64;
/** How many requests a worker has open with one submitter. The two share 256 streams with all their other requests. */
export const concurrentRequestsMax = 32;
const pathCharsMax = 4_096;

/** Whether a path has the form that `ports/view-source.ts` describes. The same bytes have only one encoding. */
export const isViewPath = (path: string): boolean =>
  path === '' ||
  (path.length <= pathCharsMax &&
    !/\0|(^|\/)\.{0,2}(\/|$)/.test(path) &&
    (!hasRawBytes(path) || nameFromBytes(nameToBytes(path)) === path));

const pathField = z.string().check(z.refine(isViewPath));
const nameField = pathField.check(z.regex(/^[^/]+$/));
/** A 64-bit number does not fit JSON's. */
const decimal = z.string().check(z.regex(/^-?\d{1,40}$/));
const versionField = text(256);
const fileField = z.object({ path: pathField, version: versionField });
const programField = text(programCharsMax);
const rangeBytes = count.check(z.lte(sourceReadBytesMax));

const statFields = {
  mode: count.check(z.lte(0o7777)),
  bytes: count,
  device: decimal,
  inode: decimal,
  links: count,
  modifiedNs: decimal,
  changedNs: decimal,
  version: versionField,
};
const entryField = z.union([
  z.object({ ...statFields, type: z.enum(['file', 'folder']) }),
  z.object({ ...statFields, type: z.literal('link'), target: text(pathCharsMax), isNew: z.optional(z.literal(true)) }),
]);
type EncodedEntry = z.infer<typeof entryField>;

export const unsentEntriesMax = 2_000;
export const unsentEntriesSchema = z
  .array(z.object({ path: pathField, entry: entryField }))
  .check(z.maxLength(unsentEntriesMax));

export const typedCopiesMax = 5_000;
export const typedCopiesSchema = z
  .array(
    z.object({
      path: pathField,
      entry: entryField,
      isListed: z.optional(z.boolean()),
      content: z.optional(z.object({ hash: hashField, at: count })),
    }),
  )
  .check(z.maxLength(typedCopiesMax));

export const encodeEntry = (entry: SourceEntry): EncodedEntry => ({
  ...entry,
  device: String(entry.device),
  inode: String(entry.inode),
  modifiedNs: String(entry.modifiedNs),
  changedNs: String(entry.changedNs),
});

export const decodeEntry = (entry: EncodedEntry): SourceEntry => ({
  ...entry,
  device: BigInt.asUintN(64, BigInt(entry.device)),
  inode: BigInt.asUintN(64, BigInt(entry.inode)),
  modifiedNs: BigInt(entry.modifiedNs),
  changedNs: BigInt(entry.changedNs),
});

/** The worker asks again after `waitsFor`: the submitter's log lacks the attempt so far, or its user has not answered. */
const unserved = [z.object({ waitsFor: z.enum(['log', 'answer']) }), z.object({ failure: failureField })] as const;
export type Unserved = z.infer<(typeof unserved)[number]>;

const viewRequest = <const Ask extends string, Asked extends z.core.$ZodShape, Served extends z.core.$ZodShape>(
  ask: Ask,
  asked: Asked,
  served: Served,
  bytesMax = { request: MiB, response: 128 * KiB },
) =>
  defineRequest({
    service: 'view',
    who: anyMember,
    request: message(bytesMax.request, z.object({ ask: z.literal(ask), key: attemptKeyField, asked: z.object(asked) })),
    response: explained(bytesMax.response, z.union([...unserved, z.object({ served: z.object(served) })])),
    // Some requests may have been aborted on the worker's side only.
    perPeerMax: 2 * concurrentRequestsMax,
    // The submitter may be away for days.
    retry: { firstMs: 50, longestMs: 1_000, triesMax: Infinity },
  });

/** That many entries follow in `messages.viewEntries`. Null if the listing is denied. */
const listing = { entries: z.nullable(count.check(z.lte(listedEntriesMax))) };

const paths = z.array(pathField);
/** From a view's journal. */
const taskReadsSchema = z.object({
  read: z.array(fileField),
  listed: paths,
  missed: paths,
  denied: paths,
  /** The files in the home's hidden entries that the task has written or deleted in vain. */
  unreturned: z.optional(paths),
  /** The files that it has left in the private part of `/tmp`, and that do not come back. */
  droppedTemporary: z.optional(paths),
});
export type TaskReads = z.infer<typeof taskReadsSchema>;

/** `reads` is null if they do not fit. */
export const readReportSchema = z.object({
  key: attemptKeyField,
  manifest: hashField,
  reads: z.nullable(taskReadsSchema),
});
export type ReadReport = z.infer<typeof readReportSchema>;
export const readReportsBytesMax = 16 * MiB;

export const viewRequests = {
  /** `again` has the indexes of the reports whose attempts the submitter's log lacks so far. */
  viewReads: defineRequest({
    service: 'view-reads',
    who: anyMember,
    request: message(readReportsBytesMax, z.object({ reports: z.array(readReportSchema) })),
    response: message(MiB, z.object({ again: z.array(count) })),
    timeoutMs: 60_000,
    perPeerMax: 1,
    retry: { firstMs: 100, longestMs: 2_000, triesMax: Infinity },
  }),
  viewLookUp: viewRequest('look-up', { path: pathField }, { entry: z.nullable(entryField) }),
  /** Without a `program`, the listing is wanted ahead, and the user is not asked. */
  viewList: viewRequest('list', { path: pathField, program: z.nullable(programField) }, listing),
  viewOpen: viewRequest('open', { file: fileField, program: programField }, { isGranted: z.boolean() }),
  /** The bytes follow the response. */
  viewRead: viewRequest('read', { file: fileField, start: count, length: rangeBytes }, {}),
  /** The contents follow the response, which has their lengths. */
  viewReadAhead: viewRequest(
    'read-ahead',
    { files: z.readonly(z.array(fileField).check(z.maxLength(readAheadFilesMax))) },
    { lengths: z.array(z.nullable(rangeBytes)).check(z.maxLength(readAheadFilesMax)) },
  ),
  /** Sent once the task has ended. The submitter has a record of the changes when it answers. */
  viewChanges: viewRequest(
    'changes',
    { changes: reportedChangesSchema },
    { staying: stayingSchema },
    { request: outputListBytesMax, response: outputListBytesMax },
  ),
};

export const viewMessages = {
  viewEntries: message(
    8 * MiB,
    z.array(z.object({ name: nameField, entry: entryField })).check(z.minLength(1), z.maxLength(entriesPerMessageMax)),
  ),
};

/** With this many names, one lookup in five billion takes a missing name for one that may exist. */
export const hashedNamesMax = 50_000;
export const nameHashBytes = 6;

/** `hashes` is Base64. See `services/files/view/name-hashes.ts`. */
export const nameHashesSchema = z.object({
  salt: text(64),
  hashes: z.base64().check(z.maxLength((hashedNamesMax * nameHashBytes * 4) / 3)),
});
export type NameHashesDocument = z.infer<typeof nameHashesSchema>;
