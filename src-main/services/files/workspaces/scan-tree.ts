import { join } from 'node:path';
import { failureError, type FailureError } from '../../../../shared/domain/failure.ts';
import type { IgnorePatterns } from '../../../../shared/domain/task.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { tasksPerJobMax } from '../../../core/machine/limits.ts';
import type { FileStat, FileStatReader, FolderListing } from '../../../ports/file-stats.ts';
import { withReadFailure } from '../../common/file-failure.ts';
import { IgnoreRules, type GitRules } from '../inputs/ignore-rules.ts';

export interface ScanOptions {
  readonly statReader: FileStatReader;
  /** Patterns that apply besides the tree's own ignore files. */
  readonly ignore: IgnorePatterns;
  /** Whether a path is included (true) or left out (false) whatever the rules say. */
  readonly override?: (path: string) => boolean | undefined;
  readonly git?: GitRules | undefined;
  readonly entriesMax?: number;
}

export interface TreeScan {
  /** By relative path. Every folder comes before its contents. */
  readonly found: ReadonlyMap<string, FileStat>;
  /** The topmost paths that were left out. */
  readonly ignored: ReadonlyMap<string, FileStat>;
}

interface Scope {
  readonly rules: IgnoreRules;
  /** The folder is entered only for the paths that `override` includes. */
  readonly isInIgnored: boolean;
}

/** A workspace knows most of its paths, so most folders need no rules. */
function lazily(build: () => Scope): () => Scope {
  let scope: Scope | undefined;
  return () => (scope ??= build());
}

/** Lists a project's folder without what its ignore files exclude. Never follows a link. Throws a FailureError. */
export async function scanTree(
  root: string,
  { statReader, ignore, override, git, entriesMax = 2 * tasksPerJobMax }: ScanOptions,
): Promise<TreeScan> {
  const [found, ignored] = [new Map<string, FileStat>(), new Map<string, FileStat>()];
  const list = (prefix: string): Promise<FolderListing> =>
    withReadFailure(join(root, prefix), () => statReader.list(join(root, prefix), Number.MAX_SAFE_INTEGER));

  async function visit(prefix: string, { names, founds }: FolderListing, scope: () => Scope): Promise<void> {
    const folders: string[] = [];
    for (const [at, name] of names.entries()) {
      const [path, stat] = [prefix + name, founds[at]];
      if (!stat) continue;
      const isFolder = stat.type === 'folder';
      const isIncluded =
        override?.(path) ?? (!scope().isInIgnored && scope().rules.excludedBy(name, isFolder) === null);
      (isIncluded ? found : ignored).set(path, stat);
      if (isIncluded && isFolder) folders.push(name);
    }
    if (found.size > entriesMax) throw tooManyFiles();
    const listings = await Promise.all(folders.map(async (name) => [name, await list(prefix + name)] as const));
    for (const [name, listing] of listings) {
      const path = prefix + name;
      await visit(
        `${path}/`,
        listing,
        lazily(() => {
          const [{ rules, isInIgnored }, folder] = [scope(), join(root, path)];
          const repository = ignore.nested?.find((each) => each.path === path);
          return repository
            ? { rules: rules.enterRepository(name, folder, repository.git), isInIgnored: false }
            : {
                rules: rules.enter(name, folder, listing.names),
                isInIgnored: isInIgnored || rules.excludedBy(name, true) !== null,
              };
        }),
      );
    }
  }

  await visit(
    '',
    await list(''),
    lazily(() => ({ rules: IgnoreRules.ofProject(root, ignore, git), isInIgnored: false })),
  );
  return { found, ignored };
}

export const tooManyFiles = (): FailureError =>
  failureError('limit-reached', msg('files.tooManyMatches', { max: tasksPerJobMax }), msg('files.excludeSome'));

/** All folders above these paths. */
export function parentsOf(paths: Iterable<string>): Set<string> {
  const parents = new Set<string>();
  for (const path of paths)
    for (
      let end = path.lastIndexOf('/');
      end > 0 && !parents.has(path.slice(0, end));
      end = path.lastIndexOf('/', end - 1)
    )
      parents.add(path.slice(0, end));
  return parents;
}

export const isInGitFolder = (path: string): boolean => /(^|\/)\.git(\/|$)/i.test(path);
