/** Finds the folders in the private part of `/tmp` into which a task's new files may come back. */
import { access, constants } from 'node:fs/promises';
import { join } from 'node:path';
import { fallbackOnFailure } from '../../../../shared/domain/failure.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import { succeeds } from '../../common/succeeds.ts';
import type { JobConsent } from './job-consent.ts';
import { childOf } from './view-paths.ts';

/** Of a fuller or unreadable `/tmp`, none is found. The job then names the files that it has not returned. */
const namesMax = 10_000;

export async function temporaryFoldersOf({ places, disk }: JobConsent): Promise<string[]> {
  const path = places.temporary;
  const local = path === null ? null : disk.localPathOf(path);
  if (path === null || local === null) return [];
  const names = await disk.namesOf({ path, local }, namesMax).catch(fallbackOnFailure(null));
  if (names === null || names === 'gone') return [];
  const folders = await Promise.all(
    [...names].map(async ([name, { onDisk, isFolder }]) => {
      const folder = childOf(path, name);
      if (!isFolder || name.startsWith('.') || places.isOnTheWay(folder)) return [];
      return (await succeeds(access(toFsPath(join(local, onDisk)), constants.W_OK))) ? [folder] : [];
    }),
  );
  return folders.flat();
}
