/** Tells the paths that mean each machine's own file, such as `/etc/hosts`, from those that hold a user's data. */
import { systemFolderNames } from '../../../../shared/domain/view.ts';

/** The places in system folders that are meant for data: web sites, mounted disks, and the homes of some systems. */
const dataPlaces = /^(var\/(www|tmp|srv|mnt|home|roothome|folders)|usr\/home|run\/media|run\/user\/\d+\/gvfs)(\/|$)/;

/** `path` is that of a view. */
export const isInSystemFolder = (path: string): boolean => systemFolderNames.has(path.split('/', 1)[0] ?? '');

/** `path` is that of a view. A Mac keeps `/etc` and `/var` in `/private`. */
export function isSystemsOwn(path: string): boolean {
  const usual = path.replace(/^private\//, '');
  return isInSystemFolder(usual) && !dataPlaces.test(usual);
}
