/** Encodes the bodies of replies to the kernel. Each function is named after its structure in `linux/fuse.h`. */
import { constants, type StatsFs } from 'node:fs';
import { toFsPath } from '../../../os/fs-path.ts';
import { nameReuseMs } from '../../../ports/file-view.ts';
import { transferBytesMax } from './requests.ts';

export interface Stat {
  /** The permission bits. */
  mode: number;
  bytes: number;
  links: number;
  readonly inode: bigint;
  accessedNs: bigint;
  modifiedNs: bigint;
  changedNs: bigint;
}

export const fileTypes = {
  file: constants.S_IFREG,
  folder: constants.S_IFDIR,
  link: constants.S_IFLNK,
  pipe: constants.S_IFIFO,
  socket: constants.S_IFSOCK,
} as const;

export interface ShownNode {
  readonly id: number;
  readonly type: keyof typeof fileTypes;
  readonly stat: Stat;
}

export const noBody = Buffer.alloc(0);

/** Every change passes through the kernel, so what it has cached never goes stale. */
const cacheSeconds = 365 * 86_400;
const uid = process.getuid?.() ?? 0;
const gid = process.getgid?.() ?? 0;

const zeroed = (bytes: number): Buffer => Buffer.allocUnsafe(bytes).fill(0);

function writeNumber(out: Buffer, value: number, at: number): void {
  out.writeUInt32LE(value % 2 ** 32, at);
  out.writeUInt32LE(Math.floor(value / 2 ** 32), at + 4);
}

/** Seconds and nanoseconds, as in `struct timespec`. The nanoseconds are never negative. */
export function splitTime(ns: bigint): [bigint, bigint] {
  const fraction = ((ns % 1_000_000_000n) + 1_000_000_000n) % 1_000_000_000n;
  return [BigInt.asIntN(64, (ns - fraction) / 1_000_000_000n), fraction];
}

function writeAttr(out: Buffer, { type, stat }: ShownNode, at: number): void {
  out.writeBigUInt64LE(stat.inode, at);
  writeNumber(out, stat.bytes, at + 8);
  // With fewer blocks, `cp` and `tar` would take the file for sparse.
  writeNumber(out, Math.ceil(stat.bytes / 4_096) * 8, at + 16);
  [stat.accessedNs, stat.modifiedNs, stat.changedNs].forEach((time, index) => {
    const [seconds, nanoseconds] = splitTime(time);
    out.writeBigInt64LE(seconds, at + 24 + 8 * index);
    out.writeUInt32LE(Number(nanoseconds), at + 48 + 4 * index);
  });
  out.writeUInt32LE(fileTypes[type] | stat.mode, at + 60);
  out.writeUInt32LE(stat.links, at + 64);
  out.writeUInt32LE(uid, at + 68);
  out.writeUInt32LE(gid, at + 72);
  out.writeUInt32LE(4_096, at + 80);
}

export function attrOut(node: ShownNode): Buffer {
  const out = zeroed(104);
  out.writeUInt32LE(cacheSeconds, 0);
  writeAttr(out, node, 16);
  return out;
}

const entryBytes = 128;

/** Without a node, the kernel remembers that the name is missing. */
export function entryOut(view: number, node: ShownNode | null, out = zeroed(entryBytes)): Buffer {
  out.writeUInt32LE(cacheSeconds, 16);
  if (node === null) return out;
  out.writeUInt32LE(node.id, 0);
  out.writeUInt32LE(view, 4);
  out.writeUInt32LE(cacheSeconds, 24);
  writeAttr(out, node, 40);
  return out;
}

/** Views reuse their names, so the kernel must soon ask again. Its clock may tick as slowly as every 10 ms. */
export function viewEntryOut(view: number, root: ShownNode): Buffer {
  const out = entryOut(view, root);
  out.writeUInt32LE(0, 16);
  out.writeUInt32LE((nameReuseMs / 2) * 1_000_000, 32);
  return out;
}

