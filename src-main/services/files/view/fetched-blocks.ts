/**
 * Keeps what views have fetched of large files for a while, so that a job's tasks, and commands that follow each other, fetch it once.
 * Each attempt still opens the file at its submitter, which judges that and checks the version. The copies are in files without a name,
 * so nothing remains of them when the node ends.
 */
import { open, statfs, type FileHandle } from 'node:fs/promises';
import { join } from 'node:path';
import type { NodeId } from '../../../../shared/domain/ids.ts';
import { makeTemporaryFolder, removeTree } from '../../../os/own-folders.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { FileVersion, ViewSource } from '../../../ports/view-source.ts';
import { unlessAborted } from '../../common/concurrency.ts';
import { succeeds } from '../../common/succeeds.ts';

export interface FetchedBlocksOptions {
  /** An existing folder on the disk of Skein's home. */
  readonly folder: string;
  readonly clock: Pick<Clock, 'setTimer'>;
}

interface Copy {
  readonly file: Promise<FileHandle>;
  /** By number, how many bytes a block has once its fetch has ended; 0 if that has failed. */
  readonly blocks: Map<number, Promise<number>>;
  bytes: number;
}

/** Views ask for ranges that start at multiples of this. */
const blockBytes = 128 * 1_024;
const copiesMax = 256;
const bytesMax = 16 * 1_024 ** 3;
/** The copies also never take more than they leave free. */
const freeBytesMin = 1_024 ** 3;
/** After this long, a task no longer waits for another one's fetch. Only with its own can it say what it waits for. */
const patienceMs = 30_000;
const idleMs = 10 * 60_000;

export class FetchedBlocks {
  readonly #options: FetchedBlocksOptions;
  /** The last used comes last. */
  readonly #copies = new Map<string, Copy>();
  #bytes = 0;
  #cancelExpiry = (): void => undefined;

  constructor(options: FetchedBlocksOptions) {
    this.#options = options;
  }

  /** Returns a source whose reads are shared among the attempts of this submitter. */
  share(submitter: NodeId, source: Required<ViewSource>): ViewSource {
    return {
      lacks: (path) => source.lacks(path),
      lookUp: (...call) => source.lookUp(...call),
      list: (...call) => source.list(...call),
      listAhead: (...call) => source.listAhead(...call),
      open: (...call) => source.open(...call),
      readAhead: (...call) => source.readAhead(...call),
      read: this.#sharedRead(submitter, source),
    };
  }

  #sharedRead(submitter: NodeId, source: ViewSource): ViewSource['read'] {
    return async (file, start, length, signal) => {
      const fetch = (): Promise<Uint8Array> => source.read(file, start, length, signal);
      const copy = start % blockBytes === 0 ? this.#copyOf(submitter, file, length) : undefined;
      if (copy === undefined) return fetch();
      const blocks = blocksOf(start, length);
      // Deciding must not wait, or tasks that start together would all fetch.
      if (!blocks.every(({ number }) => copy.blocks.has(number))) return this.#keep(copy, start, blocks, fetch());
      const kept = await unlessAborted(this.#unlessLate(readKept(copy, start, length)), signal);
      return kept ?? this.#keep(copy, start, blocks, fetch());
    };
  }

  /** Frees the disk space. */
  clear(): void {
    this.#cancelExpiry();
    for (const key of this.#copies.keys()) this.#drop(key);
  }

  async #unlessLate(reading: Promise<Uint8Array | null>): Promise<Uint8Array | null> {
    const late = Promise.withResolvers<null>();
    const cancel = this.#options.clock.setTimer(patienceMs, () => late.resolve(null));
    return Promise.race([reading, late.promise]).finally(cancel);
  }

  #copyOf(submitter: NodeId, { path, version }: FileVersion, length: number): Copy | undefined {
    const key = JSON.stringify([submitter, path, version]);
    const copy = this.#copies.get(key) ?? (length < blockBytes ? undefined : this.#newCopy());
    if (copy === undefined) return undefined;
    this.#copies.delete(key);
    this.#copies.set(key, copy);
    for (const oldest of this.#copies.keys()) {
      if (oldest === key || (this.#copies.size <= copiesMax && this.#bytes < bytesMax)) break;
      this.#drop(oldest);
    }
    this.#cancelExpiry();
    this.#cancelExpiry = this.#options.clock.setTimer(idleMs, () => this.clear());
    return copy;
  }

  #newCopy(): Copy {
    const file = openWithoutName(this.#options.folder);
    void succeeds(file);
    return { file, blocks: new Map(), bytes: 0 };
  }

  #drop(key: string): void {
    const copy = this.#copies.get(key);
    if (copy === undefined) return;
    this.#copies.delete(key);
    this.#bytes -= copy.bytes;
    copy.bytes = Infinity;
    void succeeds(copy.file.then((file) => file.close()));
  }

  #keep(copy: Copy, start: number, blocks: readonly Block[], fetching: Promise<Uint8Array>): Promise<Uint8Array> {
    const isKept = fetching.then((content) => this.#write(copy, start, content)).catch(() => false);
    for (const { number, bytes } of blocks)
      copy.blocks.set(
        number,
        isKept.then((isWhole) => (isWhole ? bytes : 0)),
      );
    return fetching;
  }

  async #write(copy: Copy, start: number, content: Uint8Array): Promise<boolean> {
    const { bavail, bsize } = await statfs(this.#options.folder);
    if (bavail * bsize < this.#bytes + freeBytesMin) this.clear();
    if (copy.bytes >= bytesMax) return false;
    copy.bytes += content.length;
    this.#bytes += content.length;
    const { bytesWritten } = await (await copy.file).write(content, 0, content.length, start);
    return bytesWritten === content.length;
  }
}

interface Block {
  readonly number: number;
  readonly bytes: number;
}

const blocksOf = (start: number, length: number): Block[] =>
  Array.from({ length: Math.ceil(length / blockBytes) }, (_, at) => ({
    number: start / blockBytes + at,
    bytes: Math.min(blockBytes, length - at * blockBytes),
  }));

/** Null if a block is missing after all, or the copy has been dropped. */
async function readKept({ file, blocks }: Copy, start: number, length: number): Promise<Uint8Array | null> {
  for (const { number, bytes } of blocksOf(start, length)) if (((await blocks.get(number)) ?? 0) < bytes) return null;
  const read = await file.then((opened) => opened.read(Buffer.allocUnsafe(length), 0, length, start)).catch(() => null);
  return read?.bytesRead === length ? read.buffer : null;
}

async function openWithoutName(parent: string): Promise<FileHandle> {
  const folder = await makeTemporaryFolder('fetched', parent);
  try {
    return await open(join(folder, 'copy'), 'wx+', 0o600);
  } finally {
    await removeTree(folder);
  }
}
