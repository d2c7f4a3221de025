/** Compares the versions of files, and describes text that was appended to them. */
import { createHash, hash } from 'node:crypto';
import type { StagedEntry } from '../../../../shared/domain/task.ts';
import type { AddedText, Version } from '../../../formats/change-log.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import { createReadStream } from '../paths/read-only-fs.ts';

export const isSameVersion = (one: Version | null, other: Version | null): boolean => {
  if (one?.type === 'file') return other?.type === 'file' && one.hash === other.hash;
  return one?.type === 'link' ? other?.type === 'link' && one.target === other.target : one?.type === other?.type;
};

/** A file needs a hash of its own, not that of a blob which it shares. */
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

export const digestOfText = (text: Uint8Array): string => hash('sha256', text, 'buffer').toString('base64url', 0, 12);

/** Describes text that was appended. `isLines` if it is whole lines of text, as opposed to binary data or part of a line. */
export async function describeText(range: ByteRange): Promise<AddedText & { readonly isLines: boolean }> {
  const whole = createHash('sha256');
  const head = createHash('sha256');
  let isInHead = true;
  let isBinary = false;
  let last = 0;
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

/** Whether two versions also have the same permissions and, if they are files, the same time. Setting a time rounds it. */
export function hasSameMetadata(one: Version | null, other: Version | null): boolean {
  if (one?.type !== 'file' || other?.type !== 'file') return modeOf(one) === modeOf(other);
  const isTimeUnknown = one.modifiedMs === null || other.modifiedMs === null;
  return one.mode === other.mode && (isTimeUnknown || Math.abs((one.modifiedMs ?? 0) - (other.modifiedMs ?? 0)) < 1);
}
