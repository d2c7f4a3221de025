import { lstatSync, readdirSync, type Stats } from 'node:fs';
import { nameFromBytes } from '../../../../shared/domain/file-name-encoding.ts';
import { compareText } from '../../../../shared/domain/ids.ts';
import type { FileStatReader, FileStat, FolderListing } from '../../../ports/file-stats.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import type { FileWorkerPool } from './file-worker-pool.ts';
import type { ListFolderResult, ListFolderRequest } from './file-worker-messages.ts';

/**
 * The worker returns one row of numbers per file, because that many objects would take longer to transfer than to
 * create.
 */
const kinds = ['none', 'file', 'folder', 'link', 'other'] as const;
const numbersPerRow = 7;
/** From this many paths on, the work is split between two threads. */
const splitPathsMin = 1_000;

/** Runs `lstat` and `readdir` in worker threads, because thousands of files would block the event loop. */
export class ThreadedStat implements FileStatReader {
  readonly #pool: FileWorkerPool;

  constructor(pool: FileWorkerPool) {
    this.#pool = pool;
  }

  async stat(paths: readonly string[]): Promise<readonly (FileStat | null)[]> {
    const half = paths.length < splitPathsMin ? paths.length : paths.length >> 1;
    const parts = [paths.slice(0, half), paths.slice(half)].filter((part) => part.length > 0);
    const rows = await Promise.all(parts.map((part) => this.#pool.run({ type: 'look', paths: part })));
    return parts.flatMap((part, nth) => part.map((_, at) => decodeStatRow(rows[nth], at)));
  }

  async list(folder: string, most: number): Promise<FolderListing> {
    const { names, rows } = await this.#pool.run({ type: 'list', folder, most });
    if (rows === null) return { names, founds: await this.stat(pathsOf(folder, names)) };
    return { names, founds: names.map((_, at) => decodeStatRow(rows, at)) };
  }
}

function decodeStatRow(rows: Float64Array | undefined, at: number): FileStat | null {
  const row = at * numbersPerRow;
  const type = kinds[rows?.[row] ?? 0] ?? 'none';
  if (rows === undefined || type === 'none') return null;
  return {
    type,
    mode: rows[row + 1] ?? 0,
    device: rows[row + 2] ?? 0,
    inode: rows[row + 3] ?? 0,
    bytes: rows[row + 4] ?? 0,
    modifiedMs: rows[row + 5] ?? 0,
    changedMs: rows[row + 6] ?? 0,
  };
}

export function statAsRows(paths: readonly string[]): Float64Array<ArrayBuffer> {
  const rows = new Float64Array(paths.length * numbersPerRow);
  for (const [at, path] of paths.entries()) {
    const found = lstatSync(toFsPath(path), { throwIfNoEntry: false });
    if (found === undefined) continue;
    const { mode, dev, ino, size, mtimeMs, ctimeMs } = found;
    rows.set([kinds.indexOf(kindOf(found)), mode & 0o777, dev, ino, size, mtimeMs, ctimeMs], at * numbersPerRow);
  }
  return rows;
}

/** Lists a folder and also stats its entries, unless there are enough of them to split between two threads. */
export function list({ folder, most }: ListFolderRequest): ListFolderResult {
  const first = readNames(folder).sort(compareText).slice(0, most);
  return { names: first, rows: first.length < splitPathsMin ? statAsRows(pathsOf(folder, first)) : null };
}

/** Reading names as raw bytes is slower, so it is done only if Node has replaced invalid UTF-8 with U+FFFD. */
function readNames(folder: string): string[] {
  const names = readdirSync(toFsPath(folder));
  return names.some((name) => name.includes('\uFFFD'))
    ? readdirSync(toFsPath(folder), { encoding: 'buffer' }).map(nameFromBytes)
    : names;
}

const pathsOf = (folder: string, names: readonly string[]): readonly string[] =>
  names.map((name) => `${folder}/${name}`);

export function kindOf(found: Stats): FileStat['type'] {
  if (found.isFile()) return 'file';
  if (found.isDirectory()) return 'folder';
  return found.isSymbolicLink() ? 'link' : 'other';
}