/** `next` is the position at which the listing continues after this entry. */
export function direntPlus(view: number, name: string, node: ShownNode, next: number): Buffer {
  const bytes = Buffer.from(toFsPath(name));
  const out = entryOut(view, node, zeroed(entryBytes + 24 + Math.ceil(bytes.length / 8) * 8));
  out.writeBigUInt64LE(node.stat.inode, entryBytes);
  writeNumber(out, next, entryBytes + 8);
  out.writeUInt32LE(bytes.length, entryBytes + 16);
  out.writeUInt32LE(fileTypes[node.type] >> 12, entryBytes + 20);
  bytes.copy(out, entryBytes + 24);
  return out;
}

const FOPEN_KEEP_CACHE = 1 << 1;

export function openOut(handle = 0): Buffer {
  const out = zeroed(16);
  writeNumber(out, handle, 0);
  out.writeUInt32LE(FOPEN_KEEP_CACHE, 8);
  return out;
}

export function writeOut(bytes: number): Buffer {
  const out = zeroed(8);
  out.writeUInt32LE(bytes, 0);
  return out;
}

export function statfsOut(disk: Pick<StatsFs, 'blocks' | 'bfree' | 'bavail' | 'files' | 'ffree' | 'bsize'>): Buffer {
  const out = zeroed(80);
  [disk.blocks, disk.bfree, disk.bavail, disk.files, disk.ffree].forEach((count, index) =>
    writeNumber(out, Math.min(count, Number.MAX_SAFE_INTEGER), 8 * index),
  );
  out.writeUInt32LE(disk.bsize, 40);
  out.writeUInt32LE(255, 44);
  out.writeUInt32LE(disk.bsize, 48);
  return out;
}

const FUSE_ASYNC_READ = 1 << 0;
const FUSE_ATOMIC_O_TRUNC = 1 << 3;
const FUSE_BIG_WRITES = 1 << 5;
const FUSE_DO_READDIRPLUS = 1 << 13;
const FUSE_PARALLEL_DIROPS = 1 << 18;
const FUSE_MAX_PAGES = 1 << 22;
const FUSE_CACHE_SYMLINKS = 1 << 23;

/** Not the writeback cache, with which an append would read the file's last page. The kernel keeps locks by itself. */
const wantedFlags =
  FUSE_ASYNC_READ |
  FUSE_ATOMIC_O_TRUNC |
  FUSE_BIG_WRITES |
  FUSE_DO_READDIRPLUS |
  FUSE_PARALLEL_DIROPS |
  FUSE_MAX_PAGES |
  FUSE_CACHE_SYMLINKS;

/** All views share the kernel's limit on reads in progress, so those that wait for one submitter must not use it up. */
const backgroundRequestsMax = 16_384;

/** Protocol 7.31, of Linux 5.2. */
export function initOut(offered: { readonly readaheadBytes: number; readonly flags: number }): Buffer {
  const out = zeroed(64);
  out.writeUInt32LE(7, 0);
  out.writeUInt32LE(31, 4);
  out.writeUInt32LE(offered.readaheadBytes, 8);
  out.writeUInt32LE(offered.flags & wantedFlags, 12);
  out.writeUInt16LE(backgroundRequestsMax, 16);
  out.writeUInt16LE(backgroundRequestsMax, 18);
  out.writeUInt32LE(transferBytesMax, 20);
  // The granularity of times, in nanoseconds.
  out.writeUInt32LE(1, 24);
  out.writeUInt16LE(transferBytesMax / 4_096, 28);
  return out;
}

export function outHeader(unique: bigint, errno: number, bodyBytes: number): Buffer {
  const out = Buffer.allocUnsafe(16);
  out.writeUInt32LE(16 + bodyBytes, 0);
  out.writeInt32LE(-errno, 4);
  out.writeBigUInt64LE(unique, 8);
  return out;
}
