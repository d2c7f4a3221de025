import { homedir } from 'node:os';
import { join, resolve } from 'node:path';
import { toFsPath } from '../../../os/fs-path.ts';
import type { SelectedEntry } from '../inputs/folder-walk.ts';
import { pathWithin } from '../paths/path-matching.ts';
import { realFolder, realPath } from '../paths/real-path.ts';
import { homeConfiguration, repository } from './result-paths.ts';
import { lstat } from '../paths/read-only-fs.ts';

const isLink = async (path: string): Promise<boolean> =>
  (await lstat(toFsPath(path)).catch(() => null))?.isSymbolicLink() === true;

/**
 * The links through which results may be written, with their targets. The user has named each as an input, and so has made its
 * folder a part of the job. Targets that hold settings or hooks are left out.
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
    if (target === null || target === home || pathWithin(target, home) !== null) continue;
    if (homeConfiguration.test(pathWithin(home, target)?.split('/')[0] ?? '')) continue;
    if (!target.split(/[\\/]/).some((name) => repository.test(name)))
      links.push([join(await realFolder(cwd), path), target]);
  }
  return links.length === 0 ? undefined : links;
}
