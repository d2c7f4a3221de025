/**
 * Looks up and lists entries on the submitter's disk. A name exists only as its folder lists it. That one rule disposes of every
 * other name that a file may have, by which it could slip past a pattern: another case or Unicode form, a short name, a stream.
 */
import { opendir } from 'node:fs/promises';
import { join } from 'node:path';
import { setNewest } from '../../../../shared/domain/collections.ts';
import { failureError } from '../../../../shared/domain/failure.ts';
import { nameFromBytes, readableName } from '../../../../shared/domain/file-name-encoding.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { listedEntriesMax } from '../../../formats/view-requests.ts';
import { composed, decomposed } from '../../../os/composed-names.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import { describeListed } from '../../../os/list-entries.ts';
import { forEachConcurrently } from '../../common/concurrency.ts';
import { nullIfOutOfReach, withReadFailure } from '../../common/file-failure.ts';
import { sanitizePath } from '../manifests/portable-paths.ts';
import { describeEntry, type Found, type Location } from './disk-entries.ts';
import { childOf, toLocalPath } from './view-paths.ts';
import { inFolder, isRealPath } from './without-links.ts';

/** A folder's entries in the order of the disk, by their names in the view. */
export type Names = ReadonlyMap<string, { readonly onDisk: string; readonly isFolder: boolean }>;

const cachedFoldersMax = 1_000;
const concurrentStats = 16;

/** Each method returns `gone` if the folder is missing or has been replaced by a link, and throws a FailureError if it cannot be read. */
export class DiskTree {
  /** On Windows, it is no folder of the disk, and its local path is empty. */
  readonly root: Location;
  readonly #knownPaths: readonly string[];
  readonly #names = new Map<string, Names>();

  /** See `toLocalPath` for `knownPaths`. */
  constructor(knownPaths: readonly string[]) {
    this.#knownPaths = knownPaths;
    this.root = { path: '', local: this.localPathOf('') ?? '' };
  }

  /** Where a path would be on this disk, whether or not it exists. */
  localPathOf(path: string): string | null {
    return toLocalPath(path, this.#knownPaths);
  }

  /** The same for an entry of a folder. Null if this system does not allow the name. */
  localPathIn(folder: Location, name: string): string | null {
    return sanitizePath(name, process.platform) === name ? join(folder.local, name) : null;
  }

  async entryIn(folder: Location, name: string): Promise<Found | null | 'gone'> {
    if (folder.local === '') return withReadFailure(name, () => this.#volume(name));
    if (this.localPathIn(folder, name) === null) return null;
    const found = await this.#in(folder, async (via) => {
      const onDisk = await this.#spellingOf(name, folder, via);
      return [onDisk === null ? null : await describeChild(folder, name, onDisk, via)] as const;
    });
    return found === 'gone' ? found : found[0];
  }

  entriesOf(folder: Location): Promise<readonly Found[] | 'gone'> {
    return this.#in(folder, async (via) => {
      const names = await readNames(via, listedEntriesMax);
      if (names === null) {
        const values = { path: readableName(folder.local), max: listedEntriesMax };
        throw failureError('limit-reached', msg('files.tooManyEntries', values));
      }
      setNewest(this.#names, folder.local, names, cachedFoldersMax);
      const found = new Map<string, Found | null>();
      await forEachConcurrently([...names], concurrentStats, async ([name, { onDisk }]) =>
        found.set(name, await describeChild(folder, name, onDisk, via)),
      );
      return [...names.keys()].flatMap((name) => found.get(name) ?? []);
    });
  }

  /** Takes no stats. Null if the folder has more than `countMax` entries. */
  async namesOf(folder: Location, countMax: number): Promise<Names | null | 'gone'> {
    const names = await this.#in(folder, async (via) => [await readNames(via, countMax)] as const);
    return names === 'gone' ? names : names[0];
  }

  async #in<Value extends object>({ local }: Location, work: (via: string) => Promise<Value>): Promise<Value | 'gone'> {
    return (await withReadFailure(local, () => inFolder(local, work))) ?? 'gone';
  }

  /** A drive that only stands for a folder or a share is not a real path. */
  async #volume(name: string): Promise<Found | null> {
    const local = this.localPathOf(name);
    return local !== null && (await isRealPath(local)) ? describeEntry({ path: name, local }, local) : null;
  }

  /** Lists the folder only if the name may be among its entries, and is not known to be. */
  async #spellingOf(name: string, folder: Location, via: string): Promise<string | null> {
    const known = this.#names.get(folder.local)?.get(name);
    if (known !== undefined) return known.onDisk;
    const guessed = await describeChild(folder, name, name, via);
    if (guessed === null && decomposed(name) === name) return null;

    const names = await readNames(via, listedEntriesMax).catch(nullIfOutOfReach(folder.local));
    // A folder may be closed to listing, as `/home` often is. Then the real path shows the spelling.
    if (names === null)
      return guessed && (guessed.entry.type === 'link' || (await isRealPath(guessed.local))) ? name : null;
    setNewest(this.#names, folder.local, names, cachedFoldersMax);
    return names.get(name)?.onDisk ?? null;
  }
}

const describeChild = (folder: Location, name: string, onDisk: string, via: string): Promise<Found | null> =>
  describeEntry({ path: childOf(folder.path, name), local: join(folder.local, onDisk) }, join(via, onDisk));

/** `readdir` would sort the names. Null if there are more than `countMax`. */
async function readNames(folder: string, countMax: number): Promise<Names | null> {
  const names = new Map<string, { onDisk: string; isFolder: boolean }>();
  // Node supports this encoding here, although its types do not.
  const options = { encoding: 'buffer' as BufferEncoding, bufferSize: 1_024 };
  for await (const entry of await opendir(toFsPath(folder), options)) {
    if (names.size === countMax) return null;
    const onDisk = nameFromBytes(Buffer.from(entry.name));
    const { isFolder } = await describeListed(folder, onDisk, entry);
    names.set(composed(onDisk), { onDisk, isFolder });
  }
  return names;
}
