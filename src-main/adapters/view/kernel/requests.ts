/** Parses the kernel's requests. The layouts are those of `linux/fuse.h` on a little-endian machine. */
import { nameFromBytes } from '../../../../shared/domain/file-name-encoding.ts';

/** The most that one request reads or writes. */
export const transferBytesMax = 1_024 * 1_024;

/** The halves of the kernel's 64-bit node id. The mount's top folder is node 1 of view 0. */
export interface NodeId {
  readonly view: number;
  readonly node: number;
}

export interface AttributeChange {
  readonly mode: number | null;
  readonly bytes: number | null;
  readonly accessedNs: bigint | 'now' | null;
  readonly modifiedNs: bigint | 'now' | null;
}

/** What a process does in a view. A `mode` includes the file type. Offsets above 2^53 are rounded. */
export type FileOperation =
  | { readonly type: 'getattr' | 'readlink' | 'statfs' | 'opendir' }
  | { readonly type: 'lookup' | 'unlink' | 'rmdir'; readonly name: string }
  | { readonly type: 'setattr'; readonly change: AttributeChange }
  | { readonly type: 'symlink'; readonly name: string; readonly target: string }
  | { readonly type: 'mknod' | 'mkdir'; readonly name: string; readonly mode: number }
  | { readonly type: 'create'; readonly name: string; readonly mode: number; readonly flags: number }
  | { readonly type: 'tmpfile'; readonly mode: number }
  | {
      readonly type: 'rename';
      readonly name: string;
      readonly toFolder: NodeId;
      readonly toName: string;
      readonly flags: number;
    }
  | { readonly type: 'link'; readonly existing: NodeId; readonly name: string }
  | { readonly type: 'open'; readonly flags: number }
  | { readonly type: 'read'; readonly start: number; readonly length: number }
  /** `data` shares the memory of the request. */
  | { readonly type: 'write'; readonly start: number; readonly data: Buffer; readonly flags: number }
  | { readonly type: 'fallocate'; readonly end: number; readonly flags: number }
  | { readonly type: 'readdirplus'; readonly handle: number; readonly position: number; readonly length: number }
  | { readonly type: 'releasedir'; readonly handle: number };

/** What needs no view. */
export type ConnectionOperation =
  | { readonly type: 'init'; readonly major: number; readonly readaheadBytes: number; readonly flags: number }
  | { readonly type: 'forget'; readonly nodes: readonly (NodeId & { readonly lookups: number })[] }
  | { readonly type: 'interrupt'; readonly unique: bigint }
  | { readonly type: 'release' | 'ioctl' | 'unsupported' | 'malformed' };

export interface KernelRequest<Operation = FileOperation | ConnectionOperation> extends NodeId {
  readonly unique: bigint;
  /** The calling thread; 0 if the kernel itself asks, or the thread is outside the server's PID namespace. */
  readonly pid: number;
  readonly operation: Operation;
}

const headerBytes = 40;

/** Never throws. Null if there is not even a header to answer. */
export function parseRequest(bytes: Buffer): KernelRequest | null {
  if (bytes.length < headerBytes) return null;
  const id = nodeIdAt(bytes, 16);
  let operation: KernelRequest['operation'] = { type: 'malformed' };
  try {
    if (bytes.readUInt32LE(0) === bytes.length)
      operation = parseOperation(bytes.readUInt32LE(4), bytes.subarray(headerBytes), id);
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
  }
  return { unique: bytes.readBigUInt64LE(8), view: id.view, node: id.node, pid: bytes.readUInt32LE(32), operation };
}

const opcodes = {
  lookup: 1,
  forget: 2,
  getattr: 3,
  setattr: 4,
  readlink: 5,
  symlink: 6,
  mknod: 8,
  mkdir: 9,
  unlink: 10,
  rmdir: 11,
  rename: 12,
  link: 13,
  open: 14,
  read: 15,
  write: 16,
  statfs: 17,
  release: 18,
  init: 26,
  opendir: 27,
  releasedir: 29,
  create: 35,
  interrupt: 36,
  ioctl: 39,
  batchForget: 42,
  fallocate: 43,
  readdirplus: 44,
  rename2: 45,
  tmpfile: 51,
} as const;

