/** The files of past memberships, in `left/<time>/`. Releases up to 0.4 also moved users' folders there; those stay. */
import { existsSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { FailureError } from '../../../shared/domain/failure.ts';
import type { SwarmId } from '../../../shared/domain/ids.ts';
import { swarmEntries } from '../../formats/home-contents.ts';
import { records } from '../../formats/records.ts';
import { hasFiles, listOwn, movedAside, moveTree, removeTree } from '../../os/own-folders.ts';
import { renameFile, removeEmptyFolder } from '../../os/single-files.ts';
import { openMembership } from '../../swarm/membership-file.ts';
import { readFailure } from '../common/file-failure.ts';
import type { SwarmHome } from '../common/home-paths.ts';
import { succeeds } from '../common/succeeds.ts';
import { filesAmong, folderNames, ownerOfFile, removeOwnFiles, folderIn } from './home-entries.ts';
import { jobUploadsOf, reserveFolders } from './swarm-home.ts';

/** How many past memberships are retained for inspection. */
const archivedMembershipsMax = 3;

/** Oldest first. A name with fewer digits, such as a year, is the user's unless the folder has a membership. */
export async function listArchives(home: SwarmHome): Promise<string[]> {
  const root = home.folder('left');
  return (await listOwn(root).catch(() => []))
    .sort((one, other) => Number(one) - Number(other))
    .map((name) => join(root, name))
    .filter((folder) => basename(folder).length >= 12 || hasMembership(folder));
}

/** Where these archives have a folder of the home. If the user has put that folder on another disk, its files have stayed there. */
export const archivedFolders = (home: SwarmHome, archives: readonly string[], name: string): string[] =>
  [...archives.map((archive) => join(archive, name)), join(home.folder(name), movedAside)].filter(existsSync);

const hasMembership = (folder: string): boolean => existsSync(join(folder, records.membership.file));

/** Returns the folder of the most recently archived membership, if any. */
export const lastArchivedMembership = async (home: SwarmHome): Promise<string | null> =>
  (await listArchives(home)).findLast(hasMembership) ?? null;

/** When this machine last left this swarm or learned of its removal; null if no archive says so. */
export async function lastDepartureFrom(home: SwarmHome, swarm: SwarmId): Promise<number | null> {
  for (const folder of (await listArchives(home)).reverse()) {
    const archived = await openMembership(folder);
    if (archived.ok && archived.value?.swarm === swarm) return Number(basename(folder));
  }
  return null;
}

/**
 * Archives the files of a past membership. The membership record moves first, so a crash in between leaves a machine
 * without a swarm, never one that votes with half its state. With `withKey` the key moves too, which makes this a new
 * machine. Throws a FailureError on disk errors.
 */
export async function archiveMembership(home: SwarmHome, at: number, { withKey = false } = {}): Promise<void> {
  const target = join(home.folder('left'), String(at));
  const archiveFile = async (name: string): Promise<void> => {
    await mkdir(target, { recursive: true, mode: 0o700 });
    await renameFile(join(home.root, name), join(target, name));
  };
  try {
    for (const entry of filesAmong(swarmEntries))
      if ((await ownerOfFile(home.root, entry)) === 'skein') await archiveFile(entry.file);
    for (const name of folderNames(swarmEntries)) {
      const folder = home.folder(name);
      if (!(await hasFiles('own', folderIn(home.root, basename(folder))))) continue;
      await mkdir(target, { recursive: true, mode: 0o700 });
      // Schedules stay with the machine, and may work on uploaded files.
      await moveTree(folder, join(target, name), { except: basename(jobUploadsOf(home)) });
    }
    if (withKey) await archiveFile(records.identity.file);
  } catch (error) {
    throw new FailureError(readFailure(home.root, error), { cause: error });
  }
  await reserveFolders(home);
  await succeeds(removeEmptyFolder(target));
  // An archive that cannot be deleted only wastes space.
  await succeeds(pruneArchives(home, archivedMembershipsMax));
}

/** Deletes Skein's files from all but the latest `count` archives. */
export async function pruneArchives(home: SwarmHome, count: number): Promise<void> {
  for (const folder of (await listArchives(home)).reverse().slice(count)) {
    await removeOwnFiles(home.root, [...swarmEntries, records.identity], folder);
    await removeTree(folder);
  }
}
