import { contentHash, type ContentHash } from '../../../../shared/domain/ids.ts';
import { parseJson } from '../../../../shared/domain/json.ts';
import type { StagedEntry, StagedFile, TaskItem } from '../../../../shared/domain/task.ts';
import { tasksPerJobMax } from '../../../core/machine/limits.ts';
import { signedPartField, type SignedPart } from '../../../formats/fields.ts';
import { lineLogs } from '../../../formats/records.ts';
import { filesOf, parseStagedEntries } from '../../../formats/staged-entries.ts';
import { LineLog } from '../../../store/line-log.ts';
import { listKeys } from '../../../store/record.ts';

/** Returns the files that a part lists; none if it is invalid. */
export const filesOfPart = ({ files }: SignedPart): readonly StagedFile[] =>
  filesOf(parseStagedEntries(parseJson(files), tasksPerJobMax) ?? []);

interface PartFile {
  readonly file: LineLog;
  readonly blobs: Set<ContentHash>;
  /** The offset of each task's latest line. */
  readonly offsets: Map<number, number>;
}

/**
 * Stores the manifest parts (see `manifest-parts.ts`) that this machine has signed or replicated, in one file per job
 * with one line per part. Methods throw on file system errors.
 */
export class PartStore {
  readonly #home: string;
  readonly #files = new Map<ContentHash, Promise<PartFile>>();

  constructor(home: string) {
    this.#home = home;
  }

  async get(manifest: ContentHash, task: number): Promise<SignedPart | null> {
    const { file, offsets } = await this.#open(manifest);
    const offset = offsets.get(task);
    return offset === undefined ? null : parseLine(await file.lineAt(offset));
  }

  /** The part is on disk when this resolves. */
  async put(manifest: ContentHash, part: SignedPart): Promise<void> {
    const { file, offsets, blobs } = await this.#open(manifest);
    for (const { hash } of filesOfPart(part)) blobs.add(hash);
    offsets.set(part.task, await file.append(JSON.stringify(part), true));
  }

  /** A task's own inputs, without those that have not been read yet. */
  async inputsOf(manifest: ContentHash, task: number, item: TaskItem | undefined): Promise<readonly StagedEntry[]> {
    const part = item?.unread === undefined ? null : await this.get(manifest, task);
    return [...(item?.inputs ?? []), ...(part === null ? [] : filesOfPart(part))];
  }

  /** The blobs of all stored parts of a manifest. */
  async blobsOf(manifest: ContentHash): Promise<readonly ContentHash[]> {
    return [...(await this.#open(manifest)).blobs];
  }

  async manifests(): Promise<readonly ContentHash[]> {
    return (await listKeys(this.#home, lineLogs.manifestParts)).map(contentHash);
  }

  async forget(manifest: ContentHash): Promise<void> {
    const opened = await this.#files.get(manifest);
    await opened?.file.close();
    this.#files.delete(manifest);
    await this.#logOf(manifest).remove();
  }

  #open(manifest: ContentHash): Promise<PartFile> {
    const opening = this.#files.get(manifest) ?? this.#index(manifest);
    this.#files.set(manifest, opening);
    opening.catch(() => this.#files.delete(manifest));
    return opening;
  }

  async #index(manifest: ContentHash): Promise<PartFile> {
    const offsets = new Map<number, number>();
    const blobs = new Set<ContentHash>();
    for await (const { at, part } of this.#read(manifest)) {
      offsets.set(part.task, at);
      for (const { hash } of filesOfPart(part)) blobs.add(hash);
    }
    return { file: this.#logOf(manifest), offsets, blobs };
  }

  async *#read(manifest: ContentHash): AsyncGenerator<{ readonly at: number; readonly part: SignedPart }> {
    for await (const { at, line } of this.#logOf(manifest).lines()) {
      const part = line.length === 0 ? null : parseLine(line.toString());
      if (part !== null) yield { at, part };
    }
  }

  #logOf(manifest: ContentHash): LineLog {
    return new LineLog(lineLogs.manifestParts, this.#home, manifest);
  }
}

const parseLine = (line: string): SignedPart | null => signedPartField.safeParse(parseJson(line)).data ?? null;
