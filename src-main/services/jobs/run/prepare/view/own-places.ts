/** Tells the parts of a view that are the worker's own from those that show the submitter's files. */
import { settingsFolder, systemFolderNames, type ViewDetails } from '../../../../../../shared/domain/view.ts';
import { isToolFolder } from '../../../../common/tool-folders.ts';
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

  constructor(details: ViewDetails) {
    const { folder, home, reached, fonts } = details;
    this.#details = details;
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

  /** Whether a path is `~/.config` or directly in it. Such a folder has the submitter's settings beside this machine's caches. */
  holdsSettings(path: string): boolean {
    const settings = childOf(this.#details.home, settingsFolder);
    return path === settings || parentOf(path) === settings;
  }

  /** Whether the submitter need not be asked about a name. It may offer a settings file, and what is in a tool's folder. */
  hides(path: string): boolean {
    const place = this.placeOf(path);
    if (place !== 'cache') return place !== null;
    if (this.holdsSettings(parentOf(path))) return false;
    const [entry = '', ...rest] = path.slice(this.#details.home.length).replace(/^\//, '').split('/');
    return entry.startsWith('.') && rest.length > 0;
  }
}

/** On a Mac and on Windows, `Library` and `AppData` also hold the user's cloud drives. No program on Linux keeps a cache there. */
const isCacheName = (name: string): boolean =>
  name.startsWith('.') || (isToolFolder(name) && !/^(Library|AppData)$/i.test(name));
