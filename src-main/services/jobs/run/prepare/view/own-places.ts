/** Tells the parts of a view that are the worker's own from those that show the submitter's files. */
import {
  dataFolder,
  localFolders,
  settingsFolder,
  systemFolderNames,
  type ViewDetails,
} from '../../../../../../shared/domain/view.ts';
import { isDataName, isToolFolder } from '../../../../common/tool-folders.ts';
import { NameHashes } from '../../../../files/view/name-hashes.ts';
import { childOf, lineageOf, nameOf, parentOf } from '../../../../files/view/view-paths.ts';

/** `cache` is a hidden entry of the home, or the folder of a tool there. */
export type OwnPlace = 'system' | 'temporary' | 'cache';

export const temporaryFolder = 'tmp';

export class OwnPlaces {
  /** The paths that are the submitter's wherever they lie, and the folders above them. */
  readonly onTheWay: ReadonlySet<string>;
  readonly #details: ViewDetails;
  readonly #reached: ReadonlySet<string>;
  readonly #jobLineage: ReadonlySet<string>;
  readonly #hidden: NameHashes | undefined;

  constructor(details: ViewDetails) {
    const { folder, home, reached, fonts } = details;
    this.#details = details;
    this.#hidden = details.hidden && new NameHashes(details.hidden);
    this.#reached = new Set([...reached, ...fonts]);
    this.#jobLineage = new Set(lineageOf(folder));
    this.onTheWay = new Set([folder, home, ...this.#reached].flatMap(lineageOf));
  }

  /** Null for a path of the submitter's. */
  placeOf(path: string): OwnPlace | null {
    if (this.onTheWay.has(path)) return null;
    const lineage = lineageOf(path);
    if (lineage.some((folder) => this.#reached.has(folder))) return null;

    const inHome = lineage.find((entry) => entry !== '' && parentOf(entry) === this.#details.home);
    if (inHome !== undefined && isCacheName(nameOf(inHome))) return this.#jobLineage.has(inHome) ? null : 'cache';

    // Of these folders, a whole entry is the submitter's if it holds something that is.
    const [, top = '', entry = ''] = lineage.toReversed();
    if (top === this.#details.folder || (entry !== '' && this.onTheWay.has(entry))) return null;
    if (top === temporaryFolder) return 'temporary';
    return systemFolderNames.has(top) ? 'system' : null;
  }

  /** Whether a path is a folder above one of the submitter's. */
  leadsFurther(path: string): boolean {
    return this.onTheWay.has(path) && !this.#reached.has(path) && path !== this.#details.folder;
  }

  /** Whether a folder has the submitter's settings or data beside this machine's caches. */
  isMixed(path: string): boolean {
    return this.#holdsSettings(path) || localFolders.some((name) => path === childOf(this.#details.home, name));
  }

  /** The hidden entry of the home that is or holds the path, if the submitter has it too and it is no cache there. */
  usersEntryAround(path: string): string | undefined {
    if (this.placeOf(path) !== 'cache') return undefined;
    return lineageOf(path).find((entry) => this.#hidden?.has(entry));
  }

  /** Whether the path lies below a folder in the private part of `/tmp` that the submitter has too. */
  isInUsersTemporaryFolder(path: string): boolean {
    if (this.placeOf(path) !== 'temporary') return false;
    return lineageOf(parentOf(path)).some((entry) => parentOf(entry) === temporaryFolder && this.#hidden?.has(entry));
  }

  /** Whether the submitter need not be asked about a name. It may offer settings, data, and what is in a tool's folder. */
  hides(path: string): boolean {
    const place = this.placeOf(path);
    if (place !== 'cache') return place !== null;
    if (this.#holdsSettings(parentOf(path)) || this.#mayBeData(path)) return false;
    const [entry = '', ...rest] = path.slice(this.#details.home.length).replace(/^\//, '').split('/');
    return entry.startsWith('.') && rest.length > 0;
  }

  /** Whether the path is a program's file or folder directly in `~/.local/share`. */
  isDataEntry(path: string): boolean {
    return parentOf(path) === childOf(this.#details.home, dataFolder) && isDataName(nameOf(path));
  }

  #holdsSettings(path: string): boolean {
    const settings = childOf(this.#details.home, settingsFolder);
    return path === settings || parentOf(path) === settings;
  }

  #mayBeData(path: string): boolean {
    const data = childOf(this.#details.home, dataFolder);
    return path === data || lineageOf(path).some((entry) => this.isDataEntry(entry));
  }
}

/** On a Mac and on Windows, `Library` and `AppData` also hold the user's cloud drives. No program on Linux keeps a cache there. */
const isCacheName = (name: string): boolean =>
  name.startsWith('.') || (isToolFolder(name) && !/^(Library|AppData)$/i.test(name));
