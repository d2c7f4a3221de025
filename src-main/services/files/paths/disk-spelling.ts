/**
 * Maps the paths of a project's results back to the names on this disk. A Mac sends its file names in composed Unicode form (NFC), while
 * its disk may store them decomposed, and a result must go to the entry that exists.
 */
import { join } from 'node:path';
import { composed, composesNames, decomposed } from '../../../os/composed-names.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import { readdir } from './read-only-fs.ts';

/** Reads each folder once, so a name keeps its spelling after its file has been removed. */
export class DiskSpelling {
  readonly #root: string;
  /** For each folder, its names that are not composed on disk, by their composed form. */
  readonly #folders = new Map<string, Promise<ReadonlyMap<string, string>>>();
  readonly #convertedLists = new WeakMap<readonly unknown[], Promise<readonly unknown[]>>();

  constructor(root: string) {
    this.#root = root;
  }

  /** The path with each of its names spelled as on the disk. */
  async spell(path: string): Promise<string> {
    if (decomposed(path) === path) return path;
    const names: string[] = [];
    for (const name of path.split('/')) {
      const hasOneForm = decomposed(name) === name;
      const onDisk = hasOneForm ? undefined : (await this.#namesIn(names.join('/'))).get(name);
      names.push(onDisk ?? name);
    }
    return names.join('/');
  }

  /** The entries with their paths spelled as on the disk. The answer is cached for each array. */
  spellEntries<Entry extends { readonly path: string }>(entries: readonly Entry[]): Promise<readonly Entry[]> {
    if (!composesNames) return Promise.resolve(entries);
    const respell = async (): Promise<Entry[]> => {
      const respelled: Entry[] = [];
      for (const entry of entries) {
        const path = await this.spell(entry.path);
        respelled.push(path === entry.path ? entry : { ...entry, path });
      }
      return respelled;
    };
    const list = this.#convertedLists.get(entries) ?? respell();
    this.#convertedLists.set(entries, list);
    return list as Promise<readonly Entry[]>;
  }

  #namesIn(folder: string): Promise<ReadonlyMap<string, string>> {
    const read = async (): Promise<ReadonlyMap<string, string>> => {
      const names = await readdir(toFsPath(join(this.#root, folder))).catch(() => []);
      return new Map(names.filter((name) => composed(name) !== name).map((name) => [composed(name), name]));
    };
    const names = this.#folders.get(folder) ?? read();
    this.#folders.set(folder, names);
    return names;
  }
}
