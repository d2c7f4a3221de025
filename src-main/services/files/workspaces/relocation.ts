/**
 * Build tools record the project's absolute path in the files that they generate. So that those work wherever they travel, a text
 * file has the submitter's path in the store, and the workspace's path in a workspace. Conda relocates its packages in this way.
 */
import { existsSync } from 'node:fs';
import { chmod, mkdir, stat, utimes, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { stampOfStats } from '../../../../shared/domain/file-stamp.ts';
import type { IgnorePatterns, StagedFile, WorkspaceDetails } from '../../../../shared/domain/task.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import { removeTree } from '../../../os/own-folders.ts';
import type { ContentStore } from '../../../ports/content-store.ts';
import { forEachConcurrently } from '../../common/concurrency.ts';
import type { SelectedEntry } from '../inputs/folder-walk.ts';
import { ProjectPatterns } from '../inputs/project-patterns.ts';
import { ownerWrite, readRange } from '../history/versions.ts';
import { isSameFile } from '../manifests/compare-files.ts';
import { readText } from '../paths/read-text.ts';
import { realFolder } from '../paths/real-path.ts';
import { isInGitFolder, parentsOf } from '../paths/relative-paths.ts';
import { type PrefixReplacement, prefixReplacement } from './prefix-replacement.ts';

const concurrentFiles = 4;

interface Place {
  /** The workspace's copy of the project. */
  readonly folder: string;
  /** The workspace's own folder, which tasks do not use. */
  readonly directory: string;
}

export interface RelocatedResults extends AsyncDisposable {
  readonly entries: readonly SelectedEntry[];
}

export class Relocation {
  readonly #place: Place;
  readonly #ignore: IgnorePatterns;
  readonly #toWorkspace: PrefixReplacement;
  readonly #toSubmitter: PrefixReplacement;

  private constructor(place: Place, taskPath: string, { root, ignore }: Pick<WorkspaceDetails, 'root' | 'ignore'>) {
    this.#place = place;
    this.#ignore = ignore;
    this.#toWorkspace = prefixReplacement([root], taskPath);
    this.#toSubmitter = prefixReplacement([taskPath, place.folder], root);
  }

  /** Undefined if there is nothing to relocate. `mountedAt` is where tasks see the workspace, if not at its own path. */
  static async of(
    place: Place,
    details: Pick<WorkspaceDetails, 'root' | 'ignore'>,
    mountedAt?: string,
  ): Promise<Relocation | undefined> {
    const { root, ignore } = details;
    const taskPath = mountedAt ?? (await realFolder(place.folder));
    // The top of a disk is the start of every path. A job stored by release 0.8 sends no builds back.
    const isNeeded = taskPath !== root && /[\\/]./.test(root) && ignore.staying !== undefined;
    return isNeeded ? new Relocation(place, taskPath, details) : undefined;
  }

  /** Gives the workspace's path to the generated ones among these files, which have just arrived. They keep their times. */
  async relocateInputs(files: readonly StagedFile[]): Promise<void> {
    if (files.length === 0) return;
    const { folder } = this.#place;
    await forEachConcurrently(generatedAmong(files, folder, this.#ignore), concurrentFiles, async ({ path, bytes }) => {
      const text = await readText(join(folder, path), bytes);
      const relocated = text === null ? null : this.#toWorkspace(text, path);
      if (relocated !== null && relocated !== text) await overwrite(join(folder, path), relocated);
    });
  }

  /**
   * Substitutes a temporary copy for each result that has the workspace's path. The result itself stays as it is, since Ninja
   * remembers its time to the nanosecond.
   */
  async relocateResults(results: readonly SelectedEntry[]): Promise<RelocatedResults> {
    const copies = join(this.#place.directory, 'relocated');
    const entries = [...results];
    await forEachConcurrently([...results.entries()], concurrentFiles, async ([index, result]) => {
      if (result.type !== 'file') return;
      const text = await readText(result.absolute, result.bytes);
      const relocated = text === null ? null : this.#toSubmitter(text, result.path);
      if (relocated === null || relocated === text) return;
      const absolute = join(copies, String(index));
      await mkdir(copies, { recursive: true, mode: 0o700 });
      await writeFile(absolute, relocated, 'latin1');
      entries[index] = { ...result, ...stampOfStats(await stat(absolute)), absolute };
    });
    return {
      entries,
      [Symbol.asyncDispose]: async () => {
        if (existsSync(copies)) await removeTree(copies);
      },
    };
  }

  /** Whether one is the other's relocated form. */
  async isRelocated(file: FileOnDisk, staged: StagedFile, store: ContentStore): Promise<boolean> {
    const text = await readText(file.absolute, file.bytes);
    const relocated = text === null ? null : this.#toSubmitter(text, staged.path);
    // Other spellings of a path differ in length, but not by this much.
    if (relocated === null || relocated === text || staged.bytes > 2 * relocated.length) return false;
    const blob = await store.pathOf(staged.hash);
    if (blob === null) return false;
    const stagedText = (await buffer(readRange({ path: blob, at: staged.at, bytes: staged.bytes }))).toString('latin1');
    return stagedText === relocated || this.#toWorkspace(stagedText, staged.path) === text;
  }
}

/** The files that git ignores, and those in a build folder of CMake that has no sources. */
export function generatedAmong<File extends { readonly type: 'file'; readonly path: string }>(
  files: readonly File[],
  folder: string,
  ignore: IgnorePatterns,
): readonly File[] {
  const patterns = new ProjectPatterns(folder, ignore);
  const has = (parent: string, name: string): boolean => existsSync(toFsPath(join(folder, parent, name)));
  const buildFolders = [...parentsOf(files.map(({ path }) => path))].filter(
    (parent) => has(parent, 'CMakeCache.txt') && !has(parent, 'CMakeLists.txt'),
  );
  return files.filter(
    (file) =>
      !isInGitFolder(file.path) &&
      (buildFolders.some((parent) => file.path.startsWith(`${parent}/`)) || patterns.of(file) !== undefined),
  );
}

interface FileOnDisk {
  readonly absolute: string;
  readonly bytes: number;
}

/** Whether a file in a task's folder has the content of a staged file, apart from the project's path. */
export const hasStagedContent = async (
  file: FileOnDisk,
  staged: StagedFile,
  { store, relocation }: { readonly store: ContentStore; readonly relocation?: Relocation | undefined },
): Promise<boolean> =>
  (await isSameFile(file.absolute, staged, store)) || (await relocation?.isRelocated(file, staged, store)) === true;

/** Writes in place, which leaves the time of the folder alone. */
async function overwrite(path: string, text: string): Promise<void> {
  const file = toFsPath(path);
  const { mode, atimeMs, mtimeMs } = await stat(file);
  await chmod(file, mode | ownerWrite);
  await writeFile(file, text, 'latin1');
  await utimes(file, atimeMs / 1_000, mtimeMs / 1_000);
  await chmod(file, mode);
}
