/** Describes what is on the submitter's disk in the terms of a view. */
import type { BigIntStats } from 'node:fs';
import { lstat, readlink } from 'node:fs/promises';
import { extname, isAbsolute } from 'node:path';
import { nameFromBytes } from '../../../../shared/domain/file-name-encoding.ts';
import { formatStamp, stampOfStats, type FileStamp } from '../../../../shared/domain/file-stamp.ts';
import type { FileVersion } from '../../../formats/change-log.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import type { SourceEntry } from '../../../ports/view-source.ts';
import { nullIfNotFound } from '../../common/file-failure.ts';
import { isExecutableHead, magicBytes, posixMode } from '../manifests/windows-modes.ts';
import { realFolder } from '../paths/real-path.ts';
import { toViewTarget } from './view-paths.ts';
import { openWithoutLinks } from './without-links.ts';

/** A path in the view, and on this disk. */
export interface Location {
  readonly path: string;
  readonly local: string;
}

export interface Found extends Location {
  readonly entry: SourceEntry;
  readonly stamp: FileStamp;
  /** Set if the job has changed the path since, so that `entry` describes what was there. A file has its version here. */
  readonly original?: FileVersion | 'no-file';
}

const nsPerSecond = 1_000_000_000n;

/** The same arithmetic as in Node's `Stats`, so that the result equals the times that delivery compares. */
function toMs(ns: bigint): number {
  const fraction = ((ns % nsPerSecond) + nsPerSecond) % nsPerSecond;
  return Number((ns - fraction) / nsPerSecond) * 1_000 + Number(fraction) / 1_000_000;
}

export const toNs = (ms: number): bigint =>
  BigInt(Math.floor(ms)) * 1_000_000n + BigInt(Math.round((ms - Math.floor(ms)) * 1_000_000));

export const stampOf = ({ dev, ino, size, mtimeNs, ctimeNs }: BigIntStats): FileStamp =>
  stampOfStats({
    dev: Number(dev),
    ino: Number(ino),
    size: Number(size),
    mtimeMs: toMs(mtimeNs),
    ctimeMs: toMs(ctimeNs),
  });

/** Null if nothing is there. Throws a FailureError on other errors. */
export async function stampAt(local: string): Promise<FileStamp | null> {
  const stats = await lstat(toFsPath(local), { bigint: true }).catch(nullIfNotFound(local));
  return stats && stampOf(stats);
}

export const versionOf = (stamp: FileStamp): string => formatStamp(stamp, 'contents');

/** Stats the entry at `location` by the path `via`. Null if it is missing, or a device, socket or pipe. Throws on other errors. */
export async function describeEntry(location: Location, via: string): Promise<Found | null> {
  const stats = await lstat(toFsPath(via), { bigint: true }).catch((error: NodeJS.ErrnoException) =>
    nullIfNotFound(location.local)(Object.assign(error, { path: location.local })),
  );
  if (stats === null || !(stats.isFile() || stats.isDirectory() || stats.isSymbolicLink())) return null;
  const stamp = stampOf(stats);
  const common = {
    mode: await modeOf(location.local, Number(stats.mode) & 0o7777, stats.isDirectory()),
    bytes: stamp.bytes,
    device: BigInt.asUintN(64, stats.dev),
    inode: BigInt.asUintN(64, stats.ino),
    links: Number(stats.nlink),
    modifiedNs: stats.mtimeNs,
    changedNs: stamp.changedMs === stamp.modifiedMs ? stats.mtimeNs : stats.ctimeNs,
    version: versionOf(stamp),
  };
  const entry: SourceEntry = stats.isSymbolicLink()
    ? { ...common, type: 'link', target: await targetOf(via) }
    : { ...common, type: stats.isFile() ? 'file' : 'folder' };
  return { ...location, entry, stamp };
}

async function targetOf(link: string): Promise<string> {
  const target = nameFromBytes(await readlink(toFsPath(link), 'buffer'));
  // A junction keeps its target as it was typed: in any case, or on a drive that stands for a folder or share.
  return toViewTarget(process.platform === 'win32' && isAbsolute(target) ? await realFolder(target) : target);
}

/** Opening every file of a listing would be slow, and would download those that a cloud drive has left online. */
const scriptExtensions = new Set(['', '.sh', '.bash', '.py', '.pl', '.rb']);

/** Windows has no permission bits, so a file is executable there if it starts like a script or a program. */
export async function modeOf(local: string, mode: number, isFolder: boolean): Promise<number> {
  if (process.platform !== 'win32') return mode;
  if (isFolder) return posixMode(mode, 'folder');
  if (!scriptExtensions.has(extname(local))) return posixMode(mode, 'data');
  const head = await readRange(local, 0, magicBytes).catch(() => null);
  return posixMode(mode, head !== null && isExecutableHead(head.bytes) ? 'executable' : 'data');
}

/**
 * Reads up to `length` bytes, and then takes the file's version: a write changes the times before the content. Null if no file is
 * at this real path. Throws on other errors.
 */
export async function readRange(
  local: string,
  start: number,
  length: number,
): Promise<{ readonly bytes: Buffer; readonly version: string } | null> {
  await using file = await openWithoutLinks(local);
  if (file === null || !(await file.stat()).isFile()) return null;
  const buffer = Buffer.allocUnsafe(length);
  let filled = 0;
  while (filled < length) {
    const { bytesRead } = await file.read(buffer, filled, length - filled, start + filled);
    if (bytesRead === 0) break;
    filled += bytesRead;
  }
  return { bytes: buffer.subarray(0, filled), version: versionOf(stampOf(await file.stat({ bigint: true }))) };
}
