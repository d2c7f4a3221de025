/** Up to this many paths are clearer than patterns. */
const literalMax = 5;
/** More are replaced by their common folder. */
const patternsMax = 20;

const escapeGlob = (text: string): string => text.replace(/[[*?]/g, '[$&]').replace(/[{}]/g, '?');

/** A few paths and globs that together match all of `paths`, for advice such as `--output '*.o'`. They may match more. */
export function coveringPatterns(paths: readonly string[]): readonly string[] {
  if (paths.length <= literalMax) return paths;
  const patterns: string[] = [];
  for (const [name, alike] of Map.groupBy(paths, namePatternOf)) {
    if (name === null || alike.length === 1) patterns.push(...alike);
    else patterns.push(patternFor(alike, name));
  }
  return patterns.length <= patternsMax ? patterns : [commonFolderOf(paths) || '.'];
}

/** Null if wildcards would pass over the path, as they do over hidden files and folders. */
function namePatternOf(path: string): string | null {
  if (/(^|\/)\./.test(path)) return null;
  const name = path.slice(path.lastIndexOf('/') + 1);
  const extension = /\.[^.]+$/.exec(name)?.[0];
  return extension === undefined ? escapeGlob(name) : `*${escapeGlob(extension)}`;
}

function patternFor(paths: readonly string[], name: string): string {
  const folder = commonFolderOf(paths);
  const isFlat = paths.every((path) => folderOf(path) === folder);
  return `${escapeGlob(folder)}${isFlat ? '' : '**/'}${name}`;
}

/** With a slash, unless it is empty. */
const folderOf = (path: string): string => path.slice(0, path.lastIndexOf('/') + 1);

function commonFolderOf(paths: readonly string[]): string {
  let common = folderOf(paths[0] ?? '');
  for (const path of paths) while (!path.startsWith(common)) common = folderOf(common.slice(0, -1));
  return common;
}
