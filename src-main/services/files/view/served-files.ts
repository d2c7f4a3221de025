import type { FileStamp } from '../../../../shared/domain/file-stamp.ts';
import type { AbsentReason } from './consent-rules.ts';
import type { Found, Location } from './disk-entries.ts';
import { nameOf } from './view-paths.ts';

export interface ServedEntry {
  readonly type: 'file' | 'folder' | 'link';
  /** As in the view's journal. */
  readonly version: string;
  /** What delivery expects to find. An original from an undo copy has only its size and time. */
  readonly stamp: FileStamp;
}

/** The paths are a worker's choice, so their total length has a limit. */
const pathCharsMax = 16_000_000;

/** Keeps what must outlast the attempt. */
export interface ServedListener {
  fetched(file: Found): void;
  sawLink?(target: string): void;
  /** `names` include those that were hidden from the task. */
  listed(folder: Location, names: string[]): void;
}

/** What one attempt was given and refused, by the real paths on this machine. */
export class ServedFiles {
  /** Each entry whose attributes the task got, in the first version that it saw. */
  readonly seen = new Map<string, ServedEntry>();
  /** The files whose content may have travelled. Those that were sent `ahead` may never have been opened. */
  readonly fetched = new Map<string, ServedEntry & { readonly how: 'opened' | 'ahead' }>();
  /** The folders that were listed, also ahead of need. */
  readonly listed = new Set<string>();
  /** The names that do not exist. A worker that can tell so by `NameHashes` does not ask, so its journal has more. */
  readonly missed = new Set<string>();
  /** What exists and was hidden, and the changes that were refused. The user may have to be told. */
  readonly withheld = new Map<string, AbsentReason>();
  /** The databases that were sent although another program had them open. */
  readonly openDatabases = new Set<string>();
  readonly #listener: ServedListener | undefined;
  #pathChars = 0;

  constructor(listener?: ServedListener) {
    this.#listener = listener;
  }

  /** False once entries have been dropped. The task then counts as having read anything. */
  get isComplete(): boolean {
    return this.#pathChars <= pathCharsMax;
  }

  addSeen({ local, entry, stamp }: Found): void {
    if (!this.#admits(this.seen, local)) return;
    this.seen.set(local, { type: entry.type, version: entry.version, stamp });
    if (entry.type === 'link') this.#listener?.sawLink?.(entry.target);
  }

  /** Never dropped, so that a worker cannot hide what it reads. The disk limits their number. */
  addFetched(file: Found, version: string, how: 'opened' | 'ahead'): void {
    const { local, stamp } = file;
    if (!this.fetched.has(local)) this.#listener?.fetched(file);
    if (how === 'opened' || !this.fetched.has(local)) this.fetched.set(local, { type: 'file', version, stamp, how });
  }

  addListed(folder: Location, entries: readonly Found[], withHidden: readonly Found[]): void {
    this.listed.add(folder.local);
    this.#listener?.listed(
      folder,
      withHidden.map(({ path }) => nameOf(path)),
    );
    for (const found of entries) this.addSeen(found);
  }

  addMissed(local: string): void {
    if (this.#admits(this.missed, local)) this.missed.add(local);
  }

  addWithheld(local: string, reason: AbsentReason): void {
    if (this.#admits(this.withheld, local)) this.withheld.set(local, reason);
  }

  #admits(paths: Pick<ReadonlySet<string>, 'has'>, local: string): boolean {
    if (paths.has(local)) return false;
    this.#pathChars += local.length;
    return this.isComplete;
  }
}
