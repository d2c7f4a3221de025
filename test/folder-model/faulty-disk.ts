/**
 * Intercepts the file system calls of the code under test. It runs the file worker in this thread, imitates other systems and disks, and
 * lets the model inject a fault or a user's action between any two system calls.
 */
import childProcess from 'node:child_process';
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { posix } from 'node:path';
import { deserializeError } from '../../src-main/adapters/disk/blobs/file-worker-messages.ts';
import { FileWorkerPool } from '../../src-main/adapters/disk/blobs/file-worker-pool.ts';
import { sharedLibc } from '../../src-main/os/libc.ts';

export const realFs = { ...fs };

export interface DiskKind {
  readonly name: string;
  readonly platform: NodeJS.Platform;
  /** Whether files can be exchanged atomically. Only then may the user save a file between its check and its rename. */
  readonly hasExchange: boolean;
  readonly hasLinks: boolean;
  /** Whether the folder is on the same disk as Skein's home. */
  readonly isHomesDisk: boolean;
  readonly ignoresCase: boolean;
}

const linux = { platform: 'linux', hasExchange: true, hasLinks: true, isHomesDisk: true, ignoresCase: false } as const;

export const diskKinds: readonly DiskKind[] = [
  { ...linux, name: 'Linux' },
  { ...linux, name: 'Linux, second disk', isHomesDisk: false },
  { ...linux, name: 'macOS', platform: 'darwin', hasExchange: false, ignoresCase: true },
  { ...linux, name: 'Windows', platform: 'win32', hasExchange: false, ignoresCase: true },
  { ...linux, name: 'memory card', hasExchange: false, hasLinks: false, isHomesDisk: false, ignoresCase: true },
];

/** A moment at which the model may act. `paths` are the absolute paths that Skein is about to use. */
export interface Moment {
  readonly paths: readonly string[];
  /** `operation`: between two operations of the file worker. `retry`: while it waits for a file. `call`: within an operation. */
  readonly kind: 'operation' | 'retry' | 'call';
  readonly call?: string;
}

export const disk = {
  kind: diskKinds[0]!,
  folder: '',
  onMoment: (_moment: Moment): void => undefined,
  /** After a crash, nothing is written any more. */
  hasCrashed: false,
  isFull: false,
  isHomeFull: false,
  lockedPath: null as string | null,
  /** The paths of the operation that is being carried out. */
  operation: [] as readonly string[],
  isAppending: false,
};

const systemError = (code: string, path: string): Error => Object.assign(new Error(`${code}: ${path}`), { code, path });

const isInFolder = (path: string): boolean => path.startsWith(`${disk.folder}/`);

/** The spelling that a path has on a disk that ignores letter case. */
export function spelled(path: string): string {
  if (!disk.kind.ignoresCase || !isInFolder(path)) return path;
  const folder = spelled(posix.dirname(path));
  const name = posix.basename(path);
  const names = realFs.statSync(folder, { throwIfNoEntry: false })?.isDirectory() ? realFs.readdirSync(folder) : [];
  return posix.join(folder, names.find((entry) => entry.toLowerCase() === name.toLowerCase()) ?? name);
}

const needSpace = new Set(['open', 'mkdir', 'link', 'symlink', 'copyFile', 'writeFile', 'write', 'fdatasync']);
const needClosedFiles = new Set(['rename', 'renameat2', 'rm', 'truncate']);

/** Lets the model act before a call that writes, and throws the error of any fault that is active. */
function beforeWrite(call: string, paths: readonly string[]): void {
  if (paths.some(isInFolder)) disk.onMoment({ kind: 'call', call, paths: disk.operation });
  const [first = '', second = first] = paths;
  if (disk.hasCrashed) throw systemError('EIO', first);
  if (needSpace.has(call) && (isInFolder(second) ? disk.isFull : disk.isHomeFull)) throw systemError('ENOSPC', second);
  if (needClosedFiles.has(call) && disk.lockedPath !== null && paths.includes(disk.lockedPath))
    throw systemError('EBUSY', first);
  if (call === 'link' && isInFolder(first) !== isInFolder(second) && !disk.kind.isHomesDisk)
    throw systemError('EXDEV', first);
  if (call === 'link' && paths.some(isInFolder) && !disk.kind.hasLinks) throw systemError('EPERM', first);
}

const readingCalls = ['lstat', 'stat', 'readdir', 'readlink', 'readFile', 'access', 'exists'];
const writingCalls = ['open', 'mkdir', 'rm', 'rmdir', 'chmod', 'utimes', 'truncate', 'writeFile'];
const callsWithTwoPaths = ['rename', 'link', 'copyFile', 'symlink'];

function intercepted(call: string, real: (...args: unknown[]) => unknown) {
  return (...args: unknown[]): unknown => {
    if (typeof args[0] !== 'string') return real(...args);
    const given = args.slice(0, callsWithTwoPaths.includes(call) ? 2 : 1).map(String);
    const onlyReads = readingCalls.includes(call) || (call === 'open' && isReadOnly(args[1]));
    if (!onlyReads) beforeWrite(call, given.slice(call === 'symlink' ? 1 : 0).map(spelled));
    const paths = given.map(spelled);
    // A rename may change only the spelling.
    if (call === 'rename' && paths[0] === paths[1])
      paths[1] = posix.join(posix.dirname(paths[1]!), posix.basename(given[1]!));
    return real(...paths, ...args.slice(paths.length));
  };
}

