import { constants, existsSync } from 'node:fs';
import { copyFile, mkdir, readFile, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { JobId } from '../../../../shared/domain/ids.ts';
import { english } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import { nullIfNotFound } from '../../common/file-failure.ts';
import { type SelectedEntry, toEntries } from '../inputs/folder-walk.ts';
import { nextFileTime } from './file-clock.ts';
import { isPackageFolder } from './installed-files.ts';
import type { LastUse } from './mirror.ts';
import { isInGitFolder } from '../paths/relative-paths.ts';
import { scanTree, type SingleScanOptions } from './scan-tree.ts';
import type { Workspace } from './workspace.ts';
import { removeFile } from '../../../os/single-files.ts';
import { removeTree } from '../../../os/own-folders.ts';

/**
 * Keeps what a command wrote in a workspace if its run ended without returning it, as after a crash or a cancellation. The next
 * run would otherwise overwrite those files. It returns them instead, in a folder of their own.
 */
export class UnreturnedFiles {
  readonly #marker: string;
  readonly #rescued: string;
  readonly #workspace: Workspace;
  readonly #scanning: Pick<SingleScanOptions, 'statReader' | 'ignore'>;

  constructor(workspace: Workspace, scanning: Pick<SingleScanOptions, 'statReader' | 'ignore'>) {
    this.#marker = join(workspace.directory, 'unreturned');
    this.#rescued = join(workspace.directory, 'rescued');
    this.#workspace = workspace;
    this.#scanning = scanning;
  }

  /** Call before the command starts. Returns a time of the file system that separates its changes from all earlier ones. */
  begin(job: JobId): Promise<number> {
    return nextFileTime(this.#marker, String(job));
  }

  /** Call before the workspace is updated for a task of `job`, whose own earlier attempts do not count. */
  async rescue(job: JobId, { shared, own }: Pick<LastUse, 'shared' | 'own'>): Promise<void> {
    const earlier = Number(await readFile(this.#marker, 'utf8').catch(nullIfNotFound(this.#marker)));
    if (earlier > 0 && earlier !== job) {
      const { folder, record } = this.#workspace;
      const { ctimeMs } = await stat(this.#marker);
      const paths = new Set([...shared, ...own].map(({ path }) => path));
      const override = (path: string) =>
        isInGitFolder(path) || (record.installed.includes(path) && isPackageFolder(folder, path))
          ? false
          : paths.has(path) || undefined;
      for (const [path, { type, changedMs }] of (
        await scanTree(folder, { ...this.#scanning, override, entriesMax: Infinity })
      ).found) {
        if (type !== 'file' || changedMs < ctimeMs) continue;
        const target = join(this.#rescued, english(msg('results.unfinishedFolder', { job: earlier })), path);
        await mkdir(toFsPath(dirname(target)), { recursive: true });
        await copyFile(toFsPath(join(folder, path)), toFsPath(target), constants.COPYFILE_FICLONE);
      }
    }
    await removeFile(this.#marker);
  }

  async list(): Promise<readonly SelectedEntry[]> {
    if (!existsSync(this.#rescued)) return [];
    return toEntries(this.#rescued, (await scanTree(this.#rescued, { ...this.#scanning, override: () => true })).found);
  }

  async markReturned(): Promise<void> {
    await removeFile(this.#marker);
    if (existsSync(this.#rescued)) await removeTree(this.#rescued);
  }
}
