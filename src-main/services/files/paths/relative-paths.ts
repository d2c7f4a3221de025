/** Helpers for relative paths with `/` as the separator, as manifests and change logs have them. */

/** All folders above these paths. */
export function parentsOf(paths: Iterable<string>): Set<string> {
  const parents = new Set<string>();
  for (const path of paths) {
    for (let end = path.lastIndexOf('/'); end > 0; end = path.lastIndexOf('/', end - 1)) {
      const parent = path.slice(0, end);
      // The folders above a known parent are known too.
      if (parents.has(parent)) break;
      parents.add(parent);
    }
  }
  return parents;
}

export const isInGitFolder = (path: string): boolean => /(^|\/)\.git(\/|$)/i.test(path);

/** Whether a path is in Python's bytecode cache, which Python writes beside every imported module and recreates when needed. */
export const isBytecode = (path: string): boolean => /(^|\/)__pycache__(\/|$)/.test(path);

/** The path itself or the folder above it that is among `tops`; undefined if none is. */
export const topAmong = (tops: ReadonlyMap<string, unknown>, path: string): string | undefined =>
  tops.size === 0 ? undefined : [path, ...parentsOf([path])].find((name) => tops.has(name));

/** Where a path is once the files and folders in `newNames` have been renamed. */
export function renamedPath(newNames: ReadonlyMap<string, string>, path: string): string {
  const top = topAmong(newNames, path);
  return top === undefined ? path : `${newNames.get(top)}${path.slice(top.length)}`;
}
