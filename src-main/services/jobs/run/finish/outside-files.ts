/** Finds the files that a process without a sandbox has written at the absolute paths that its command names. */
import type { Stats } from 'node:fs';
import { stat } from 'node:fs/promises';
import { posix } from 'node:path';
import { changeTimeOf } from '../../../../../shared/domain/file-stamp.ts';
import { outsideFilesMax } from '../../../../formats/job-requests.ts';
import { toFsPath } from '../../../../os/fs-path.ts';
import { normalizePath } from '../../../common/command-words/shell-state.ts';
import { namedPathsOf, namedResultsOf } from '../attempt/named-results.ts';
import { isCacheOrDependency, isSharedTemporaryFolder, namesIn } from '../attempt/stray-files.ts';

export interface OutsideFile {
  readonly path: string;
  /** On the clock of its file system. */
  readonly changedAt: number;
}

/** A command may name a folder with any number of entries. */
const examinedMax = 2_000;
const systemFiles = /^\/(proc|sys|dev(?!\/shm(\/|$)))(\/|$)/;

/**
 * `roots` are the submitter's paths that mean the task's copy. In a named folder, only subfolders that have changed are searched.
 * Who has changed a file is not known, so any change since `since` counts if the file belongs to this user.
 */
export async function findOutsideFiles(
  argv: readonly string[],
  roots: readonly string[],
  since: number,
): Promise<readonly OutsideFile[]> {
  const isInRoots = (path: string): boolean => roots.some((root) => `${path}/`.startsWith(`${normalizePath(root)}/`));
  const named = namedPathsOf(argv).filter((path) => path !== '/' && !systemFiles.test(path) && !isInRoots(path));
  if (named.length === 0) return [];

  const isResult = namedResultsOf(argv);
  const found: OutsideFile[] = [];
  // The folders' entries are added while it is iterated.
  const paths = new Set(named.slice(0, examinedMax));
  for (const path of paths) {
    const stats = await statOrNull(path);
    if (stats === null || isCacheOrDependency(path, stats)) continue;
    const changedAt = changeTimeOf(stats);
    const isChanged = changedAt >= since;
    if (stats.isDirectory() && (isChanged || named.includes(path))) {
      const names = await candidatesIn(path, argv);
      for (const name of names.slice(0, examinedMax - paths.size)) paths.add(`${path}/${name}`);
    }
    if (isChanged && isOwnContent(stats) && isResult(path)) found.push({ path, changedAt });
    if (found.length === outsideFilesMax) break;
  }
  return found;
}

/** Other programs write to a temporary folder all the time, so there only names from the command count, as in `cp a.pdf /tmp`. */
async function candidatesIn(folder: string, argv: readonly string[]): Promise<readonly string[]> {
  if (!isSharedTemporaryFolder(folder)) return namesIn(folder).catch(() => []);
  const words = argv.flatMap((argument) => [argument, ...argument.split(/[\s;&|'"]+/)]);
  const names = words.map((word) => posix.basename(normalizePath(word)));
  return names.filter((name) => !['', '.', '..'].includes(name));
}

const isOwnContent = (stats: Stats): boolean =>
  stats.isFile() && stats.size > 0 && stats.uid === (process.getuid?.() ?? stats.uid);

export const statOrNull = (path: string): Promise<Stats | null> => stat(toFsPath(path)).catch(() => null);
