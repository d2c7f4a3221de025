import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import type { CheckedSubmission } from '../../../../../shared/contract/tasks.ts';
import { usageError } from '../../../../../shared/domain/failure.ts';
import type { IgnorePatterns } from '../../../../../shared/domain/task.ts';
import type { Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { tasksPerJobMax } from '../../../../core/machine/limits.ts';
import type { ContentStore } from '../../../../ports/content-store.ts';
import type { RunTool } from '../../../../ports/local-tool.ts';
import { asIgnorePattern } from '../../../files/inputs/exclusions.ts';
import type { SelectedEntry } from '../../../files/inputs/folder-walk.ts';
import { readGitRules } from '../../../files/inputs/git-rules.ts';
import { patternsOutside } from '../../../files/inputs/ignore-rules.ts';
import { pathWithin } from '../../../files/paths/path-matching.ts';
import { realFolder } from '../../../files/paths/real-path.ts';
import { scanTree, toEntries, tooManyFiles } from '../../../files/workspaces/scan-tree.ts';

/** The repository that contains `cwd`, or else that folder. Throws `bad-input` if that would send a whole home folder. */
export async function findProjectRoot(cwd: string): Promise<string> {
  const home = await realFolder(homedir());
  const holdsHome = (folder: string): boolean =>
    folder === home || folder === dirname(folder) || pathWithin(folder, home) !== null;
  if (holdsHome(await realFolder(cwd)))
    throw usageError(msg('submit.notAProject', { folder: cwd }), msg('submit.changeToProject'));
  for (let folder = cwd; !holdsHome(await realFolder(folder)); folder = dirname(folder))
    if (existsSync(join(folder, '.git'))) return folder;
  return cwd;
}

/** The files of a project as git sees them, and the ignore patterns that a worker will not find among them. */
export async function selectProjectFiles(
  { store, runTool }: { readonly store: ContentStore; readonly runTool: RunTool },
  { cwd, exclude = [] }: Pick<CheckedSubmission, 'cwd' | 'exclude'>,
): Promise<{
  readonly entries: readonly SelectedEntry[];
  readonly ignore: IgnorePatterns;
  readonly ignored: readonly string[];
  readonly warnings: readonly Text[];
}> {
  // Without a repository, the ignore files alone decide.
  const git = existsSync(join(cwd, '.git')) ? await readGitRules(runTool, [resolve(cwd)]) : undefined;
  const outer = {
    exclude: exclude.map((pattern) => asIgnorePattern(pattern, cwd)),
    git: patternsOutside(resolve(cwd), git),
  };
  const { found, ignored } = await scanTree(resolve(cwd), { statReader: store.statReader, ignore: outer, git });
  if (found.size > tasksPerJobMax) throw tooManyFiles();
  const nested = [...ignored.keys()]
    .flatMap((path) => /^(.+)\/\.git$/.exec(path)?.[1] ?? [])
    .map((path) => ({ path, git: patternsOutside(join(cwd, path), git) }));
  const ignore = nested.length === 0 ? outer : { ...outer, nested };
  return { entries: await toEntries(cwd, found), ignore, ignored: [...ignored.keys()], warnings: git?.warnings ?? [] };
}
