/** What one task of this machine's job was given, and where each file was read. */
import { join } from 'node:path';
import type { JobManifest, StagedEntry, StagedFile, TaskItem } from '../../../../shared/domain/task.ts';
import type { FileVersion } from '../../../formats/change-log.ts';
import { totalFileBytes, filesOf } from '../../../formats/staged-entries.ts';
import type { ContentStore } from '../../../ports/content-store.ts';
import { ownHashes } from '../ledger/own-hashes.ts';
import { sharedByPath } from '../manifests/long-list.ts';
import { foldName } from '../manifests/portable-paths.ts';
import type { SubmissionHistory } from './submission-records.ts';
import { composed } from '../../../os/composed-names.ts';

const exceptions = new WeakMap<SubmissionHistory, ReadonlyMap<string, string>>();

type BySource = ReadonlyMap<string, readonly StagedEntry[]>;
const sharedBySource = new WeakMap<ReadonlyMap<string, StagedEntry>, BySource>();

type ByContent = Promise<ReadonlyMap<string, readonly StagedFile[]>>;
const sharedByContent = new WeakMap<ReadonlyMap<string, StagedEntry>, ByContent>();

const contentAndTime = ({ hash, modifiedMs }: Pick<FileVersion, 'hash' | 'modifiedMs'>): string =>
  `${hash} ${Math.round(modifiedMs ?? 0)}`;

async function indexByContent(inputs: ReadonlyMap<string, StagedEntry>, store: ContentStore): ByContent {
  const files = filesOf([...inputs.values()]);
  const hashed = await ownHashes(store, files);
  const keyed = files.flatMap((file) => {
    const own = hashed.get(file) ?? file;
    return [own.hash, contentAndTime(own)].map((key) => ({ key, file }));
  });
  const groups = Map.groupBy(keyed, ({ key }) => key);
  return new Map([...groups].map(([key, group]) => [key, group.map(({ file }) => file)]));
}

export class GivenFiles {
  #ownByContent: ByContent | undefined;
  #ownBySource: BySource | undefined;
  readonly #shared: ReadonlyMap<string, StagedEntry>;
  readonly #own: ReadonlyMap<string, StagedEntry>;
  readonly #record: SubmissionHistory;
  readonly #hasElement: boolean;

  constructor(record: SubmissionHistory, manifest: JobManifest, item: TaskItem, own: readonly StagedEntry[]) {
    this.#shared = sharedByPath(manifest);
    this.#own = new Map(own.map((entry) => [entry.path, entry]));
    this.#record = record;
    this.#hasElement = item.file !== undefined;
  }

  get(name: string): StagedEntry | undefined {
    return this.#own.get(name) ?? this.#shared.get(name);
  }

  get bytes(): number {
    return totalFileBytes([...new Map([...this.#shared, ...this.#own]).values()]);
  }

  /** The inputs that have the content of `file`, and those of them that also have its time. */
  async twinsOf(
    file: FileVersion,
    store: ContentStore,
  ): Promise<Record<'sameContent' | 'sameTime', readonly StagedFile[]>> {
    const shared = sharedByContent.get(this.#shared) ?? indexByContent(this.#shared, store);
    sharedByContent.set(this.#shared, shared);
    this.#ownByContent ??= indexByContent(this.#own, store);
    const [ofAll, ofTask] = await Promise.all([shared, this.#ownByContent]);
    const lookUp = (key: string): readonly StagedFile[] => {
      const common = ofAll.get(key) ?? [];
      return ofTask.get(key)?.concat(common) ?? common;
    };
    return { sameContent: lookUp(file.hash), sameTime: lookUp(contentAndTime(file)) };
  }

  isOwn(name: string): boolean {
    return this.#own.has(name);
  }

  isShared(name: string): boolean {
    return this.#shared.has(name);
  }

  /** The real path that an input was read from; null if that is not on record, or it is no file of this machine. */
  sourceOf(name: string): string | null {
    const { sentFrom } = this.#record;
    if (sentFrom === undefined) return null;
    const except = exceptions.get(this.#record) ?? new Map(sentFrom.except);
    exceptions.set(this.#record, except);
    return (except.get(name) ?? except.get(composed(name)) ?? join(sentFrom.folder, name)) || null;
  }

  /** The other inputs that may have been read from the same file, through a link or under another spelling. */
  aliasesOf(name: string): readonly StagedEntry[] {
    const bySource = (entries: ReadonlyMap<string, StagedEntry>): BySource =>
      Map.groupBy(entries.values(), ({ path }) => foldName(this.sourceOf(path) ?? ''));
    const shared = sharedBySource.get(this.#shared) ?? bySource(this.#shared);
    sharedBySource.set(this.#shared, shared);
    const key = foldName(this.sourceOf(name) ?? '');
    return [shared, (this.#ownBySource ??= bySource(this.#own))]
      .flatMap((inputs) => inputs.get(key) ?? [])
      .filter(({ path }) => key !== '' && path !== name);
  }

  /** A task for a file makes its results from that. Of any other, nobody knows which inputs it has used. */
  sources(): { readonly paths: readonly string[]; readonly isShared: boolean } {
    const own = filesOf([...this.#own.values()]);
    const files = this.#hasElement || own.length > 0 ? own : filesOf([...this.#shared.values()]);
    return { paths: files.flatMap(({ path }) => this.sourceOf(path) ?? []), isShared: files !== own };
  }
}
