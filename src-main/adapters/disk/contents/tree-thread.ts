/**
 * A thread that hashes, and reads and writes many small files. It waits for each step of the system, which takes a fifth of
 * the time of doing so by promises, and would hold up everything else anywhere but here.
 */
import { createHash } from 'node:crypto';
import {
  chmodSync,
  closeSync,
  fchmodSync,
  fstatSync,
  futimesSync,
  mkdirSync,
  openSync,
  readFileSync,
  readSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeSync,
} from 'node:fs';
import { dirname } from 'node:path';
import { parentPort } from 'node:worker_threads';
import type { Marks } from '../../../ports/content-store.ts';
import { fileDate } from './file-dates.ts';
import { list, lookAt } from './looks.ts';
import { systemPath } from '../../../system-path.ts';
import { markOf, strip, tellsChanges, waitForNextTick } from './marks.ts';
import { passOn } from './task-folder-reuse.ts';
import { keep, name, takeOut } from './settling.ts';
import type {
  Packed,
  ReadOrder,
  TreeAnswers,
  TreeError,
  TreeOrder,
  TreeReply,
  UnpackEntry,
  UnpackOrder,
} from './tree-orders.ts';

type FileEntry = UnpackEntry & { readonly type: 'file' };

parentPort?.on('message', ({ id, order }: { id: number; order: TreeOrder }) => {
  parentPort?.postMessage(answer(id, order));
});

function answer(id: number, order: TreeOrder): TreeReply {
  try {
    switch (order.type) {
      case 'look':
        return { id, ok: true, value: lookAt(order.paths) };
      case 'list':
        return { id, ok: true, value: list(order) };
      case 'read':
        return { id, ok: true, value: read(order) };
      case 'pack':
        return { id, ok: true, value: pack(order.paths, order.into) };
      case 'unpack':
        return { id, ok: true, value: unpack(order) };
      case 'strip':
        return { id, ok: true, value: strip(order.folder, order.marks) };
      case 'pass-on':
        return { id, ok: true, value: order.passings.map(passOn) };
      case 'keep':
        return { id, ok: true, value: keep(order) };
      case 'take-out':
        return { id, ok: true, value: takeOut(order) };
      case 'name':
        return { id, ok: true, value: name(order) };
      case 'digest':
        return { id, ok: true, value: createHash('sha256').update(order.bytes).digest() };
    }
  } catch (error) {
    return { id, ok: false, error: errorOf(error) };
  }
}

function read({ path, bytesMax }: ReadOrder): TreeAnswers['read'] {
  try {
    const now = new Date();
    utimesSync(path, now, now);
  } catch {
    return null;
  }
  const { size } = statSync(path);
  return size > bytesMax ? size : readFileSync(path);
}

function pack(paths: readonly string[], into: string): Packed {
  const hash = createHash('sha256');
  const file = openSync(into, 'wx', 0o600);
  try {
    const bytes = paths.map((path) => {
      const content = readFileSync(systemPath(path));
      hash.update(content);
      writeAll(file, content);
      return content.length;
    });
    return { hash: hash.digest('hex'), bytes };
  } finally {
    closeSync(file);
  }
}

/** Links come last, so that nothing is written through one; dates and modes of folders after all that is in them. */
function unpack({ folder, entries, isMarked }: UnpackOrder): Marks {
  const made = new Set([folder]);
  const sources = new Map<string, number>();
  const marks = isMarked && tellsChanges(folder) ? new Map<string, bigint>() : null;
  const placeOf = (path: string): string => `${folder}/${path}`;
  const makeFolder = (path: string): void => {
    if (made.has(path)) return;
    makeFolder(dirname(path));
    mkdirSync(systemPath(path), { recursive: true });
    made.add(path);
  };
  try {
    for (const entry of entries) {
      const place = placeOf(entry.path);
      makeFolder(entry.type === 'folder' ? place : dirname(place));
      if (entry.type === 'file') writeFile(place, entry, sources, marks);
    }
  } finally {
    for (const source of sources.values()) closeSync(source);
  }
  for (const entry of entries)
    if (entry.type === 'link') symlinkSync(systemPath(entry.target), systemPath(placeOf(entry.path)));
  const folders = entries.filter((entry) => entry.type === 'folder');
  // The deepest first: a folder that may not be written takes no more changes.
  folders.sort((left, right) => right.path.length - left.path.length);
  for (const { path, mode, modifiedMs } of folders) {
    const place = systemPath(placeOf(path));
    if (modifiedMs !== null) utimesSync(place, fileDate(modifiedMs), fileDate(modifiedMs));
    chmodSync(place, mode);
  }
  if (marks === null || marks.size === 0) return new Map();
  waitForNextTick();
  return marks;
}

function writeFile(
  place: string,
  entry: FileEntry,
  sources: Map<string, number>,
  marks: Map<string, bigint> | null,
): void {
  const file = openSync(systemPath(place), entry.source === null ? 'r+' : 'wx', entry.mode | 0o200);
  try {
    if (entry.source !== null && entry.bytes > 0) {
      const source = sources.get(entry.source) ?? openSync(entry.source, 'r');
      sources.set(entry.source, source);
      copyRange(source, file, entry);
    }
    if (entry.modifiedMs !== null) futimesSync(file, fileDate(entry.modifiedMs), fileDate(entry.modifiedMs));
    fchmodSync(file, entry.mode);
    marks?.set(entry.path, markOf(fstatSync(file, { bigint: true })));
  } finally {
    closeSync(file);
  }
}

const buffer = Buffer.allocUnsafeSlow(1_024 * 1_024);

function copyRange(source: number, file: number, { at, bytes, path }: FileEntry): void {
  for (let done = 0; done < bytes;) {
    const count = readSync(source, buffer, 0, Math.min(buffer.length, bytes - done), at + done);
    if (count === 0) throw Object.assign(new Error('its stored bytes end too early'), { code: 'EIO', path });
    writeAll(file, buffer.subarray(0, count));
    done += count;
  }
}

function writeAll(file: number, bytes: Uint8Array): void {
  for (let at = 0; at < bytes.length;) at += writeSync(file, bytes, at);
}

function errorOf(error: unknown): TreeError {
  const { code = '', message, path = '' } = error as NodeJS.ErrnoException;
  return { code, message, path: String(path) };
}
