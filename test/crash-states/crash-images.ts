import { assert } from '../../shared/assert.ts';
import type { Random } from '../../src-main/core/machine/random.ts';
import {
  applyToFileContents,
  applyToDirectory,
  type FileContents,
  type DiskOperation,
  type DiskImage,
  type DirectoryEntries,
} from './memory-disk.ts';

export interface ImageOptions {
  /** The unit that a disk writes atomically. It is small in tests, so that small files span many sectors. */
  readonly sectorBytes: number;
  /** Limit on images per crash point. If there are more, a random sample is taken. */
  readonly imagesMax: number;
  readonly random: Random;
}

/** Up to this many items, all subsets are tried. Beyond that: prefixes, all but one, single items, and a random sample. */
const wholeSubsetsMax = 8;
const drawnSubsets = 40;

function* subsets<Item>(items: readonly Item[], random: Random): Generator<readonly Item[]> {
  if (items.length <= wholeSubsetsMax) {
    for (let mask = 0; mask < 2 ** items.length; mask++) yield items.filter((_, index) => (mask & (1 << index)) !== 0);
    return;
  }
  for (let length = 0; length <= items.length; length++) {
    yield items.slice(0, length);
    yield items.filter((_, index) => index !== length);
    yield items.filter((_, index) => index === length);
  }
  for (let draw = 0; draw < drawnSubsets; draw++) yield items.filter(() => random.next() < 0.5);
}

/** Splits a write into sector-sized parts that reach the disk independently. */
function fragments(operation: DiskOperation, sectorBytes: number): readonly DiskOperation[] {
  if (operation.type !== 'write') return [operation];
  const parts: DiskOperation[] = [];
  for (let at = 0; at < operation.bytes.byteLength;) {
    const offset = operation.offset + at;
    const end = Math.min(operation.bytes.byteLength, at + sectorBytes - (offset % sectorBytes));
    parts.push({ ...operation, offset, bytes: operation.bytes.subarray(at, end) });
    at = end;
  }
  return parts;
}

/** The writes to one file, in order: those that are certainly durable, and those that may be. */
class FileHistory {
  #durable: Uint8Array;
  #pending: { readonly operation: DiskOperation; certain: boolean; lost: boolean }[] = [];

  constructor(settled: Uint8Array = new Uint8Array()) {
    this.#durable = settled;
  }

  add(operation: DiskOperation): void {
    this.#pending.push({ operation, certain: false, lost: false });
  }

