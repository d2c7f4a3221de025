import type { JournalFile, JournalFileSystem } from '../../src-main/adapters/disk/journal-file-system.ts';

/** An entry in a disk's trace: a disk operation, or a test's marker of what must be durable from that point on. */
export type DiskOperation =
  | { readonly type: 'create'; readonly path: string; readonly file: number }
  | { readonly type: 'write'; readonly file: number; readonly offset: number; readonly bytes: Uint8Array }
  | { readonly type: 'truncate'; readonly file: number; readonly length: number }
  | { readonly type: 'sync'; readonly file: number }
  /** A failed fsync. Earlier writes may or may not be on disk, and no later fsync changes that. */
  | { readonly type: 'sync-failed'; readonly file: number }
  /** `file` is the file that was named `from` at the time of the call, because a directory on disk maps names to files. */
  | { readonly type: 'rename'; readonly from: string; readonly to: string; readonly file: number }
  | { readonly type: 'remove'; readonly path: string }
  | { readonly type: 'sync-folder' }
  /**
   * From here on, recovery must find one of `contents` at index `certain` or later. Later contents are appended as they
   * are written.
   */
  | { readonly type: 'promise'; readonly contents: readonly string[]; readonly certain: number };

type Change = Exclude<DiskOperation, { type: 'promise' }>;
export type FileContents = Map<number, Uint8Array>;
export type DirectoryEntries = Map<string, number>;
/** File contents by path, as found after a restart. */
export type DiskImage = ReadonlyMap<string, Uint8Array>;

function patched(old: Uint8Array, offset: number, bytes: Uint8Array): Uint8Array {
  const next = new Uint8Array(Math.max(old.byteLength, offset + bytes.byteLength));
  next.set(old);
  next.set(bytes, offset);
  return next;
}

function resized(old: Uint8Array, length: number): Uint8Array {
  const next = new Uint8Array(length);
  next.set(old.subarray(0, length));
  return next;
}

export function applyToFileContents(content: FileContents, operation: DiskOperation): void {
  if (operation.type === 'create') content.set(operation.file, new Uint8Array());
  if (operation.type !== 'write' && operation.type !== 'truncate') return;
  const old = content.get(operation.file) ?? new Uint8Array();
  content.set(
    operation.file,
    operation.type === 'write' ? patched(old, operation.offset, operation.bytes) : resized(old, operation.length),
  );
}

export function applyToDirectory(names: DirectoryEntries, operation: DiskOperation): void {
  if (operation.type === 'create') names.set(operation.path, operation.file);
  if (operation.type === 'remove') names.delete(operation.path);
  if (operation.type !== 'rename') return;
  names.delete(operation.from);
  names.set(operation.to, operation.file);
}

/** An injected failure: the error code and, for a write, how many bytes were written anyway. */
export interface DiskFault {
  readonly code: string;
  readonly bytesTaken?: number;
}

/**
 * An in-memory disk with a page cache, which is what readers see. It records each operation and fails where a test
 * tells it to. A failed fsync leaves the cache unchanged and marks it clean, as common file systems do.
 */
export class MemoryDisk implements JournalFileSystem {
  readonly operations: DiskOperation[] = [];
  /** Operation number `at` (from 0) and all later ones reject with `code`. */
  failure: { readonly at: number; readonly code: string } | null = null;
  /** Called before each operation with its number, to decide whether it fails. */
  fault: (change: Change, number: number) => DiskFault | null = () => null;
  readonly #content: FileContents = new Map();
  readonly #names: DirectoryEntries = new Map();
  #files = 0;

  constructor(from: DiskImage = new Map()) {
    for (const [path, bytes] of from) {
      const file = ++this.#files;
      this.#names.set(path, file);
      this.#content.set(file, bytes);
    }
  }

  /** Returns what a process starting now would see, without a power cut. */
  snapshot(): DiskImage {
    return new Map([...this.#names].map(([path, file]) => [path, this.#content.get(file) ?? new Uint8Array()]));
  }

  async #do(operation: Change): Promise<void> {
    // Yield once, as a real disk would at least, so that batches can form.
    await Promise.resolve();
    const number = this.operations.length;
    if (this.failure !== null && number >= this.failure.at) throw systemError(this.failure.code);
    const fault = this.fault(operation, number);
    if (fault !== null) {
      this.#applyPartially(operation, fault);
      throw systemError(fault.code);
    }
    this.#apply(operation);
  }

  #apply(operation: Change): void {
    this.operations.push(operation);
    applyToFileContents(this.#content, operation);
    applyToDirectory(this.#names, operation);
  }

  /** Records the partial effect of a failed operation. */
  #applyPartially(operation: Change, { bytesTaken = 0 }: DiskFault): void {
    if (operation.type === 'sync') this.#apply({ type: 'sync-failed', file: operation.file });
    if (operation.type === 'write' && bytesTaken > 0)
      this.#apply({ ...operation, bytes: operation.bytes.subarray(0, bytesTaken) });
  }

  makeFolder(): Promise<void> {
    return Promise.resolve();
  }

  list(folder: string): Promise<readonly string[]> {
    const within = [...this.#names.keys()].filter((path) => path.startsWith(`${folder}/`));
    return Promise.resolve(within.map((path) => path.slice(folder.length + 1)));
  }

  read(path: string): Promise<Uint8Array> {
    return Promise.resolve(this.#content.get(this.#names.get(path) ?? -1) ?? new Uint8Array());
  }

  async open(path: string, create: boolean): Promise<JournalFile> {
    if (create) await this.#do({ type: 'create', path, file: ++this.#files });
    const file = this.#names.get(path) ?? -1;
    return {
      write: (bytes, offset) => this.#do({ type: 'write', file, offset, bytes: Uint8Array.from(bytes) }),
      truncate: (length) => this.#do({ type: 'truncate', file, length }),
      sync: () => this.#do({ type: 'sync', file }),
      close: () => Promise.resolve(),
    };
  }

  rename(from: string, to: string): Promise<void> {
    return this.#do({ type: 'rename', from, to, file: this.#names.get(from) ?? -1 });
  }

  remove(path: string): Promise<void> {
    return this.#do({ type: 'remove', path });
  }

  syncFolder(): Promise<void> {
    return this.#do({ type: 'sync-folder' });
  }
}

const systemError = (code: string): Error => Object.assign(new Error(`injected ${code}`), { code });