const isReadOnly = (flags: unknown): boolean => flags === undefined || flags === 'r' || flags === 'r+';

export async function interceptDisk(): Promise<void> {
  const sync = fs as unknown as Record<string, (...args: unknown[]) => unknown>;
  const promised = fs.promises as unknown as typeof sync;
  for (const call of [...readingCalls, ...writingCalls, ...callsWithTwoPaths]) {
    sync[`${call}Sync`] = intercepted(call, sync[`${call}Sync`]!);
    const real = promised[call] && intercepted(call, promised[call]);
    if (real) promised[call] = async (...args) => real(...args);
  }
  const { createReadStream } = fs;
  fs.createReadStream = (path, options) => createReadStream(spelled(String(path)), options);
  // The model simulates crashes of the process, not power cuts, so syncing is unnecessary.
  fs.fsyncSync = () => undefined;
  // The writer asks `ls` and `icacls` of the imitated systems for tags and access lists, which the model's files do not have.
  Object.assign(childProcess, { spawnSync: () => ({ stdout: '' }) });
  interceptAppends();
  await interceptHandles();
  syncBuiltinESMExports();
  interceptLibc();
  await runWorkerHere();
  Atomics.wait = () => {
    disk.onMoment({ kind: 'retry', paths: disk.operation });
    return 'timed-out';
  };
}

/** An append changes the user's file in place. It gets only a few bytes into the file at a time, so that a fault can tear a line. */
function interceptAppends(): void {
  const bytesPerWrite = 4;
  fs.writeSync = ((file: number, bytes: Uint8Array, at: number): number => {
    if (!disk.isAppending) return realFs.writeSync(file, bytes, at);
    beforeWrite('write', disk.operation);
    return realFs.writeSync(file, bytes, at, Math.min(bytesPerWrite, bytes.length - at));
  }) as typeof fs.writeSync;
  fs.fdatasyncSync = () => {
    if (disk.isAppending) beforeWrite('fdatasync', disk.operation);
  };
}

async function interceptHandles(): Promise<void> {
  await using handle = await fs.promises.open(import.meta.filename);
  const prototype = Object.getPrototypeOf(handle) as Record<string, (...args: unknown[]) => Promise<unknown>>;
  const appendFile = prototype['appendFile']!;
  prototype['sync'] = async () => undefined;
  prototype['datasync'] = async () => undefined;
  prototype['appendFile'] = async function (this: unknown, ...args) {
    beforeWrite('writeFile', ['a file in the home']);
    return appendFile.apply(this, args);
  };
}

function interceptLibc(): void {
  const libc = sharedLibc() as unknown as Record<string, (...args: unknown[]) => number>;
  const real = libc['renameat2']!;
  for (const name of ['llistxattr', 'lgetxattr', 'lsetxattr']) {
    const call = libc[name]!;
    libc[name] = (path, ...rest) => call(Buffer.from(`${spelled(String(path).slice(0, -1))}\0`), ...rest);
  }
  libc['renameat2'] = (...args) => {
    if (!disk.kind.hasExchange) return -1;
    try {
      beforeWrite('renameat2', [String(args[1]).slice(0, -1), String(args[3]).slice(0, -1)]);
    } catch {
      return -1;
    }
    return real(...args);
  };
}

async function runWorkerHere(): Promise<void> {
  const { handleRequest } = await import('../../src-main/adapters/disk/blobs/file-worker.ts');
  const answer = (request: Parameters<typeof handleRequest>[1]): unknown => {
    // As between threads, only what can be cloned arrives.
    const reply = structuredClone(handleRequest(0, request));
    if (!reply.ok) throw deserializeError(reply.error);
    return reply.value;
  };
  const run = async (request: Parameters<typeof handleRequest>[1]): Promise<unknown> => {
    disk.operation = [];
    if (request.type === 'inspect' && request.paths.some(isInFolder))
      disk.onMoment({ kind: 'operation', paths: request.paths });
    if (request.type !== 'perform') return answer(request);
    return request.operations.flatMap((operation) => {
      disk.operation = [operation.path, ...('to' in operation ? [operation.to] : [])];
      disk.onMoment({ kind: 'operation', paths: disk.operation });
      disk.isAppending = operation.type === 'append';
      const results = answer({ type: 'perform', operations: [operation] });
      disk.isAppending = false;
      disk.operation = [];
      return results;
    });
  };
  FileWorkerPool.prototype.run = run as FileWorkerPool['run'];
}

export function useDisk(kind: DiskKind, folder: string): void {
  Object.assign(disk, { kind, folder, onMoment: () => undefined });
  Object.defineProperty(process, 'platform', { value: kind.platform });
  endFaults();
}

export function endFaults(): void {
  Object.assign(disk, { hasCrashed: false, isFull: false, isHomeFull: false, lockedPath: null });
}

/** Returns a time that is later than the ctime of every file so far, and earlier than that of every later one. */
export function tick(probe: string): number {
  const touch = (): number => {
    realFs.utimesSync(probe, 1, 1);
    return realFs.statSync(probe).ctimeMs;
  };
  const before = touch();
  while (touch() <= before + 0.002) {
    // Spin until the file system's clock has advanced.
  }
  return before + 0.001;
}
