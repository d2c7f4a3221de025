/**
 * Hides what a job has delivered from its later tasks. Its change logs have each path's original version, and the copies for undo
 * have the content. A change is logged before it is made, so callers look at the disk first and ask here afterwards.
 */
import { basename, dirname, join, posix } from 'node:path';
import { setNewest } from '../../../../shared/domain/collections.ts';
import type { SizeAndTime } from '../../../../shared/domain/file-stamp.ts';
import type { FileVersion, Version } from '../../../formats/change-log.ts';
import { composed } from '../../../os/composed-names.ts';
import type { ContentStore } from '../../../ports/content-store.ts';
import type { SourceEntry } from '../../../ports/view-source.ts';
import type { ChangeLog } from '../history/change-log.ts';
import type { PathHistory } from '../history/folder-history.ts';
import { FollowedHistory } from '../history/followed-history.ts';
import { realFolder } from '../paths/real-path.ts';
import { FolderWriter, isTemporaryName } from '../writer/folder-writer.ts';
import { modeOf, readRange, toNs, type Found, type Location } from './disk-entries.ts';
import { childOf, nameOf, toViewTarget } from './view-paths.ts';

export interface JobDelivery {
  /** The job's change logs, one for each folder that it writes to. */
  logs(): readonly ChangeLog[];
  /** Resolves when the writes that are under way have ended. */
  finishWrites(): Promise<void>;
}

interface Changed {
  readonly log: ChangeLog;
  readonly name: string;
  readonly history: PathHistory;
}

/** A file that begins with an original's content, and the version in which it was last seen to. */
interface Copy {
  readonly path: string;
  checkedVersion?: string;
}

const cachedCopiesMax = 1_000;

/** A version starts with the size and the time, which is all that a log and a version from the disk have in common. */
const versionPrefix = ({ bytes, modifiedMs }: SizeAndTime): string => `${bytes} ${modifiedMs} `;

/** Whether a task that saw `version`, before or after the job changed the file, saw this original. */
export const isOriginalOf = ({ stamp }: Found, version: string): boolean => version.startsWith(versionPrefix(stamp));

/** Methods throw on disk errors. */
export class OwnChanges {
  readonly #delivery: JobDelivery;
  readonly #store: ContentStore;
  readonly #histories = new Map<string, FollowedHistory>();
  readonly #copies = new Map<string, Copy>();

  constructor(delivery: JobDelivery, store: ContentStore) {
    this.#delivery = delivery;
    this.#store = store;
  }

  /** The writer links a file's copy before it logs the change, and the link alone gives the file a new version. */
  awaitLog(): Promise<void> {
    return this.#delivery.finishWrites();
  }

  /** What was at a path before the job, given what is there now. */
  async entryBefore(location: Location, now: Found | null): Promise<Found | null> {
    if (isTemporaryName(nameOf(location.path))) return null;
    const changed = await this.#changeOf(location.local);
    return changed === null ? now : originalAt(location, changed.history.original, now);
  }

  /** The same for a folder's entries. Those that the job has deleted come last. */
  async entriesBefore(folder: Location, now: readonly Found[]): Promise<readonly Found[]> {
    const entries = new Map<string, Found | null>(now.map((found) => [found.local, found]));
    for (const followed of this.#followed()) {
      const inside = followed.log.nameOf(folder.local) || '.';
      for (const [name, { original }] of [...(await followed.current()).paths]) {
        if (posix.dirname(name) !== inside) continue;
        const local = join(folder.local, posix.basename(name));
        const location = { path: childOf(folder.path, composed(basename(local))), local };
        entries.set(local, await originalAt(location, original, entries.get(local) ?? null));
      }
    }
    return [...entries.values()].flatMap((found) => (found && !isTemporaryName(nameOf(found.path)) ? found : []));
  }

  /** Null if no copy has this content any more. */
  async read(local: string, original: FileVersion, start: number, length: number): Promise<Uint8Array | null> {
    const key = `${original.hash}${local}`;
    // The file that was appended to may be replaced meanwhile, and then has a copy.
    for (const known of [this.#copies.get(key), undefined]) {
      const copy = known ?? (await this.#findCopy(local, original));
      const range = copy && (await readRange(copy.path, start, length));
      if (copy === null || range === null) continue;
      if (range.version !== copy.checkedVersion) {
        const [hash] = await this.#store.userFiles.hash([{ path: copy.path, bytes: original.bytes }]);
        if (hash !== original.hash) continue;
        copy.checkedVersion = range.version;
      }
      setNewest(this.#copies, key, copy, cachedCopiesMax);
      return range.bytes;
    }
    return null;
  }

  async #findCopy(local: string, version: FileVersion): Promise<Copy | null> {
    const changed = await this.#changeOf(local);
    if (changed === null) return null;
    const { log, name, history } = changed;
    const wanted = { name, version, fallback: history.movedTo ?? name };
    const [path] = await new FolderWriter(log, this.#store).pathsOfCopies([wanted]);
    return path === undefined ? null : { path: join(await realFolder(dirname(path)), basename(path)) };
  }

  async #changeOf(local: string): Promise<Changed | null> {
    for (const followed of this.#followed()) {
      const name = followed.log.nameOf(local);
      const history = (await followed.current()).paths.get(name);
      if (history !== undefined) return { log: followed.log, name, history };
    }
    return null;
  }

  #followed(): FollowedHistory[] {
    return this.#delivery
      .logs()
      .map((log) => this.#histories.getOrInsertComputed(log.id, () => new FollowedHistory(log)));
  }
}

async function originalAt(location: Location, original: Version | null, now: Found | null): Promise<Found | null> {
  if (original === null) return null;
  if (original.type === 'folder' && now?.entry.type === 'folder')
    return { ...now, entry: { ...now.entry, mode: await modeOf(location.local, original.mode, true) } };

  const isLink = original.type === 'link';
  const bytes = isLink ? Buffer.byteLength(original.target) : original.type === 'file' ? original.bytes : 0;
  const modifiedMs = isLink ? 0 : (original.modifiedMs ?? 0);
  // The log has no ctime. If the user had edited the file after the submission, its mtime shows that too.
  const stamp = { device: 0, inode: 0, bytes, modifiedMs, changedMs: modifiedMs };
  const common = {
    mode: isLink ? 0o777 : await modeOf(location.local, original.mode, original.type === 'folder'),
    bytes,
    device: 0n,
    inode: 0n,
    links: 1,
    modifiedNs: toNs(modifiedMs),
    changedNs: toNs(modifiedMs),
    version: versionPrefix(stamp) + (original.type === 'file' ? original.hash : original.type),
  };
  const entry: SourceEntry = isLink
    ? { ...common, type: 'link', target: toViewTarget(original.target) }
    : { ...common, type: original.type };
  return { ...location, entry, stamp, original: original.type === 'file' ? original : 'no-file' };
}
