/**
 * Looks up the inputs that one task of this machine's job was given, and the local paths from which they were read.
 * Delivery compares the task's results with these inputs.
 */
import { join } from 'node:path';
import type { JobManifest, StagedEntry, StagedFile, TaskItem } from '../../../../../shared/domain/task.ts';
import type { FileVersion } from '../../../../formats/change-log.ts';
import { totalFileBytes, filesOf } from '../../../../formats/staged-entries.ts';
import type { ContentStore } from '../../../../ports/content-store.ts';
import { ownHashes } from '../../ledger/own-hashes.ts';
import { sharedByPath } from '../../manifests/long-list.ts';
import { foldName } from '../../manifests/portable-paths.ts';
import type { SubmissionRecord } from '../../../../formats/job-records.ts';
import { composed } from '../../../../os/composed-names.ts';

type InputOrigin = Pick<SubmissionRecord, 'sentFrom'>;

// These caches are shared by all tasks of a job.
const sourceExceptions = new WeakMap<InputOrigin, ReadonlyMap<string, string>>();

type BySource = ReadonlyMap<string, readonly StagedEntry[]>;
const sharedBySource = new WeakMap<ReadonlyMap<string, StagedEntry>, BySource>();

type ByContent = Promise<ReadonlyMap<string, readonly StagedFile[]>>;
const sharedByContent = new WeakMap<ReadonlyMap<string, StagedEntry>, ByContent>();

const contentAndTime = ({ hash, modifiedMs }: Pick<FileVersion, 'hash' | 'modifiedMs'>): string =>
  `${hash} ${Math.round(modifiedMs ?? 0)}`;

/** Lists each file under two keys: its hash, and its `contentAndTime`. */
async function indexByContent(inputs: ReadonlyMap<string, StagedEntry>, store: ContentStore): ByContent {
  const files = filesOf([...inputs.values()]);
  const hashed = await ownHashes(store, files);
  const keyed = files.flatMap((file) => {
    const rehashed = hashed.get(file) ?? file;
    return [rehashed.hash, contentAndTime(rehashed)].map((key) => ({ key, file }));
  });
  const groups = Map.groupBy(keyed, ({ key }) => key);
  return new Map([...groups].map(([key, group]) => [key, group.map(({ file }) => file)]));
}

/** The originals that a task has changed in its view, and the real paths of the names outside the job's folder. */
interface ViewedFiles {
  readonly given: readonly StagedEntry[];
  readonly outside: ReadonlyMap<string, string>;
}

/**
 * A task has the inputs that all tasks of the job share, and inputs of its own, which take precedence. The originals that it has changed in
 * its view count as shared, since every task could see them.
 */
export class GivenFiles {
  #taskInputsByContent: ByContent | undefined;
  #taskInputsBySource: BySource | undefined;
  readonly #sharedInputs: ReadonlyMap<string, StagedEntry>;
  readonly #taskInputs: ReadonlyMap<string, StagedEntry>;
  readonly #viewed: ReadonlyMap<string, StagedEntry>;
  readonly #outside: ViewedFiles['outside'];
  readonly #record: InputOrigin;
  readonly #isTaskForFile: boolean;

  constructor(
    record: InputOrigin,
    manifest: JobManifest,
    item: TaskItem,
    taskInputs: readonly StagedEntry[],
    viewed?: ViewedFiles,
  ) {
    this.#viewed = new Map(viewed?.given.map((entry) => [entry.path, entry]));
    this.#outside = viewed?.outside ?? new Map();
    this.#sharedInputs = sharedByPath(manifest);
    this.#taskInputs = new Map(taskInputs.map((entry) => [entry.path, entry]));
    this.#record = record;
    this.#isTaskForFile = item.file !== undefined;
  }

  get(name: string): StagedEntry | undefined {
    return this.#taskInputs.get(name) ?? this.#sharedInputs.get(name) ?? this.#viewed.get(name);
  }

  get bytes(): number {
    return totalFileBytes([...new Map([...this.#sharedInputs, ...this.#taskInputs]).values()]);
  }

  /** Returns the inputs that have the content of `file`, and those of them that also have its modification time. */
  async twinsOf(
    file: FileVersion,
    store: ContentStore,
  ): Promise<Record<'sameContent' | 'sameTime', readonly StagedFile[]>> {
    const shared = sharedByContent.get(this.#sharedInputs) ?? indexByContent(this.#sharedInputs, store);
    sharedByContent.set(this.#sharedInputs, shared);
    this.#taskInputsByContent ??= indexByContent(this.#taskInputs, store);
    const [sharedIndex, taskIndex] = await Promise.all([shared, this.#taskInputsByContent]);
    const lookUp = (key: string): readonly StagedFile[] => {
      const sharedFiles = sharedIndex.get(key) ?? [];
      const taskFiles = taskIndex.get(key);
      return taskFiles === undefined ? sharedFiles : [...taskFiles, ...sharedFiles];
    };
    return { sameContent: lookUp(file.hash), sameTime: lookUp(contentAndTime(file)) };
  }

  isTaskInput(name: string): boolean {
    return this.#taskInputs.has(name);
  }

  isShared(name: string): boolean {
    return this.#sharedInputs.has(name) || (this.#viewed.has(name) && !this.#taskInputs.has(name));
  }

  /**
   * The real path that an input was read from; null if that is not on record, or the input is not a file of this
   * machine.
   */
  sourceOf(name: string): string | null {
    const { sentFrom } = this.#record;
    const outside = this.#outside.get(name);
    if (outside !== undefined) return outside;
    if (sentFrom === undefined) return null;
    const except = sourceExceptions.get(this.#record) ?? new Map(sentFrom.except);
    sourceExceptions.set(this.#record, except);
    const source = except.get(name) ?? except.get(composed(name)) ?? join(sentFrom.folder, name);
    return source === '' ? null : source;
  }

  /** The other inputs that may have been read from the same file, through a link or under another spelling. */
  aliasesOf(name: string): readonly StagedEntry[] {
    const bySource = (entries: ReadonlyMap<string, StagedEntry>): BySource =>
      Map.groupBy(entries.values(), ({ path }) => foldName(this.sourceOf(path) ?? ''));
    const shared = sharedBySource.get(this.#sharedInputs) ?? bySource(this.#sharedInputs);
    sharedBySource.set(this.#sharedInputs, shared);
    this.#taskInputsBySource ??= bySource(this.#taskInputs);

    const key = foldName(this.sourceOf(name) ?? '');
    if (key === '') return [];
    return [shared, this.#taskInputsBySource]
      .flatMap((inputs) => inputs.get(key) ?? [])
      .filter(({ path }) => path !== name);
  }

  /**
   * The local paths of the files that the task's results are assumed to be made from: the task's own inputs, or the
   * shared inputs if it is not a task for a file and has no input files of its own.
   */
  sources(): { readonly paths: readonly string[]; readonly isShared: boolean } {
    const taskFiles = filesOf([...this.#taskInputs.values()]);
    const isShared = !this.#isTaskForFile && taskFiles.length === 0;
    const files = isShared ? filesOf([...this.#sharedInputs.values()]) : taskFiles;
    return { paths: files.flatMap(({ path }) => this.sourceOf(path) ?? []), isShared };
  }
}
