/** The lines of the log of file hashes. They are checked by hand, because a schema takes too long for 200,000 files. */
import type { FileStamp } from '../../../../shared/domain/file-stamp.ts';
import { contentHash, type ContentHash } from '../../../../shared/domain/ids.ts';
import { parseJson } from '../../../../shared/domain/json.ts';

/** A local file as it was when it was read, and where in a blob its content is. */
export interface HashedFile extends Omit<FileStamp, 'device'> {
  readonly absolute: string;
  /** It is not stored, since a reboot may change it. */
  readonly device?: number;
  readonly hash: ContentHash;
  readonly at: number;
}

/** Where the lines are kept. */
export interface HashLog {
  lines(): AsyncIterable<{ readonly line: Buffer }>;
  append(line: string, sync: boolean): Promise<unknown>;
  replace(text: string): Promise<void>;
}

type Row = [absolute: string, inode: number, bytes: number, modifiedMs: number, changedMs: number, at: number];

/** Rows of files by the hash of their blob. */
export function formatHashedFiles(files: readonly HashedFile[]): string {
  const rowsByHash: Record<string, Row[]> = {};
  for (const { absolute, inode, bytes, modifiedMs, changedMs, hash, at } of files)
    (rowsByHash[hash] ??= []).push([absolute, inode, bytes, modifiedMs, changedMs, at]);
  return JSON.stringify(rowsByHash);
}

const isRow = (row: unknown): row is Row =>
  Array.isArray(row) &&
  row.length === 6 &&
  row.every((value, column) => typeof value === (column === 0 ? 'string' : 'number'));

/** Leaves out what is invalid. */
export function parseHashedFiles(line: string): HashedFile[] {
  const files: HashedFile[] = [];
  for (const [hash, rows] of Object.entries(parseJson(line) ?? {})) {
    if (!/^[0-9a-f]{64}$/.test(hash) || !Array.isArray(rows)) continue;
    for (const [absolute, inode, bytes, modifiedMs, changedMs, at] of rows.filter(isRow))
      files.push({ absolute, inode, bytes, modifiedMs, changedMs, hash: contentHash(hash), at });
  }
  return files;
}
