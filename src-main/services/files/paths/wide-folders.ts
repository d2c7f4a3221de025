/**
 * A wide folder collects files that have nothing to do with each other, and gains more all the time. That a command runs in
 * it says nothing about the files that the command does not name, even if the folder is a git repository.
 */
import { stat } from 'node:fs/promises';
import { homedir, tmpdir } from 'node:os';
import { basename, dirname, isAbsolute, join } from 'node:path';
import { toFsPath } from '../../../os/fs-path.ts';
import { knownFolders } from '../../../windows/known-folders.ts';
import { isMountPoint } from './mount-points.ts';
import { realFolder } from './real-path.ts';
import { xdgFolder, type Variables } from './xdg-folders.ts';

/** The names on disk are English on macOS and Windows, whatever the file manager shows. */
const usualNames = ['Desktop', 'Documents', 'Downloads'];
const oneDriveVariables = ['OneDrive', 'OneDriveConsumer', 'OneDriveCommercial'];
const iCloudDrive = 'Library/Mobile Documents/com~apple~CloudDocs';

/**
 * Whether a folder is wide by its place: the home, Desktop, Documents, Downloads or a folder above one of them, a disk's root,
 * a temporary folder, or any other `Downloads`. Their subfolders are not wide. The answer is not cached, and takes a few dozen system calls.
 */
export async function isWideFolder(path: string, env: Variables = process.env, home = homedir()): Promise<boolean> {
  const folder = await realFolder(path);
  const isTopOfDisk = folder === dirname(folder) || (await isMountPoint(folder).catch(() => false));
  return isTopOfDisk || collectsFiles(folder, env, home);
}

/** Whether a folder is wide for another reason than being the top of a disk, which may hold a single project. */
export async function collectsFiles(path: string, env: Variables = process.env, home = homedir()): Promise<boolean> {
  const folder = await realFolder(path);
  // A browser is easily told to save to another disk, and the system does not know of that.
  if (basename(folder) === 'Downloads') return true;
  const personal = await Promise.all((await personalFolders(env, home)).map(realFolder));
  const temporary = await Promise.all([tmpdir(), '/tmp', '/var/tmp'].map(realFolder));
  const places = new Set([...personal.flatMap(withAncestors), ...temporary]);
  if (places.has(folder)) return true;
  // A folder can have several real paths: through a bind mount, a firmlink, or in another case.
  const inode = await inodeOf(folder);
  return inode !== null && (await Promise.all(places.values().map(inodeOf))).includes(inode);
}

/** The places of all systems are listed on each, since those of another system do not exist or are wide too. */
async function personalFolders(env: Variables, home: string): Promise<string[]> {
  const purposes = ['DESKTOP', 'DOCUMENTS', 'DOWNLOAD'] as const;
  const localised = await Promise.all(purposes.map((purpose) => xdgFolder(purpose, env, home)));
  const parents = [home, join(home, iCloudDrive), ...oneDriveVariables.flatMap((name) => env[name] ?? [])];
  const usual = parents.flatMap((parent) => usualNames.map((name) => join(parent, name)));
  return [home, ...usual, ...localised, ...knownFolders()].filter(
    (folder): folder is string => folder !== null && isAbsolute(folder),
  );
}

const withAncestors = (folder: string): string[] =>
  folder === dirname(folder) ? [folder] : [folder, ...withAncestors(dirname(folder))];

/** Null if the folder is missing, or its file system has no inode numbers. */
async function inodeOf(folder: string): Promise<string | null> {
  const stats = await stat(toFsPath(folder), { bigint: true }).catch(() => null);
  return stats === null || stats.ino === 0n ? null : `${stats.dev}:${stats.ino}`;
}
