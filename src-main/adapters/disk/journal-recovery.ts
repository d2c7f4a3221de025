import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { inBatches } from '../../../shared/domain/collections.ts';
import { fail, ok, type Failure, type Result } from '../../../shared/domain/failure.ts';
import { errorCode } from './disk-failure.ts';
import type { JournalFile, JournalFileSystem } from './journal-file-system.ts';
import {
  decodeHeader,
  encodeHeader,
  encodeMarker,
  encodeRecords,
  headerBytes,
  markerBytes,
  scanSegment,
  type ScannedSegment,
  type SegmentHeader,
} from './journal-format.ts';

/** The segment that is being written. */
export interface OpenSegment {
  readonly file: JournalFile;
  readonly header: SegmentHeader;
  /** The byte offset of the next frame. */
  position: number;
  /** The file's length. The bytes after `position` are preallocated zeros, so the next sync need not allocate space. */
  length: number;
}

export interface RecoveredJournal {
  readonly segment: OpenSegment;
  readonly records: readonly Uint8Array[];
  readonly tornBytes: number;
  readonly bytes: number;
  /** True if the folder held no segment before. */
  readonly created: boolean;
}

interface NamedSegment {
  readonly name: string;
  readonly generation: number;
  readonly index: number;
}

const namePattern = /^journal-(\d{8})-(\d{8})\.seg$/;
const unfinishedSuffix = '.new';
/** Bytes encoded and written at a time, so that other work can run in between. */
const batchBytes = 512 * 1_024;

export function segmentName(generation: number, index: number): string {
  const digits = (value: number): string => String(value).padStart(8, '0');
  return `journal-${digits(generation)}-${digits(index)}.seg`;
}

/** The file names that belong to generations before `generation`, or to unfinished writes. */
export function obsoleteNames(names: readonly string[], generation: number): readonly string[] {
  return names.filter((name) => {
    const match = namePattern.exec(name);
    return match === null ? name.endsWith(`.seg${unfinishedSuffix}`) : Number(match[1]) < generation;
  });
}

/**
 * Creates a segment that starts with the records in `head`. It gets its final name only once it is complete on disk, so
 * damage to a visible segment's header or head is never the result of a crash.
 */
export async function createSegment(
  files: JournalFileSystem,
  dir: string,
  place: { readonly generation: number; readonly index: number },
  head: Iterable<Uint8Array>,
): Promise<OpenSegment> {
  const header: SegmentHeader = { nonce: randomBytes(8), ...place };
  const path = join(dir, segmentName(place.generation, place.index));
  const file = await files.open(path + unfinishedSuffix, true);
  try {
    await file.write(encodeHeader(header), 0);
    let position = headerBytes;
    for (const batch of inBatches(head, batchBytes, (record) => record.byteLength)) {
      const bytes = encodeRecords(header.nonce, position, batch);
      await file.write(bytes, position);
      position += bytes.byteLength;
    }
    await file.write(encodeMarker(header.nonce, position), position);
    await file.sync();
    await files.rename(path + unfinishedSuffix, path);
    await files.syncFolder(dir);
    return openAt(file, header, position + markerBytes);
  } catch (error) {
    // Free the space of the unfinished file. Clean-up errors are ignored in favour of the original error.
    await file.close().catch(() => undefined);
    await files.remove(path + unfinishedSuffix).catch(() => undefined);
    throw error;
  }
}

const openAt = (file: JournalFile, header: SegmentHeader, end: number): OpenSegment => ({
  file,
  header,
  position: end,
  length: end,
});

function currentSegments(names: readonly string[]): readonly NamedSegment[] {
  const all = names.flatMap((name): NamedSegment[] => {
    const match = namePattern.exec(name);
    return match === null ? [] : [{ name, generation: Number(match[1]), index: Number(match[2]) }];
  });
  const newest = all.reduce((most, segment) => Math.max(most, segment.generation), 0);
  return all.filter((segment) => segment.generation === newest).sort((left, right) => left.index - right.index);
}

function corrupt(path: string, offset: number, what: string): { ok: false; failure: Failure } {
  return fail(
    'corrupt',
    `${path} is damaged at byte ${String(offset)}: ${what}`,
    'this machine must not vote from this journal; let it return to the swarm as a new member',
  );
}

interface ReadSegment {
  readonly header: SegmentHeader;
  readonly scanned: ScannedSegment;
  readonly bytes: Buffer;
}

