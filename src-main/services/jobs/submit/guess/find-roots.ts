import { dirname, isAbsolute, resolve } from 'node:path';
import type { ResolvedSubmission } from '../../../../../shared/contract/submission.ts';
import { realFolder, realPath } from '../../../files/paths/real-path.ts';
import { pathInRoots } from '../resolve/job-folder.ts';
import { candidatePaths, tokenizeWithTargets } from '../../../common/command-words/command-tokenizer.ts';

/**
 * The absolute paths that mean the folder: its own, its real one, and those by which the command reaches it through a link, as
 * `$PWD` may. The top of a disk has none, since every path lies in it. Nor has a job on every machine, whose paths are about that
 * machine.
 */
export async function findRoots({ cwd, argv, each }: ResolvedSubmission): Promise<readonly string[]> {
  const real = await realFolder(cwd);
  if (real === dirname(real) || each.type === 'machines') return [];
  const roots = new Set([resolve(cwd), real]);
  const firstLine = each.type === 'lines' ? each.lines.slice(0, 1) : [];
  const texts = tokenizeWithTargets([...argv, ...firstLine]).flatMap(candidatePaths);
  // Looking at a network path may block for long.
  const paths = texts.filter((text) => isAbsolute(text) && !/^[\\/]{2}/.test(text));

  const folders = new Set(paths.map((path) => resolve(path)));
  for (const folder of folders) {
    if (roots.has(folder)) continue;
    const isRoot = pathInRoots([...roots], folder) === null && (await realPath(folder).catch(() => null)) === real;
    if (isRoot) roots.add(folder);
    else folders.add(dirname(folder));
  }
  return [...roots];
}
