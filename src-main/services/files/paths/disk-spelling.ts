/** A Mac sends a project's names composed. What comes back goes to the entries as its disk spells them. */
import { join } from 'node:path';
import { composed, composesNames, decomposed } from '../../../os/composed-names.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import { readdir } from './read-only-fs.ts';

/** Reads each folder once, so a name keeps its spelling after its file has been removed. */
export class DiskSpelling {
  readonly #root: string;
  /** By folder, the names that are not composed. */
  readonly #folders = new Map<string, Promise<ReadonlyMap<string, string>>>();
  readonly #lists = new WeakMap<readonly unknown[], Promise<readonly unknown[]>>();

  constructor(root: string) {
    this.#root = root;
  }

  async of(path: string): Promise<string> {
    if (decomposed(path) === path) return path;
    const names: string[] = [];
    for (const name of path.split('/'))
      names.push((decomposed(name) === name ? undefined : (await this.#namesIn(names.join('/'))).get(name)) ?? name);
    return names.join('/');
  }

  /** A list gives the same answer each time. */
  ofEntries<Entry extends { readonly path: string }>(entries: readonly Entry[]): Promise<readonly Entry[]> {
    if (!composesNames) return Promise.resolve(entries);
    const respell = async (): Promise<Entry[]> => {
      const respelled: Entry[] = [];
      for (const entry of entries) {
        const path = await this.of(entry.path);
        respelled.push(path === entry.path ? entry : { ...entry, path });
      }
      return respelled;
    };
    const list = this.#lists.get(entries) ?? respell();
    this.#lists.set(entries, list);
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
