import { join } from 'node:path';
import { fallbackOnFailure } from '../../../shared/domain/failure.ts';
import { records } from '../../formats/records.ts';
import { removeTree } from '../../os/own-folders.ts';
import type { FileStat, FileStatReader } from '../../ports/file-stats.ts';
import { StoredRecord } from '../../store/record.ts';
import { scanTree, type TreeScan } from '../files/workspaces/scan-tree.ts';
import type { Workspace } from '../files/workspaces/workspace.ts';

/** Python and Fontconfig write these in normal use, and check them against their sources. */
const cache = /\/(__pycache__|var\/cache\/fontconfig)$/;

/** Any write changes the ctime, also one by root or through a hard link. The device is left out because a reboot may change it. */
const stampOf = ({ type, mode, inode, bytes, modifiedMs, changedMs }: FileStat): string =>
  type === 'folder' ? `${mode}` : `${inode} ${bytes} ${modifiedMs} ${changedMs}`;

/** How the files of an environment looked after its installation, and after a job's set-up. */
export class EnvironmentSnapshot {
  readonly #folder: string;
  readonly #statReader: FileStatReader;
  readonly #record;

  constructor({ directory, folder }: Workspace, statReader: FileStatReader) {
    this.#folder = folder;
    this.#statReader = statReader;
    this.#record = new StoredRecord(records.environmentSnapshot, directory);
  }

  async take(stage: 'installed' | 'setUp'): Promise<void> {
    const { found } = await this.#scan((path) => !cache.test(path));
    const stamps = [...found].map(([path, stat]): [string, string] => [path, stampOf(stat)]);
    await this.#record.write(
      stage === 'installed'
        ? { installed: stamps }
        : { installed: (await this.#record.read())?.installed ?? [], setUp: stamps },
    );
  }

  /** Removes what has been added since. False if that is not enough, or if there is no snapshot, as with Skein 0.4. */
  async restore(stage: 'installed' | 'latest'): Promise<boolean> {
    const { installed = [], setUp } = (await this.#record.read().catch(fallbackOnFailure(null))) ?? {};
    if (stage === 'installed' && setUp !== undefined) await this.#record.write({ installed });
    const stamps = new Map(stage === 'installed' ? installed : (setUp ?? installed));
    const scan = await this.#scan((path) => stamps.has(path)).catch(fallbackOnFailure(null));
    if (stamps.size === 0 || scan?.found.size !== stamps.size) return false;
    if ([...scan.found].some(([path, stat]) => stamps.get(path) !== stampOf(stat))) return false;
    for (const path of scan.ignored.keys())
      if (!cache.test(path) && !(await removeTree(join(this.#folder, path)))) return false;
    return true;
  }

  #scan(override: (path: string) => boolean): Promise<TreeScan> {
    return scanTree(this.#folder, { statReader: this.#statReader, ignore: { exclude: [], git: [] }, override });
  }
}
