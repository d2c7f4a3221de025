/**
 * Works out which inputs a task has renamed, by matching its results against the inputs that it deleted or changed.
 * Workers do not report renames. Only unambiguous matches count. `task-difference.ts` is the caller.
 */
import { posix } from 'node:path';
import type { FileVersion, Move, Version } from '../../../../formats/change-log.ts';
import { isSameVersion, modeOf } from '../../history/versions.ts';
import { foldName } from '../../manifests/portable-paths.ts';
import { parentsOf } from '../../paths/relative-paths.ts';

export interface Difference {
  /** The inputs that were deleted or returned, and the other inputs that have the same content as one of those. */
  readonly given: ReadonlyMap<string, Version>;
  readonly returned: ReadonlyMap<string, Version>;
  readonly deleted: ReadonlySet<string>;
  /** False if the worker's system has no permissions to report. */
  readonly hasModes: boolean;
}

export interface Renames {
  /** The files that can be renamed on the submitter instead of being written anew. */
  readonly moves: readonly Omit<Move, 'isShared'>[];
  /** The input that each renamed file was, by its new name. It may have been edited or compressed too. */
  readonly origins: ReadonlyMap<string, NamedFile>;
  /** The old name of each renamed folder, by its new one. */
  readonly folders: ReadonlyMap<string, string>;
  /**
   * The results that inherited their permissions from an input, even if it is unclear from which or if they were also
   * edited.
   */
  readonly inheritedModes: ReadonlySet<string>;
}

interface NamedFile {
  readonly name: string;
  readonly version: FileVersion;
}

const filesIn = (versions: ReadonlyMap<string, Version>): NamedFile[] =>
  [...versions].flatMap(([name, version]) => (version.type === 'file' ? { name, version } : []));

export function findRenames(difference: Difference): Renames {
  const { given, returned, deleted } = difference;
  const isChanged = (name: string): boolean => !isSameVersion(given.get(name) ?? null, returned.get(name) ?? null);
  const inputs = filesIn(given);
  const results = filesIn(returned).filter(({ name }) => isChanged(name));
  const pairs = withoutCopies(pairByContent(inputs, results), deleted);

  // Two results whose names differ only in letter case may be one file on the submitter's disk.
  const spellings = Map.groupBy(returned.keys(), foldName);
  const hasOneSpelling = (name: string): boolean => spellings.get(foldName(name))?.length === 1;
  // A file cannot be moved into or out of a read-only folder.
  const isInReadOnlyFolder = ({ name }: NamedFile, versions: Difference['given']): boolean =>
    [...parentsOf([name])].some((folder) => isReadOnlyFolder(versions.get(folder)));
  const movable = pairs.filter(
    ([from, to]) => hasOneSpelling(to.name) && !isInReadOnlyFolder(from, given) && !isInReadOnlyFolder(to, returned),
  );
  return {
    moves: movable.map(([from, to]) => toMove(from, to, difference)),
    origins: new Map([...pairs, ...pairSuccessors(pairs, difference)].map(([from, to]) => [to.name, from])),
    folders: renamedFolders(pairs, difference),
    inheritedModes: findInheritedModes(difference),
  };
}

/** Most workers give new files these modes, so such a mode points to an input only if the content matches too. */
const usualModes: ReadonlySet<number> = new Set([0o644, 0o755]);

function findInheritedModes({ given, returned, deleted }: Difference): ReadonlySet<string> {
  const keyOf = (version: Version): string | null => {
    if (version.type === 'link') return null;
    if (!usualModes.has(version.mode)) return `${version.type} ${version.mode}`;
    return version.type === 'file' ? `${version.hash} ${version.mode}` : null;
  };
  const changed = [...given].filter(([name]) => deleted.has(name) || returned.has(name));
  const keys = new Set(changed.flatMap(([, version]) => keyOf(version) ?? []));
  const names = new Set<string>();
  for (const [name, version] of returned) {
    const isNewMode = modeOf(version) !== modeOf(given.get(name) ?? null);
    if (isNewMode && keys.has(keyOf(version) ?? '')) names.add(name);
  }
  return names;
}