  sync(): void {
    for (const one of this.#pending) if (!one.lost) one.certain = true;
    while (this.#pending[0]?.certain === true) this.#settle(this.#pending.shift()?.operation);
  }

  syncFailed(): void {
    for (const one of this.#pending) if (!one.certain) one.lost = true;
  }

  #settle(operation: DiskOperation | undefined): void {
    if (operation === undefined || !('file' in operation)) return;
    const content: FileContents = new Map([[operation.file, this.#durable]]);
    applyToFileContents(content, operation);
    this.#durable = content.get(operation.file) ?? this.#durable;
  }

  /** Yields the contents that this file may have after a power cut. */
  *variants({ sectorBytes, random }: ImageOptions): Generator<Uint8Array> {
    const parts = this.#pending.flatMap(({ operation, certain }) =>
      (certain ? [operation] : fragments(operation, sectorBytes)).map((part) => ({ part, certain })),
    );
    const doubtful = parts.filter(({ certain }) => !certain);
    for (const chosen of subsets(doubtful, random)) {
      const persisted = parts.filter((one) => one.certain || chosen.includes(one));
      yield this.#with(persisted.map(({ part }) => part));
      yield* this.#torn(persisted, random);
    }
    // The new length may reach the disk before any of the data, in which case the rest reads as zeros.
    const longest = Math.max(
      0,
      ...parts.map(({ part }) => (part.type === 'write' ? part.offset + part.bytes.byteLength : 0)),
    );
    const certain = this.#with(parts.filter((one) => one.certain).map(({ part }) => part));
    if (longest > certain.byteLength) {
      const zeros = new Uint8Array(longest);
      zeros.set(certain);
      yield zeros;
    }
  }

  /** Yields a torn write that cuts the last part at a random byte, because not every disk writes sectors atomically. */
  *#torn(
    persisted: readonly { readonly part: DiskOperation; readonly certain: boolean }[],
    random: Random,
  ): Generator<Uint8Array> {
    const last = persisted.at(-1);
    if (last?.part.type !== 'write' || last.certain || last.part.bytes.byteLength < 2) return;
    const before = persisted.slice(0, -1).map(({ part }) => part);
    const length = 1 + random.below(last.part.bytes.byteLength - 1);
    yield this.#with([...before, { ...last.part, bytes: last.part.bytes.subarray(0, length) }]);
  }

  #with(operations: readonly DiskOperation[]): Uint8Array {
    const content: FileContents = new Map([[-1, this.#durable]]);
    for (const operation of operations) {
      if (operation.type === 'write' || operation.type === 'truncate')
        applyToFileContents(content, { ...operation, file: -1 });
    }
    return content.get(-1) ?? this.#durable;
  }
}

/** Tracks a run's disk operations and yields, at any point, the disk images that a power cut could leave. */
export class CrashImages {
  readonly #files = new Map<number, FileHistory>();
  readonly #names: DirectoryEntries = new Map();
  #pendingNames: DiskOperation[] = [];

  /** Starts from a durable image. Files are numbered as in a `MemoryDisk` of the same image. */
  constructor(from: DiskImage = new Map()) {
    let file = 0;
    for (const [path, bytes] of from) {
      file += 1;
      this.#names.set(path, file);
      this.#files.set(file, new FileHistory(bytes));
    }
  }

  follow(operation: DiskOperation): void {
    switch (operation.type) {
      case 'create':
        this.#files.set(operation.file, new FileHistory());
        this.#pendingNames.push(operation);
        break;
      case 'rename':
      case 'remove':
        this.#pendingNames.push(operation);
        break;
      case 'write':
      case 'truncate':
        this.#history(operation.file).add(operation);
        break;
      case 'sync':
        this.#history(operation.file).sync();
        break;
      case 'sync-failed':
        this.#history(operation.file).syncFailed();
        break;
      case 'sync-folder':
        for (const named of this.#pendingNames) applyToDirectory(this.#names, named);
        this.#pendingNames = [];
        break;
      case 'promise':
        break;
    }
  }

  #history(file: number): FileHistory {
    const known = this.#files.get(file);
    assert(known !== undefined, `file ${file} was never created`);
    return known;
  }

  /** Yields each possible state of the disk. Directory entries and file contents reach it independently. */
  *images(options: ImageOptions): Generator<DiskImage> {
    const namings = [...subsets(this.#pendingNames, options.random)].map((named) => {
      const seen: DirectoryEntries = new Map(this.#names);
      for (const operation of named) applyToDirectory(seen, operation);
      return seen;
    });
    const files = [...this.#files].filter(([file]) => namings.some((names) => [...names.values()].includes(file)));
    const variants = files.map(([file, history]) => ({ file, all: [...history.variants(options)] }));
    const total = variants.reduce((product, { all }) => product * all.length, namings.length);
    const share = Math.min(total, options.imagesMax);
    for (let index = 0; index < share; index++) {
      // Enumerate all combinations if they fit in the limit, otherwise sample at random.
      let number = total <= options.imagesMax ? index : Math.floor(options.random.next() * total);
      const names = namings[number % namings.length] ?? this.#names;
      number = Math.floor(number / namings.length);
      const contents: FileContents = new Map();
      for (const { file, all } of variants) {
        contents.set(file, all[number % all.length] ?? new Uint8Array());
        number = Math.floor(number / all.length);
      }
      yield new Map([...names].map(([path, file]) => [path, contents.get(file) ?? new Uint8Array()]));
    }
  }
}