/** Throws a RangeError if the body is too short or a value is out of range. */
function parseOperation(opcode: number, body: Buffer, id: NodeId): KernelRequest['operation'] {
  switch (opcode) {
    case opcodes.lookup:
      return { type: 'lookup', name: nameAt(body, 0) };
    case opcodes.forget:
      return { type: 'forget', nodes: [{ ...id, lookups: numberAt(body, 0) }] };
    case opcodes.batchForget:
      return { type: 'forget', nodes: parseForgetBatch(body) };
    case opcodes.getattr:
      return { type: 'getattr' };
    case opcodes.setattr:
      return { type: 'setattr', change: parseAttributeChange(body) };
    case opcodes.readlink:
      return { type: 'readlink' };
    case opcodes.symlink:
      return { type: 'symlink', name: nameAt(body, 0), target: stringAt(body, endOfString(body, 0) + 1) };
    case opcodes.mknod:
      return { type: 'mknod', mode: body.readUInt32LE(0), name: nameAt(body, 16) };
    case opcodes.mkdir:
      return { type: 'mkdir', mode: body.readUInt32LE(0), name: nameAt(body, 8) };
    case opcodes.create:
      return { type: 'create', flags: body.readUInt32LE(0), mode: body.readUInt32LE(4), name: nameAt(body, 16) };
    case opcodes.tmpfile:
      return { type: 'tmpfile', mode: body.readUInt32LE(4) };
    case opcodes.unlink:
      return { type: 'unlink', name: nameAt(body, 0) };
    case opcodes.rmdir:
      return { type: 'rmdir', name: nameAt(body, 0) };
    case opcodes.rename:
      return parseRename(body, 8, 0);
    case opcodes.rename2:
      return parseRename(body, 16, body.readUInt32LE(8));
    case opcodes.link:
      return { type: 'link', existing: nodeIdAt(body, 0), name: nameAt(body, 8) };
    case opcodes.open:
      return { type: 'open', flags: body.readUInt32LE(0) };
    case opcodes.read:
      return { type: 'read', start: numberAt(body, 8), length: lengthAt(body, 16) };
    case opcodes.write:
      if (body.length !== 40 + lengthAt(body, 16)) throw new RangeError('length');
      return { type: 'write', start: numberAt(body, 8), flags: body.readUInt32LE(32), data: body.subarray(40) };
    case opcodes.fallocate:
      return { type: 'fallocate', end: numberAt(body, 8) + numberAt(body, 16), flags: body.readUInt32LE(24) };
    case opcodes.statfs:
      return { type: 'statfs' };
    case opcodes.release:
      return { type: 'release' };
    case opcodes.opendir:
      return { type: 'opendir' };
    case opcodes.readdirplus:
      return {
        type: 'readdirplus',
        handle: numberAt(body, 0),
        position: numberAt(body, 8),
        length: lengthAt(body, 16),
      };
    case opcodes.releasedir:
      return { type: 'releasedir', handle: numberAt(body, 0) };
    case opcodes.init:
      return {
        type: 'init',
        major: body.readUInt32LE(0),
        readaheadBytes: body.readUInt32LE(8),
        flags: body.readUInt32LE(12),
      };
    case opcodes.interrupt:
      return { type: 'interrupt', unique: body.readBigUInt64LE(0) };
    case opcodes.ioctl:
      return { type: 'ioctl' };
    default:
      return { type: 'unsupported' };
  }
}

function parseForgetBatch(body: Buffer): (NodeId & { readonly lookups: number })[] {
  const nodes = [];
  for (let left = body.readUInt32LE(0), at = 8; left > 0; left--, at += 16)
    nodes.push({ ...nodeIdAt(body, at), lookups: numberAt(body, at + 8) });
  return nodes;
}

const FATTR_MODE = 1 << 0;
const FATTR_SIZE = 1 << 3;
const FATTR_ATIME = 1 << 4;
const FATTR_MTIME = 1 << 5;
const FATTR_ATIME_NOW = 1 << 7;
const FATTR_MTIME_NOW = 1 << 8;

/** Owners are left out: in a view, every file belongs to the task. */
function parseAttributeChange(body: Buffer): AttributeChange {
  const valid = body.readUInt32LE(0);
  const timeAt = (set: number, now: number, secondsAt: number, nanosecondsAt: number): bigint | 'now' | null => {
    if ((valid & set) === 0) return null;
    if ((valid & now) !== 0) return 'now';
    return body.readBigInt64LE(secondsAt) * 1_000_000_000n + BigInt(body.readUInt32LE(nanosecondsAt));
  };
  return {
    mode: valid & FATTR_MODE ? body.readUInt32LE(68) : null,
    bytes: valid & FATTR_SIZE ? numberAt(body, 16) : null,
    accessedNs: timeAt(FATTR_ATIME, FATTR_ATIME_NOW, 32, 56),
    modifiedNs: timeAt(FATTR_MTIME, FATTR_MTIME_NOW, 40, 60),
  };
}

const parseRename = (body: Buffer, namesAt: number, flags: number): FileOperation => ({
  type: 'rename',
  toFolder: nodeIdAt(body, 0),
  name: nameAt(body, namesAt),
  toName: nameAt(body, endOfString(body, namesAt) + 1),
  flags,
});

const nodeIdAt = (bytes: Buffer, at: number): NodeId => ({
  node: bytes.readUInt32LE(at),
  view: bytes.readUInt32LE(at + 4),
});

const numberAt = (bytes: Buffer, at: number): number => bytes.readUInt32LE(at) + bytes.readUInt32LE(at + 4) * 2 ** 32;

function lengthAt(bytes: Buffer, at: number): number {
  const length = bytes.readUInt32LE(at);
  if (length > transferBytesMax) throw new RangeError('length');
  return length;
}

function endOfString(bytes: Buffer, at: number): number {
  const end = bytes.indexOf(0, at);
  if (end <= at) throw new RangeError('string');
  return end;
}

const stringAt = (bytes: Buffer, at: number): string => nameFromBytes(bytes.subarray(at, endOfString(bytes, at)));

/** Names become parts of paths, so none may lead elsewhere. */
function nameAt(bytes: Buffer, at: number): string {
  const name = stringAt(bytes, at);
  if (name === '.' || name === '..' || name.includes('/')) throw new RangeError('name');
  return name;
}