const ownerWriteAndSearch = 0o300;

const isReadOnlyFolder = (version: Version | undefined): boolean =>
  version?.type === 'folder' && (version.mode & ownerWriteAndSearch) !== ownerWriteAndSearch;

type Pair<Item> = readonly [from: Item, to: Item];

/** The pairs whose key occurs exactly once on each side. */
function uniquePairs<Item>(
  oldItems: readonly Item[],
  newItems: readonly Item[],
  keyOf: (item: Item) => string,
): Pair<Item>[] {
  const oldsByKey = Map.groupBy(oldItems, keyOf);
  const pairs: Pair<Item>[] = [];
  for (const [key, [to, otherNew]] of Map.groupBy(newItems, keyOf)) {
    const [from, otherOld] = oldsByKey.get(key) ?? [];
    if (from !== undefined && to !== undefined && otherOld === undefined && otherNew === undefined)
      pairs.push([from, to]);
  }
  return pairs;
}

/**
 * Pairs results with the inputs that have their content. Identical files are told apart by their modification times,
 * which a rename keeps. Empty files are never paired.
 */
function pairByContent(inputs: readonly NamedFile[], results: readonly NamedFile[]): readonly Pair<NamedFile>[] {
  const nonEmpty = results.filter(({ version }) => version.bytes > 0);
  const byHash = uniquePairs(inputs, nonEmpty, ({ version }) => version.hash);
  const paired = new Set(byHash.map(([, to]) => to));
  const twins = nonEmpty.filter((result) => !paired.has(result));
  const hashAndTime = ({ version }: NamedFile): string => `${version.hash} ${Math.round(version.modifiedMs ?? 0)}`;
  return [...byHash, ...uniquePairs(inputs, twins, hashAndTime)];
}

/**
 * Pairs the remaining new files with the deleted inputs that they were probably made from, as `a.gz` from `a`. The
 * clues, strongest first, are the same content and file name, and then the same unusual permissions.
 */
function pairSuccessors(
  contentPairs: readonly Pair<NamedFile>[],
  { given, returned, deleted }: Difference,
): Pair<NamedFile>[] {
  const paired = new Set(contentPairs.flat().map(({ name }) => name));
  const pairs: Pair<NamedFile>[] = [];
  const created = filesIn(returned).filter(({ name }) => !given.has(name));
  const pairBy = (inputs: readonly NamedFile[], keyOf: (file: NamedFile) => string): void => {
    const isUnpaired = ({ name }: NamedFile): boolean => !paired.has(name);
    for (const pair of uniquePairs(inputs.filter(isUnpaired), created.filter(isUnpaired), keyOf)) {
      for (const { name } of pair) paired.add(name);
      pairs.push(pair);
    }
  };

  const gone = filesIn(given).filter(({ name }) => deleted.has(name));
  const unusual = gone.filter(({ version }) => !usualModes.has(version.mode));
  const withoutExtensions = (name: string): string => name.replace(/(?<=[^/])\.[^/]*$/, '');
  pairBy(gone, ({ name, version }) => `${version.hash} ${posix.basename(name)}`);
  pairBy(unusual, ({ name, version }) => `${version.mode} ${withoutExtensions(name)}`);
  pairBy(unusual, ({ name, version }) => `${version.mode} ${posix.basename(name)}`);
  pairBy(unusual, ({ version }) => String(version.mode));
  return pairs;
}

/**
 * Drops the pairs that may be copies and not moves. A pair is a move only if its source was deleted, or was overwritten
 * by another move.
 */
