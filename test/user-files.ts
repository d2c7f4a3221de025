import { lstat, mkdir, readFile, writeFile, readdir } from 'node:fs/promises';
import { dirname, join, relative, sep } from 'node:path';
import { expect } from 'vitest';
import { folderNames, homeEntries } from '../src-main/services/swarm/home-entries.ts';

/** A user's files in folders that have the names of Skein's, some with names that resemble what Skein keeps there. */
export const lookalikes = [
  ...[...folderNames(homeEntries), 'downloads']
    .filter((name) => !name.startsWith('.skein-'))
    .flatMap((name) => ['notes.txt', '1/work/draft.txt', '2024/mail/letter.txt'].map((path) => `${name}/${path}`)),
  ...['attempts/2020.11.14/work/a.psd', 'content/incoming/film.part', 'content/de/index.md', 'plans/2027.json'],
  ...['sending/uploads/photos/a.jpg', 'sending/for-jobs/cv/cv.pdf', 'pieces/split-violin/part.pdf', 'notes.txt'],
];

/** Writes a user's files, and returns a check that they are where and as they were. */
export async function plant(folder: string, names: readonly string[]): Promise<() => Promise<void>> {
  const paths = names.map((name) => join(folder, name));
  for (const path of paths) {
    await mkdir(dirname(path), { recursive: true });
    await writeFile(path, '{ "mine": true }\n', { flag: 'wx' });
  }
  const describe = async (path: string) => {
    const { mode, mtimeMs } = await lstat(path);
    const parent = await lstat(dirname(path));
    return { path, mode, mtimeMs, parentMode: parent.mode, text: await readFile(path, 'utf8') };
  };
  const before = await Promise.all(paths.map(describe));
  return async () => expect(await Promise.all(paths.map(describe))).toEqual(before);
}

export const filesIn = async (folder: string) =>
  (await readdir(folder, { recursive: true, withFileTypes: true }))
    .filter((entry) => !entry.isDirectory())
    .map(({ parentPath, name }) => relative(folder, join(parentPath, name)).replaceAll(sep, '/'))
    .sort();
