/** Searches the small text files around a command, such as modules and Makefiles, for the names of variables. */
import { readFile, stat } from 'node:fs/promises';
import { extname, join, parse } from 'node:path';
import { toFsPath } from '../../../os/fs-path.ts';
import { listEntries } from '../../../os/list-entries.ts';
import { forEachConcurrently } from '../../common/concurrency.ts';
import { nullIfOutOfReach } from '../../common/file-failure.ts';
import { machineFileKindOf } from '../../files/inputs/machine-files.ts';

const textBytesMax = 1_024 * 1_024;
const otherFileBytesMax = 256 * 1_024;
const filesMax = 3_000;
const foldersMax = 1_000;
/** More files with one extension in one folder are data, and must not use up the limit. */
const similarFilesMax = 200;
const concurrentReads = 16;

export interface SearchedFolders {
  /** Folders that hold one piece of work. They are searched with their subfolders, the first one first. */
  readonly whole: readonly string[];
  /** Folders of unrelated files. Only those count whose name, without its extension, is one of `words`. */
  readonly mixed: readonly string[];
  readonly words: ReadonlySet<string>;
}

/** On Windows, a file may also be locked by another program. */
const nullIfUnreadable =
  (path: string) =>
  (error: NodeJS.ErrnoException): null =>
    error.code === 'EBUSY' ? null : nullIfOutOfReach(path)(error);

/** Empty for a large or binary file, and for one that the command could not read either. Throws a FailureError. */
export async function textOf(path: string, bytesMax = textBytesMax): Promise<string> {
  const found = await stat(toFsPath(path)).catch(nullIfUnreadable(path));
  if (found?.isFile() !== true || found.size > bytesMax) return '';
  const bytes = await readFile(toFsPath(path)).catch(nullIfUnreadable(path));
  return bytes === null || bytes.includes(0) ? '' : bytes.toString();
}

/** The matches of a global pattern. Throws a FailureError. */
export async function namesInFiles(pattern: RegExp, { whole, mixed, words }: SearchedFolders): Promise<Set<string>> {
  const files = await filesBelow(whole);
  const isMentioned = (name: string): boolean =>
    !name.startsWith('.') &&
    parse(name)
      .name.match(/\w+/g)
      ?.every((word) => words.has(word)) === true;
  for (const folder of mixed)
    for (const { name } of await entriesOf(folder)) if (isMentioned(name)) files.push(join(folder, name));
  const names = new Set<string>();
  await forEachConcurrently(files, concurrentReads, async (file) => {
    for (const name of (await textOf(file, otherFileBytesMax)).match(pattern) ?? []) names.add(name);
  });
  return names;
}

const entriesOf = async (folder: string) => (await listEntries(folder).catch(nullIfOutOfReach(folder))) ?? [];

/** The nearest files, without those of hidden folders and installed dependencies. */
async function filesBelow(tops: readonly string[]): Promise<string[]> {
  const files: string[] = [];
  const listed = new Set<string>();
  for (const top of tops) {
    const queue = [top];
    for (const folder of queue) {
      if (files.length >= filesMax || listed.size >= foldersMax) break;
      if (listed.has(folder) || (folder !== top && machineFileKindOf(folder, true) !== null)) continue;
      listed.add(folder);
      const { folders = [], others = [] } = Object.groupBy(await entriesOf(folder), (entry) =>
        entry.isFolder ? 'folders' : 'others',
      );
      for (const { name } of folders) if (!name.startsWith('.')) queue.push(join(folder, name));
      for (const similar of Map.groupBy(others, ({ name }) => extname(name)).values())
        files.push(...similar.slice(0, similarFilesMax).map(({ name }) => join(folder, name)));
    }
  }
  return files.slice(0, filesMax);
}