async function readSegment(
  files: JournalFileSystem,
  path: string,
  expected: NamedSegment,
  last: boolean,
): Promise<Result<ReadSegment>> {
  let read: Uint8Array;
  try {
    read = await files.read(path);
  } catch (error) {
    // An unreadable sector counts as corruption.
    if (errorCode(error) !== 'EIO') throw error;
    return corrupt(path, 0, 'the disk cannot read it (EIO)');
  }
  const bytes = Buffer.from(read.buffer, read.byteOffset, read.byteLength);
  const header = decodeHeader(bytes);
  if (header === null) return corrupt(path, 0, 'its header does not match its checksum');
  if (header.generation !== expected.generation || header.index !== expected.index) {
    return corrupt(path, 16, 'its header names another segment');
  }
  const scanned = scanSegment(bytes, header.nonce);
  if (scanned.damagedBeforeMarker) {
    return corrupt(path, scanned.wholeBytes, 'a record that had been synced does not match its checksum');
  }
  if (!last && !scanned.sealed)
    return corrupt(path, scanned.wholeBytes, 'it ends early, though a later segment exists');
  if (scanned.sealed && scanned.usedBytes > scanned.wholeBytes) {
    return corrupt(path, scanned.wholeBytes, 'bytes follow its end');
  }
  return ok({ header, scanned, bytes });
}

/**
 * Reads the newest generation of the journal in `dir`, drops a torn tail, and opens the last segment for appending. All
 * returned records are durable: complete records that a crash left unsynced are synced first. Fails with `corrupt`;
 * rejects with system errors.
 */
export async function recoverJournal(files: JournalFileSystem, dir: string): Promise<Result<RecoveredJournal>> {
  await files.makeFolder(dir);
  const names = await files.list(dir);
  const segments = currentSegments(names);
  const generation = segments[0]?.generation ?? 1;
  const records: Uint8Array[] = [];
  let bytes = 0;
  let end: { readonly segment: NamedSegment; readonly read: ReadSegment } | null = null;
  for (const [place, segment] of segments.entries()) {
    const path = join(dir, segment.name);
    if (segment.index !== place)
      return corrupt(path, 0, `the segment before it, ${segmentName(generation, place)}, is missing`);
    const read = await readSegment(files, path, segment, place === segments.length - 1);
    if (!read.ok) return read;
    for (const record of read.value.scanned.records) records.push(record);
    bytes += read.value.scanned.wholeBytes;
    end = { segment, read: read.value };
  }
  for (const name of obsoleteNames(names, generation)) await files.remove(join(dir, name));
  if (end === null || end.read.scanned.sealed) {
    const index = end === null ? 0 : end.segment.index + 1;
    if (end !== null) await (await rewriteUnsyncedTail(files, join(dir, end.segment.name), end.read)).close();
    const segment = await createSegment(files, dir, { generation, index }, []);
    return ok({ segment, records, tornBytes: 0, bytes: bytes + segment.position, created: end === null });
  }
  const segment = await reopen(files, join(dir, end.segment.name), end.read);
  const tornBytes = Math.max(0, end.read.scanned.usedBytes - end.read.scanned.wholeBytes);
  return ok({ segment, records, tornBytes, bytes: bytes + markerBytes, created: false });
}

/**
 * Rewrites and syncs the last marker and the complete records after it. They may exist only in the page cache, marked
 * clean by a sync that failed before this process started, in which case another sync would falsely report success
 * (Rebello et al., "Can Applications Recover from fsync Failures?", USENIX ATC 2020, section 3).
 */
async function rewriteUnsyncedTail(files: JournalFileSystem, path: string, read: ReadSegment): Promise<JournalFile> {
  const file = await files.open(path, false);
  try {
    const { wholeBytes, syncedBytes } = read.scanned;
    if (wholeBytes < read.bytes.byteLength) await file.truncate(wholeBytes);
    if (syncedBytes < wholeBytes) await file.write(read.bytes.subarray(syncedBytes, wholeBytes), syncedBytes);
    await file.sync();
    return file;
  } catch (error) {
    await file.close().catch(() => undefined);
    throw error;
  }
}

async function reopen(files: JournalFileSystem, path: string, read: ReadSegment): Promise<OpenSegment> {
  const file = await rewriteUnsyncedTail(files, path, read);
  const position = read.scanned.wholeBytes;
  try {
    await file.write(encodeMarker(read.header.nonce, position), position);
    await file.sync();
    return openAt(file, read.header, position + markerBytes);
  } catch (error) {
    await file.close().catch(() => undefined);
    throw error;
  }
}
