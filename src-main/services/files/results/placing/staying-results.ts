/** Tells which new results git ignores by a pattern that the user has told to stay. A workspace keeps these itself; a task's new folder cannot. */
import { join, posix } from 'node:path';
import type { IgnorePattern, StagedEntry } from '../../../../../shared/domain/task.ts';
import type { ViewScope } from '../../../../formats/job-records.ts';
import type { RunTool } from '../../../../ports/local-tool.ts';
import { readGitRules } from '../../inputs/git-rules.ts';
import { isSamePattern } from '../../inputs/ignore-rules.ts';
import { ProjectPatterns } from '../../inputs/project-patterns.ts';
import { pathWithin } from '../../paths/path-matching.ts';
import { realFolder, resolveExisting } from '../../paths/real-path.ts';
import { parentsOf } from '../../paths/relative-paths.ts';

export type IsStaying = (entry: StagedEntry) => boolean;

/** `folder` is the real path of the results folder. Null if nothing stays, as with `--into`. Throws a FailureError. */
export async function stayingResultsOf(scope: ViewScope, folder: string, runTool: RunTool): Promise<IsStaying | null> {
  const staying = scope.answers.flatMap(({ subject, travels }) =>
    subject.type === 'pattern' && !travels ? subject : [],
  );
  if (staying.length === 0 || folder !== (await realFolder(scope.exclude.base))) return null;
  const root = await realFolder(scope.root);
  const patterns = new ProjectPatterns(root, { exclude: [], git: [] }, await readGitRules(runTool, [root]));
  const named = await Promise.all(
    [scope.folder, ...scope.typed].map((path) => resolveExisting(path).catch(() => path)),
  );
  const namedInRoot = new Set(named.flatMap((path) => pathWithin(root, path) ?? []));
  const onTheWay = parentsOf([...namedInRoot]);
  const stays = (pattern: IgnorePattern | undefined): boolean =>
    pattern !== undefined && staying.some((other) => isSamePattern(other, pattern));

  // An entry stays with its folder, unless the user has named it.
  const isStaying = (path: string, type: string): boolean =>
    path !== '.' &&
    path !== '' &&
    !namedInRoot.has(path) &&
    (stays(patterns.of({ path, type })) || isStaying(posix.dirname(path), 'folder'));

  return ({ path: name, type }) => {
    const path = pathWithin(root, join(folder, name));
    return path !== null && !onTheWay.has(path) && isStaying(path, type);
  };
}
