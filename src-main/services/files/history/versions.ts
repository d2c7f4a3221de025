/** Compares the versions of files, and describes text that was appended to them. */
import { createHash, hash } from 'node:crypto';
import type { StagedEntry } from '../../../../shared/domain/task.ts';
import type { AddedText, Version } from '../../../formats/change-log.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import { createReadStream } from '../paths/read-only-fs.ts';

const digestBytes = 12;

/** Whether two versions have the same type and content. Permissions and times are ignored, and all folders are equal. */
export function isSameVersion(one: Version | null, other: Version | null): boolean {
  if (one?.type === 'file') return other?.type === 'file' && one.hash === other.hash;
  if (one?.type === 'link') return other?.type === 'link' && one.target === other.target;
  return one?.type === other?.type;
}

/** The version of a staged entry. A small file must already have its own hash instead of its shared blob's: see `ownHashes`. */
export function entryVersion(entry: StagedEntry): Version {
  if (entry.type === 'link') return { type: 'link', target: entry.target };
  if (entry.type === 'folder') return { type: 'folder', mode: entry.mode, modifiedMs: entry.modifiedMs };
  return { type: 'file', hash: entry.hash, bytes: entry.bytes, mode: entry.mode, modifiedMs: entry.modifiedMs };
}

export interface ByteRange {
  readonly path: string;
  readonly at: number;
  readonly bytes: number;
}

export async function* readRange({ path, at, bytes }: ByteRange): AsyncGenerator<Buffer, undefined> {
  if (bytes > 0) yield* createReadStream(toFsPath(path), { start: at, end: at + bytes - 1 }) as AsyncIterable<Buffer>;
}

const shortDigest = (digest: Buffer): string => digest.toString('base64url', 0, digestBytes);

export const digestOfText = (text: Uint8Array): string => shortDigest(hash('sha256', text, 'buffer'));

/** Computes the digests of an appended text and of its first line. `isLines` is false for binary data or an unfinished last line. */
export async function describeText(range: ByteRange): Promise<AddedText & { readonly isLines: boolean }> {
  const whole = createHash('sha256');
  const head = createHash('sha256');
  let isInHead = true;
  let isBinary = false;
  let lastByte = 0;
  for await (const chunk of readRange(range)) {
    whole.update(chunk);
    const lineBreak = chunk.indexOf(newline);
    if (isInHead) head.update(lineBreak < 0 ? chunk : chunk.subarray(0, lineBreak + 1));
    isInHead &&= lineBreak < 0;
    isBinary ||= chunk.includes(0);
    lastByte = chunk.at(-1) ?? 0;
  }
  return {
    bytes: range.bytes,
    digest: shortDigest(whole.digest()),
    head: shortDigest(head.digest()),
    isLines: !isBinary && lastByte === newline,
  };
}

export const newline = 10;

export const modeOf = (version: Version | null): number | undefined =>
  version?.type === 'link' ? undefined : version?.mode;

/** Whether two versions have the same permissions and, if they are files, the same time. Setting a time rounds it, so 1 ms is tolerated. */
export function hasSameMetadata(one: Version | null, other: Version | null): boolean {
  if (one?.type !== 'file' || other?.type !== 'file') return modeOf(one) === modeOf(other);
  const isTimeUnknown = one.modifiedMs === null || other.modifiedMs === null;
  return one.mode === other.mode && (isTimeUnknown || Math.abs((one.modifiedMs ?? 0) - (other.modifiedMs ?? 0)) < 1);
}

export const ownerWrite = 0o200;

export const isReadOnlyFolder = (
  version: Version | null | undefined,
): version is Extract<Version, { type: 'folder' }> => version?.type === 'folder' && (version.mode & ownerWrite) === 0;

/** Whether the folder with this `mode` is read-only because the job has given it that `version`. */
export const isReadOnlyByJob = (mode: number, version: Version | null | undefined): boolean =>
  isReadOnlyFolder(version) && version.mode === (mode & 0o777);

/** Whether a folder is the job's read-only `version`, as a crash leaves it while the writer has made it writable. */
export const isLeftUnlocked = (current: Version | null, version: Version | null): boolean =>
  current?.type === 'folder' && isReadOnlyFolder(version) && current.mode === (version.mode | ownerWrite);
