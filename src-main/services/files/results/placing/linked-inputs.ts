import { homedir } from 'node:os';
import { join, resolve } from 'node:path';
import { toFsPath } from '../../../../os/fs-path.ts';
import type { SelectedEntry } from '../../inputs/folder-walk.ts';
import { pathWithin } from '../../paths/path-matching.ts';
import { realFolder, realPath } from '../../paths/real-path.ts';
import { homeSettingsName, repositoryFolderName } from './result-paths.ts';
import { lstat } from '../../paths/read-only-fs.ts';

const isLink = async (path: string): Promise<boolean> =>
  (await lstat(toFsPath(path)).catch(() => null))?.isSymbolicLink() === true;

/**
 * Finds, at submission, the symlinks to folders through which results may be written, as pairs of link and target.
 * Results normally never follow a link, but the user has named each of these as an input. Targets that contain the home
 * folder, or lie in its settings or in a repository's `.git` or `.hg`, are left out.
 */
export async function linkedInputs(
  cwd: string,
  inputs: readonly string[],
  sent: readonly SelectedEntry[],
): Promise<[string, string][] | undefined> {
  const named = new Set(inputs.map((input) => pathWithin(cwd, resolve(cwd, input))));
  const links: [string, string][] = [];
  for (const { type, path } of sent) {
    if (type !== 'folder' || !named.has(path) || !(await isLink(join(cwd, path)))) continue;
    const target = await realPath(join(cwd, path));
    const home = await realFolder(homedir());
    if (target === null) continue;
    const containsHome = target === home || pathWithin(target, home) !== null;
    const isInSettings = homeSettingsName.test(pathWithin(home, target)?.split('/')[0] ?? '');
    const isInRepository = target.split(/[\\/]/).some((name) => repositoryFolderName.test(name));
    if (!containsHome && !isInSettings && !isInRepository) links.push([join(await realFolder(cwd), path), target]);
  }
  return links.length === 0 ? undefined : links;
}
