import { join } from 'node:path';
import { fallbackOnFailure } from '../../../shared/domain/failure.ts';
import { formatStamp } from '../../../shared/domain/file-stamp.ts';
import { records } from '../../formats/records.ts';
import { removeTree } from '../../os/own-folders.ts';
import type { FileStat, FileStatReader } from '../../ports/file-stats.ts';
import { StoredRecord } from '../../store/record.ts';
import { withReadFailure } from '../common/file-failure.ts';
import { isInstalled } from '../files/workspaces/installed-files.ts';
import type { Workspace } from '../files/workspaces/workspace.ts';

/** Python, Fontconfig and JavaScript's build tools write these in normal use, and check them against their sources. */
const cache = /\/(__pycache__|var\/cache\/fontconfig|node_modules\/\.(cache|tmp|vite[^/]*))$/;

/** How the files of an environment looked after its installation, and after a job's set-up. */
export class EnvironmentSnapshot {
  readonly #folder: string;
  readonly #statReader: FileStatReader;
  readonly #record;
  readonly #only: readonly string[] | undefined;

  /** `only` limits the snapshot to these package folders of a project. */
  constructor({ directory, folder }: Workspace, statReader: FileStatReader, only?: readonly string[]) {
    this.#only = only?.map((path) => `./${path}`);
    this.#folder = folder;
    this.#statReader = statReader;
    this.#record = new StoredRecord(records.environmentSnapshot, directory);
  }

  async take(stage: 'installed' | 'setUp'): Promise<void> {
    const stamps = await this.#stampsIn('.');
    await this.#record.write(
      stage === 'installed'
        ? { installed: stamps }
        : { installed: (await this.#record.read())?.installed ?? [], setUp: stamps },
    );
  }

  /** Makes `restore` fail until the next snapshot is taken. */
  async clear(): Promise<void> {
    await this.#record.write({ installed: [] });
  }

  /** Removes what has been added since. False if that is not enough, or if there is no snapshot, as with Skein 0.4. */
  async restore(stage: 'installed' | 'latest'): Promise<boolean> {
    const { installed = [], setUp } = (await this.#record.read().catch(fallbackOnFailure(null))) ?? {};
    if (stage === 'installed' && setUp !== undefined) await this.#record.write({ installed });
    const stamps = stage === 'installed' ? installed : (setUp ?? installed);
    const added = stamps.length === 0 ? null : await this.#addedTo(new Map(stamps)).catch(() => null);
    for (const path of added ?? []) if (!(await removeTree(join(this.#folder, path)))) return false;
    return added !== null;
  }

  /** The topmost new paths; null if a known one has changed. Each job waits for this, so only changed folders are listed. */
  async #addedTo(stamps: ReadonlyMap<string, string>): Promise<string[] | null> {
    const stats = await this.#statReader.stat(Array.from(stamps.keys(), (path) => `${this.#folder}/${path}`));
    const folders = ['.'];
    for (const [at, [path, stamp]] of [...stamps].entries()) {
      const stat = stats[at];
      if (!stat) return null;
      const isSame = this.#stampOf(stat) === stamp;
      if (stat.type === 'folder' ? !stamp.startsWith(`${stat.mode}/`) : !isSame) return null;
      // Windows does not update the times of folders on every file system.
      if (stat.type === 'folder' && (!isSame || process.platform === 'win32')) folders.push(path);
    }
    const listings = await Promise.all(folders.map((folder) => this.#list(folder)));
    return listings.flat().flatMap(({ path }) => (stamps.has(path) ? [] : path));
  }

  /** uv and pnpm install hard links to their cache, so each installation elsewhere changes the ctime. */
  #stampOf(stat: FileStat): string {
    if (stat.type === 'folder') return `${stat.mode}/${stat.changedMs}`;
    return this.#only === undefined
      ? formatStamp(stat, 'exact')
      : `${stat.mode} ${formatStamp({ ...stat, changedMs: 0 }, 'exact')}`;
  }

  #covers(path: string): boolean {
    const only = this.#only;
    return !cache.test(path) && (!only || isInstalled(only, path) || only.some((top) => top.startsWith(`${path}/`)));
  }

  async #stampsIn(folder: string): Promise<[string, string][]> {
    const entries = await this.#list(folder);
    const below = await Promise.all(
      entries.filter(({ stat }) => stat.type === 'folder').map(({ path }) => this.#stampsIn(path)),
    );
    return [...entries.map(({ path, stat }): [string, string] => [path, this.#stampOf(stat)]), ...below.flat()];
  }

  async #list(folder: string): Promise<{ readonly path: string; readonly stat: FileStat }[]> {
    const absolute = join(this.#folder, folder);
    const { names, entryStats } = await withReadFailure(absolute, () =>
      this.#statReader.list(absolute, Number.MAX_SAFE_INTEGER),
    );
    return names.flatMap((name, at) => {
      const path = `${folder}/${name}`;
      const stat = entryStats[at];
      return stat && this.#covers(path) ? { path, stat } : [];
    });
  }
}