function withoutCopies(pairs: readonly Pair<NamedFile>[], deleted: ReadonlySet<string>): readonly Pair<NamedFile>[] {
  const bySource = new Map(pairs.map((pair) => [pair[0].name, pair]));
  const targets = new Set(pairs.map(([, to]) => to.name));
  const copies = new Set(pairs.filter(([from]) => !deleted.has(from.name) && !targets.has(from.name)));
  // The loop also visits the pairs that it adds.
  for (const [, to] of copies) {
    const next = bySource.get(to.name);
    if (next !== undefined) copies.add(next);
  }
  return pairs.filter((pair) => !copies.has(pair));
}

function toMove(from: NamedFile, to: NamedFile, { given, hasModes }: Difference): Omit<Move, 'isShared'> {
  const { mode, modifiedMs } = to.version;
  const hasNewMode = hasModes && mode !== from.version.mode;
  const hasNewTime = modifiedMs !== null && Math.abs(modifiedMs - (from.version.modifiedMs ?? modifiedMs)) >= 1;
  return {
    from: from.name,
    to: to.name,
    given: from.version,
    replaces: given.get(to.name),
    ...(hasNewMode && { mode }),
    ...(hasNewTime && { modifiedMs }),
  };
}

/**
 * Returns the old name of each renamed folder, by its new name. A new folder counts as a deleted one that was renamed
 * if it has the same permissions, and either received that folder's files or has entries with the same names.
 */
function renamedFolders(files: readonly Pair<NamedFile>[], difference: Difference): ReadonlyMap<string, string> {
  const { given, returned, deleted, hasModes } = difference;
  const isPair = (from: string, to: string): boolean => {
    const before = given.get(from);
    const after = returned.get(to);
    if (before?.type !== 'folder' || after?.type !== 'folder' || !deleted.has(from) || given.has(to)) return false;
    // The owner's permissions are not compared.
    return !hasModes || (before.mode | 0o700) === (after.mode | 0o700);
  };

  const candidates = new Map<string, Pair<string>>();
  const addWithParents = (oldName: string, newName: string): void => {
    if (!isPair(oldName, newName) || candidates.has(`${oldName}\0${newName}`)) return;
    candidates.set(`${oldName}\0${newName}`, [oldName, newName]);
    addWithParents(posix.dirname(oldName), posix.dirname(newName));
  };
  for (const [from, to] of files) addWithParents(posix.dirname(from.name), posix.dirname(to.name));
  const deletedFolders = listings([...deleted], given);
  const newFolders = listings([...returned.keys()], returned).filter(({ name }) => !given.has(name));
  for (const [from, to] of uniquePairs(deletedFolders, newFolders, ({ entries }) => entries))
    addWithParents(from.name, to.name);

  const byOldName = Map.groupBy(candidates.values(), ([from]) => from);
  const renamed = new Map<string, string>();
  for (const [to, [pair, otherPair]] of Map.groupBy(candidates.values(), ([, name]) => name)) {
    if (pair === undefined || otherPair !== undefined) continue;
    const [from] = pair;
    if (byOldName.get(from)?.length === 1) renamed.set(to, from);
  }

  // Subfolders go along with a renamed folder. Sorting puts each after its parent.
  for (const to of newFolders.map(({ name }) => name).sort()) {
    const parent = renamed.get(posix.dirname(to));
    const from = parent === undefined ? undefined : posix.join(parent, posix.basename(to));
    if (from !== undefined && !renamed.has(to) && isPair(from, to)) renamed.set(to, from);
  }
  return renamed;
}

/** Returns the folders among `names`, each with the sorted names of its entries joined into one string. */
function listings(names: readonly string[], versions: ReadonlyMap<string, Version>) {
  const byParent = Map.groupBy(names, (name) => posix.dirname(name));
  const folders = names.filter((name) => versions.get(name)?.type === 'folder');
  return folders.map((name) => {
    const entries = (byParent.get(name) ?? []).map((entry) => posix.basename(entry));
    return { name, entries: entries.sort().join('/') };
  });
}
