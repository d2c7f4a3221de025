/** Reads and compares the versions of files. */
import { createHash, hash } from 'node:crypto';
import { type Stats, createReadStream } from 'node:fs';
import { lstat } from 'node:fs/promises';
import { isAsWritten, stampOfStats } from '../../../../shared/domain/file-stamp.ts';
import type { StagedEntry } from '../../../../shared/domain/task.ts';
import type { AddedText, FileVersion, Version } from '../../../formats/change-log.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import type { ContentStore } from '../../../ports/content-store.ts';
import { readLinkTarget } from '../inputs/folder-walk.ts';

export const isSameVersion = (one: Version | null, other: Version | null): boolean => {
  if (one?.type === 'file') return other?.type === 'file' && one.hash === other.hash;
  return one?.type === 'link' ? other?.type === 'link' && one.target === other.target : one?.type === other?.type;
};

/** A file needs a hash of its own, not that of a blob which it shares. */
export function entryVersion(entry: StagedEntry): Version {
  if (entry.type === 'link') return { type: 'link', target: entry.target };
  if (entry.type === 'folder') return { type: 'folder', mode: entry.mode };
  return { type: 'file', hash: entry.hash, bytes: entry.bytes, mode: entry.mode, modifiedMs: entry.modifiedMs };
}

/** Null if nothing is there, also if a file is where the path has a folder. */
export const statsAt = (path: string): Promise<Stats | null> =>
  lstat(toFsPath(path)).catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT' || error.code === 'ENOTDIR') return null;
    throw error;
  });

/** What is at `path`. A file with the size and time of one of the `assumed` versions is not read. Throws on file system errors. */
export async function readVersion(
  store: Pick<ContentStore, 'hashOf'>,
  path: string,
  found: Stats | null,
  assumed: readonly (Version | null)[] = [],
): Promise<Version | null> {
  if (found === null) return null;
  if (found.isSymbolicLink()) return { type: 'link', target: await readLinkTarget(path) };
  const mode = found.mode & 0o777;
  // A socket or a pipe must not be opened, and is as little Skein's to remove as a folder that is not empty.
  if (!found.isFile()) return { type: 'folder', mode };
  const known = assumed.find(
    (version): version is FileVersion =>
      version?.type === 'file' && version.modifiedMs !== null && isAsWritten(stampOfStats(found), version),
  );
  const hash = known?.hash ?? (await store.hashOf(path, found.size));
  return { type: 'file', hash, bytes: found.size, mode, modifiedMs: found.mtimeMs };
}

export interface ByteRange {
  readonly path: string;
  readonly at: number;
  readonly bytes: number;
}

export async function* readRange({ path, at, bytes }: ByteRange): AsyncGenerator<Buffer, undefined> {
  if (bytes > 0) yield* createReadStream(toFsPath(path), { start: at, end: at + bytes - 1 }) as AsyncIterable<Buffer>;
}

export const digestOfText = (text: Uint8Array): string => hash('sha256', text, 'buffer').toString('base64url', 0, 12);

/** Describes text that was appended. `isLines` if it is whole lines of text, as opposed to binary data or part of a line. */
export async function describeText(range: ByteRange): Promise<AddedText & { readonly isLines: boolean }> {
  const [whole, head] = [createHash('sha256'), createHash('sha256')];
  let [isInHead, isBinary, last] = [true, false, 0];
  for await (const chunk of readRange(range)) {
    whole.update(chunk);
    const end = chunk.indexOf(newline);
    if (isInHead) head.update(end < 0 ? chunk : chunk.subarray(0, end + 1));
    isInHead &&= end < 0;
    isBinary ||= chunk.includes(0);
    last = chunk.at(-1) ?? 0;
  }
  const short = (digest: Buffer): string => digest.toString('base64url', 0, 12);
  return {
    bytes: range.bytes,
    digest: short(whole.digest()),
    head: short(head.digest()),
    isLines: !isBinary && last === newline,
  };
}

export const newline = 10;

export const modeOf = (version: Version | null): number | undefined =>
  version?.type === 'link' ? undefined : version?.mode;
