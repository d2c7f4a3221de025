/** Paths within a folder, separated by `/`. */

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
