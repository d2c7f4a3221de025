import { failureError } from '../../../../shared/domain/failure.ts';
import { readableName } from '../../../../shared/domain/file-name-encoding.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { readAheadFilesMax, sourceReadBytesMax, type FileVersion } from '../../../ports/view-source.ts';
import type { FileNode, FolderNode, RemoteContent } from './nodes.ts';
import { MustWait } from './outcomes.ts';
import type { ReadLog } from './read-log.ts';
import type { SourceClient } from './source-client.ts';

/** What a random read fetches. The kernel reads ahead by as much. */
const blockBytes = 128 * 1_024;
const readAheadBytesMax = 8 * sourceReadBytesMax;

const smallFileBytesMax = 64 * 1_024;
/** A task reads through a folder once it has opened this many of its files. */
const opensBeforeBatch = 3;
/** A batch has at most this many files for each one that the task has opened in the folder, which bounds what is sent in vain. */
const batchFactor = 4;

type RemoteFile = FileNode & { readonly remote: RemoteContent };

export const isRemote = (file: FileNode): file is RemoteFile => file.remote !== null;

const versionOf = ({ remote: { origin } }: RemoteFile): FileVersion => ({
  path: origin.path,
  version: origin.version ?? '',
});

const roundDown = (offset: number, unit: number): number => offset - (offset % unit);
const roundUp = (offset: number, unit: number): number => roundDown(offset + unit - 1, unit);

/** Fetches contents from the source into local files. Methods may throw `MustWait`. */
export class ContentLoader {
  readonly #source: SourceClient;
  readonly #log: ReadLog;
  /** The files whose opening has been counted. */
  readonly #opened = new Set<FileNode>();

  constructor(source: SourceClient, log: ReadLog) {
    this.#source = source;
    this.#log = log;
  }

  /** Whether the task may read the file. */
  open(file: RemoteFile): boolean {
    const { remote } = file;
    const { folder } = remote.origin;
    if (remote.consent === 'unknown') throw new MustWait(this.#batchWith(file, folder) ?? this.#ask(file));
    if (remote.consent === 'denied') return false;
    if (folder !== null && !this.#opened.has(file)) folder.sourceOpens++;
    this.#opened.add(file);
    return true;
  }

  /** Returns once the local file has these bytes. */
  load(file: RemoteFile, start: number, end: number): void {
    const { remote } = file;
    const isMissing = remote.missing.within(start, end).length > 0;
    if (isMissing && !this.open(file))
      throw failureError('not-authorised', msg('fuse.editDenied', { path: readableName(`/${remote.origin.path}`) }));
    if (remote.consent !== 'granted') return;

    // The run of bytes that were fetched before these shows how far the task has read in sequence, also with several readers.
    const first = roundDown(start, blockBytes);
    const ahead = Math.min(remote.unrequested.gapBefore(first), readAheadBytesMax);
    this.#request(file, first, roundUp(end + ahead, ahead < sourceReadBytesMax ? blockBytes : sourceReadBytesMax));
    if (isMissing) throw new MustWait((remote.arrival ??= Promise.withResolvers()).promise);
  }

  /** Returns once the local file is whole. */
  loadAll(file: RemoteFile): void {
    const [first] = file.remote.missing.ranges;
    if (first !== undefined) this.load(file, first.start, Math.min(first.end, first.start + readAheadBytesMax));
  }

  #ask(file: RemoteFile): Promise<void> {
    const { remote } = file;
    const { origin, program } = remote;
    return this.#source.shared(`open:${file.id}`, { method: 'open', file: versionOf(file), program }, (consent) => {
      if (remote.consent !== 'unknown') return;
      remote.origin = origin;
      remote.consent = consent;
      if (consent === 'denied') this.#log.add('denied', origin.path);
    });
  }

  #request(file: RemoteFile, start: number, end: number): void {
    const { missing, unrequested } = file.remote;
    for (const range of unrequested.within(start, end)) {
      for (let at = range.start; at < range.end; at += sourceReadBytesMax) {
        const length = Math.min(sourceReadBytesMax, range.end - at);
        if (missing.within(at, at + length).length === 0) continue;
        const call = { method: 'read', file: versionOf(file), start: at, length } as const;
        void this.#source.call(call, (bytes) => this.#store(file, bytes, call.start));
      }
    }
    unrequested.remove(start, end);
  }

  /** What the task has written or cut off meanwhile stays as it is. */
  #store({ remote, local }: RemoteFile, bytes: Uint8Array, at: number): void {
    this.#log.fetchedBytes += bytes.length;
    for (const { start, end } of remote.missing.within(at, at + bytes.length))
      local.write(bytes.subarray(start - at, end - at), start);
    remote.missing.remove(at, at + bytes.length);
    remote.arrival?.resolve();
    remote.arrival = null;
  }

  /** Fetches a small file together with its neighbours, or waits for the folder's batch in progress. Null if the file is not for a batch. */
  #batchWith(file: RemoteFile, folder: FolderNode | null): Promise<void> | null {
    if (folder === null || folder.sourceOpens < opensBeforeBatch || !mayBeInBatch(file)) return null;
    const key = `readAhead:${folder.id}`;
    const inProgress = this.#source.inProgress(key);
    if (inProgress !== undefined) return inProgress;

    const files = chooseBatch(file, folder);
    const origins = files.map(({ remote }) => remote.origin);
    return this.#source.shared(key, { method: 'readAhead', files: files.map(versionOf) }, (contents) =>
      files.forEach((each, index) => {
        const { remote, given } = each;
        const content = contents[index];
        remote.mayReadAhead = false;
        if (!content || content.length !== given?.bytes || remote.consent !== 'unknown') return;
        remote.origin = origins[index] ?? remote.origin;
        remote.consent = 'granted';
        remote.unrequested.remove(0, Infinity);
        this.#store(each, content, 0);
      }),
    );
  }
}

const mayBeInBatch = ({ remote, given, change }: RemoteFile): boolean =>
  remote.mayReadAhead && remote.consent === 'unknown' && change === 'none' && (given?.bytes ?? 0) <= smallFileBytesMax;

/** The file, and those that follow it in the folder's listing. */
function chooseBatch(file: RemoteFile, folder: FolderNode): RemoteFile[] {
  const nodes = Array.from(folder.entries.values(), ({ node }) => node);
  const first = nodes.indexOf(file) + 1;
  const filesMax = Math.min(batchFactor * folder.sourceOpens, readAheadFilesMax);
  const batch = new Set([file]);
  let bytes = file.stat.bytes;
  for (let step = 0; step < nodes.length && batch.size < filesMax; step++) {
    const node = nodes[(first + step) % nodes.length];
    if (node?.type !== 'file' || !isRemote(node) || !mayBeInBatch(node) || node.remote.origin.folder !== folder)
      continue;
    if (batch.has(node)) continue;
    bytes += node.stat.bytes;
    if (bytes > sourceReadBytesMax) break;
    batch.add(node);
  }
  return [...batch];
}
