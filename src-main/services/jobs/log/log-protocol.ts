import { valueOf } from '../../../../shared/domain/failure.ts';
import { jobId, nodeId, slot, type JobId, type NodeId, type Slot } from '../../../../shared/domain/ids.ts';
import type { LogUpdate } from '../../../core/job-log/log-copy.ts';
import { supportedLevel } from '../../../core/levels/feature-levels.ts';
import { isCount, isText } from '../../../core/state-machine/shape.ts';
import type { Request } from '../../../core/state-machine/command.ts';
import type { ByteStream } from '../../../ports/streams.ts';
import { entryBytes, readEntry, readRequest, requestBytes } from '../../../runtime/entry-codec.ts';
import { chunkBytesMax, isRecord, malformed, writeMessage, type StreamReader } from '../../common/stream-messages.ts';
import type { JobDigests } from './job-digests.ts';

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
export const jobLogService = 'shared-book';
/** Versions up to feature level 32 kept balanced jobs in a second log, which has no deputies. */
export const legacyLogService = 'book';
/** An idle side sends an empty message this often. */
export const keepAliveMs = 10_000;
const messageBytesMax = 32 * 1_024 * 1_024;
const snapshotBytesMax = 512 * 1_024 * 1_024;
const requestsPerMessage = 64;

export interface Position {
  readonly epoch: string;
  readonly slot: Slot;
}

export interface LogHello {
  readonly owner: NodeId;
  readonly epoch: string;
  readonly level: number;
}

export const writeHello = (stream: ByteStream, { owner, epoch, level }: LogHello): Promise<void> =>
  writeMessage(stream, { author: owner, edition: epoch, level });

export async function readHello(reader: StreamReader, from: NodeId): Promise<LogHello> {
  const { edition, author, level } = recordIn(await reader.message(1_024));
  if (countIn(level) > supportedLevel) throw malformed('a job log of a newer version');
  return { epoch: textIn(edition), level: countIn(level), owner: author === undefined ? from : nodeId(textIn(author)) };
}

export interface LogReply {
  /** How far the follower has the writer's epoch. */
  readonly known: Slot;
  /** The position of its copy in another epoch. */
  readonly branch: Position | null;
  /** Empty below feature level 33. */
  readonly digests: JobDigests;
}

/** Null: this machine follows a writer that outranks the caller. */
export function writeReply(stream: ByteStream, reply: LogReply | null): Promise<void> {
  if (reply === null) return writeMessage(stream, { known: 0, elsewhere: true });
  const { known, branch, digests } = reply;
  return writeMessage(stream, {
    known,
    branch: branch && { edition: branch.epoch, slot: branch.slot },
    digests: [...digests],
  });
}

export async function readReply(reader: StreamReader): Promise<LogReply | null> {
  const { known, branch, elsewhere, digests = [] } = recordIn(await reader.message(messageBytesMax));
  if (elsewhere === true) return null;
  return {
    known: slot(countIn(known)),
    branch: isRecord(branch) ? { epoch: textIn(branch['edition']), slot: slot(countIn(branch['slot'])) } : null,
    digests: new Map(
      listIn(digests)
        .map(listIn)
        .map(([job, digest]) => [jobId(countIn(job)), textIn(digest)]),
    ),
  };
}

/** Asks for the offered copy without the jobs in `except`; null declines it. */
export const writeWanted = (stream: ByteStream, except: readonly JobId[] | null): Promise<void> =>
  writeMessage(stream, { wanted: except !== null, except });

export async function readWanted(reader: StreamReader): Promise<ReadonlySet<JobId> | null> {
  const { wanted, except = [] } = recordIn(await reader.message(messageBytesMax));
  return wanted === true ? new Set(jobsIn(except)) : null;
}

/** Null is a keep-alive. */
export async function writeUpdate(stream: ByteStream, update: LogUpdate | null): Promise<void> {
  if (update === null) return writeMessage(stream, {});
  if (update.type === 'entries') {
    const entries = update.entries.map(({ logged }) => base64(entryBytes(logged)));
    return writeMessage(stream, { from: update.entries[0]?.slot, entries });
  }
  const state = Buffer.from(update.snapshot.state);
  await writeMessage(stream, { page: update.snapshot.slot, bytes: state.length, jobs: update.snapshot.jobs });
  for (let at = 0; at < state.length; at += chunkBytesMax) await stream.write(state.subarray(at, at + chunkBytesMax));
}

/** Skips keep-alives. Null when the other side has closed the stream. */
export async function readUpdate(reader: StreamReader): Promise<LogUpdate | null> {
  for (;;) {
    const message = await reader.message(messageBytesMax);
    if (message === null) return null;
    const { from, entries, page, bytes, jobs } = recordIn(message);
    if (entries !== undefined) {
      const logged = listIn(entries).map((entry) => valueOf(readEntry(bytesIn(entry))));
      return { type: 'entries', entries: logged.map((each, at) => ({ slot: slot(countIn(from) + at), logged: each })) };
    }
    if (page === undefined) continue;
    if (countIn(bytes) > snapshotBytesMax) throw malformed('a job log that is too large');
    const parts: Uint8Array[] = [];
    for await (const part of reader.bytes(countIn(bytes))) parts.push(part);
    const state = Buffer.concat(parts).toString('utf8');
    return {
      type: 'snapshot',
      snapshot: { slot: slot(countIn(page)), state, jobs: jobs === undefined ? jobs : jobsIn(jobs) },
    };
  }
}

/** An empty list is a keep-alive. */
export async function writeRequests(stream: ByteStream, requests: readonly Request[]): Promise<void> {
  for (let at = 0; at === 0 || at < requests.length; at += requestsPerMessage)
    await writeMessage(stream, {
      requests: requests.slice(at, at + requestsPerMessage).map((each) => base64(requestBytes(each))),
    });
}

/** Null when the other side has closed the stream. */
export async function readRequests(reader: StreamReader): Promise<readonly Request[] | null> {
  const message = await reader.message(messageBytesMax);
  return message === null
    ? null
    : listIn(recordIn(message)['requests']).map((each) => valueOf(readRequest(bytesIn(each))));
}

const checked =
  <Value>(is: (value: unknown) => value is Value) =>
  (value: unknown): Value => {
    if (!is(value)) throw malformed('an invalid job log message');
    return value;
  };
const recordIn = checked(isRecord);
const listIn = checked<readonly unknown[]>(Array.isArray);
const textIn = checked(isText);
const countIn = checked(isCount);
const jobsIn = (value: unknown): readonly JobId[] => listIn(value).map((job) => jobId(countIn(job)));
const bytesIn = (value: unknown): Uint8Array => Buffer.from(textIn(value), 'base64');
const base64 = (bytes: Uint8Array): string => Buffer.from(bytes).toString('base64');
