import { closeSync, lstatSync, opendirSync, openSync, readlinkSync, readSync } from 'node:fs';
import { join } from 'node:path';
import { failureError } from '../../../shared/domain/failure.ts';
import { nameFromBytes } from '../../../shared/domain/file-name-encoding.ts';
import { toFsPath } from '../../../src-main/os/fs-path.ts';
import type { FileVersion, ListedEntry, SourceEntry, ViewSource } from '../../../src-main/ports/view-source.ts';

export function entryAt(path: string): SourceEntry | null {
  const stats = lstatSync(toFsPath(path), { bigint: true, throwIfNoEntry: false });
  if (stats === undefined) return null;
  const stat = {
    mode: Number(stats.mode) & 0o7777,
    bytes: Number(stats.size),
    device: stats.dev,
    inode: stats.ino,
    links: Number(stats.nlink),
    modifiedNs: stats.mtimeNs,
    changedNs: stats.ctimeNs,
    version: [stats.ino, stats.size, stats.mtimeNs].join(':'),
  };
  if (stats.isSymbolicLink())
    return { ...stat, type: 'link', target: nameFromBytes(readlinkSync(toFsPath(path), 'buffer')) };
  return { ...stat, type: stats.isDirectory() ? 'folder' : 'file' };
}

/** In the disk's order. `readdirSync` would sort them. */
export function namesIn(path: string): string[] {
  using folder = opendirSync(toFsPath(path), { encoding: 'latin1' });
  const names: string[] = [];
  for (let entry = folder.readSync(); entry !== null; entry = folder.readSync())
    names.push(nameFromBytes(Buffer.from(entry.name, 'latin1')));
  return names;
}

export interface RecordedCall {
  readonly method: keyof ViewSource;
  readonly path: string;
  readonly program?: string;
}

/** A submitter that serves a local folder. */
export class FolderSource implements ViewSource {
  readonly calls: RecordedCall[] = [];
  /** The files and folders that the user says no to. */
  readonly denied = new Set<string>();
  /** Runs before each call, and may delay it or make it fail. */
  before: (call: RecordedCall, signal: AbortSignal) => Promise<unknown> | undefined = () => undefined;
  readonly #root: string;

  constructor(root: string) {
    this.#root = root;
  }

  /** The paths that were asked for with this method, in order. */
  pathsOf(method: keyof ViewSource): string[] {
    return this.calls.filter((call) => call.method === method).map(({ path }) => path);
  }

  async lookUp(path: string, signal: AbortSignal): Promise<SourceEntry | null> {
    await this.#begin({ method: 'lookUp', path }, signal);
    return Buffer.byteLength(path.split('/').at(-1) ?? '') > 255 ? null : entryAt(join(this.#root, path));
  }

  async list(path: string, program: string, signal: AbortSignal): Promise<readonly ListedEntry[] | 'denied'> {
    await this.#begin({ method: 'list', path, program }, signal);
    return this.denied.has(path) ? 'denied' : this.#listing(path);
  }

  async listAhead(path: string, signal: AbortSignal): Promise<readonly ListedEntry[] | null> {
    await this.#begin({ method: 'listAhead', path }, signal);
    return this.denied.has(path) ? null : this.#listing(path);
  }

  async open(file: FileVersion, program: string, signal: AbortSignal): Promise<'granted' | 'denied'> {
    await this.#begin({ method: 'open', path: file.path, program }, signal);
    this.#requireUnchanged(file);
    return this.denied.has(file.path) ? 'denied' : 'granted';
  }

  async read(file: FileVersion, start: number, length: number, signal: AbortSignal): Promise<Uint8Array> {
    await this.#begin({ method: 'read', path: file.path }, signal);
    return this.#read(file, start, length);
  }

  async readAhead(files: readonly FileVersion[], signal: AbortSignal): Promise<readonly (Uint8Array | null)[]> {
    await this.#begin({ method: 'readAhead', path: files[0]?.path ?? '' }, signal);
    return files.map((file) =>
      this.denied.has(file.path) ? null : this.#read(file, 0, entryAt(join(this.#root, file.path))?.bytes ?? 0),
    );
  }

  async #begin(call: RecordedCall, signal: AbortSignal): Promise<void> {
    this.calls.push(call);
    await this.before(call, signal);
  }

  #listing(path: string): ListedEntry[] {
    const folder = join(this.#root, path);
    return (entryAt(folder) === null ? [] : namesIn(folder)).flatMap((name) => {
      const entry = entryAt(join(folder, name));
      return entry === null ? [] : { name, entry };
    });
  }

  #read(file: FileVersion, start: number, length: number): Uint8Array {
    if (this.denied.has(file.path)) throw failureError('not-authorised', `${file.path} was read after a no`);
    this.#requireUnchanged(file);
    const bytes = Buffer.allocUnsafe(length);
    const descriptor = openSync(toFsPath(join(this.#root, file.path)), 'r');
    try {
      return bytes.subarray(0, readSync(descriptor, bytes, 0, length, start));
    } finally {
      closeSync(descriptor);
    }
  }

  #requireUnchanged({ path, version }: FileVersion): void {
    if (entryAt(join(this.#root, path))?.version !== version)
      throw failureError('precondition-failed', `${path} has changed`);
  }
}
