import type { PickedEntry } from './chosen-files.ts';

/** A browser does not reveal where a file is, so its own name, size and date identify it. */
const identityOf = ({ place, name, parts }: PickedEntry): string =>
  place ??
  parts
    .map(({ path, file }) => [path.slice(name.length), file.name, file.size, file.lastModified].join('\0'))
    .sort()
    .join('\0');

/** Some file systems ignore case and Unicode forms. */
const fold = (name: string): string => name.normalize().toLowerCase();

/** What a drop adds to earlier ones, leaving out all that look like one of those. */
export function newEntries(earlier: readonly PickedEntry[], dropped: readonly PickedEntry[]): readonly PickedEntry[] {
  const known = new Set(earlier.map(identityOf));
  return withFreeNames(
    earlier,
    dropped.filter((entry) => !known.has(identityOf(entry))),
  );
}

/** Leaves out only what has the path of an earlier entry. Two uploads may differ although they look the same. */
export function entriesAtNewPaths(
  earlier: readonly PickedEntry[],
  dropped: readonly PickedEntry[],
): readonly PickedEntry[] {
  const known = new Set(earlier.map(({ place }) => place));
  return withFreeNames(
    earlier,
    dropped.filter(({ place }) => place === null || !known.has(place)),
  );
}

/** Uploads share a folder, so one whose name is taken gets a number, as in “a (2).jpg”. */
function withFreeNames(earlier: readonly PickedEntry[], added: readonly PickedEntry[]): readonly PickedEntry[] {
  const names = new Set(earlier.map(({ name }) => fold(name)));
  return added.map((entry) => {
    if (entry.place !== null) return entry;
    let { name } = entry;
    for (let number = 2; names.has(fold(name)); number += 1)
      name = entry.name.replace(entry.isFolder ? /$/ : /(?<=.)(\.[^.]*)?$/, ` (${number})$&`);
    names.add(fold(name));
    return {
      ...entry,
      name,
      parts: entry.parts.map(({ path, file }) => ({ path: name + path.slice(entry.name.length), file })),
    };
  });
}
