/** Tells from a task's difference which inputs it has renamed. Only what is unambiguous counts. */
import { posix } from 'node:path';
import type { FileVersion, Move, Version } from '../../../formats/change-log.ts';
import { isSameVersion, modeOf } from '../history/versions.ts';
import { foldName } from '../manifests/portable-paths.ts';
import { parentsOf } from '../paths/relative-paths.ts';

export interface Difference {
  /** The inputs that are gone or have been returned, and all others that may have the content of one of those. */
  readonly given: ReadonlyMap<string, Version>;
  readonly returned: ReadonlyMap<string, Version>;
  readonly deleted: ReadonlySet<string>;
  /** False if the worker's system has no permissions to report. */
  readonly hasModes: boolean;
}

export interface Renames {
  readonly moves: readonly Omit<Move, 'isShared'>[];
  /** The input that each renamed file was, by its new name. It may have been edited or compressed too. */
  readonly origins: ReadonlyMap<string, NamedFile>;
  /** The old name of each renamed folder, by its new one. */
  readonly folders: ReadonlyMap<string, string>;
  /** The results that have their permissions from an input, also where it is ambiguous which, or they were edited too. */
  readonly ownModes: ReadonlySet<string>;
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
  const pairs = withVacatedSources(pairByContent(inputs, results), deleted);

  // Here, the two may be one file.
  const spellings = Map.groupBy(returned.keys(), foldName);
  const hasOneSpelling = (name: string): boolean => spellings.get(foldName(name))?.length === 1;
  // A file cannot be moved into or out of a read-only folder.
  const isInClosed = ({ name }: NamedFile, versions: Difference['given']): boolean =>
    [...parentsOf([name])].some((folder) => isReadOnlyFolder(versions.get(folder)));
  const reachable = pairs.filter(
    ([from, to]) => hasOneSpelling(to.name) && !isInClosed(from, given) && !isInClosed(to, returned),
  );
  return {
    moves: reachable.map(([from, to]) => toMove(from, to, difference)),
    origins: new Map([...pairs, ...pairSuccessors(pairs, difference)].map(([from, to]) => [to.name, from])),
    folders: renamedFolders(pairs, difference),
    ownModes: withInputModes(difference),
  };
}

/** A new file gets these on most workers, so they show its origin only together with its content. */
const usualModes: ReadonlySet<number> = new Set([0o644, 0o755]);

function withInputModes({ given, returned, deleted }: Difference): ReadonlySet<string> {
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

const isReadOnlyFolder = (version: Version | undefined): boolean =>
  version?.type === 'folder' && (version.mode & 0o300) !== 0o300;

type Pair<Item> = readonly [from: Item, to: Item];

/** The pairs whose key occurs exactly once on each side. */
function uniquePairs<Item>(olds: readonly Item[], news: readonly Item[], keyOf: (item: Item) => string): Pair<Item>[] {
  const oldsByKey = Map.groupBy(olds, keyOf);
  const pairs: Pair<Item>[] = [];
  for (const [key, [to, otherNew]] of Map.groupBy(news, keyOf)) {
    const [from, otherOld] = oldsByKey.get(key) ?? [];
    if (from !== undefined && to !== undefined && otherOld === undefined && otherNew === undefined)
      pairs.push([from, to]);
  }
  return pairs;
}

/** Files with the same content are told apart by their times, which a rename keeps. Empty files are all alike. */
function pairByContent(inputs: readonly NamedFile[], results: readonly NamedFile[]): readonly Pair<NamedFile>[] {
  const filled = results.filter(({ version }) => version.bytes > 0);
  const byHash = uniquePairs(inputs, filled, ({ version }) => version.hash);
  const paired = new Set(byHash.map(([, to]) => to));
  const twins = filled.filter((result) => !paired.has(result));
  const hashAndTime = ({ version }: NamedFile): string => `${version.hash} ${Math.round(version.modifiedMs ?? 0)}`;
  return [...byHash, ...uniquePairs(inputs, twins, hashAndTime)];
}

/** Among the other files, a new one succeeds a deleted one that had its content and name, or its unusual permissions, if that leaves no doubt. */
function pairSuccessors(
  known: readonly Pair<NamedFile>[],
  { given, returned, deleted }: Difference,
): Pair<NamedFile>[] {
  const paired = new Set(known.flat().map(({ name }) => name));
  const pairs: Pair<NamedFile>[] = [];
  const pairBy = (olds: readonly NamedFile[], keyOf: (file: NamedFile) => string): void => {
    const isOpen = ({ name }: NamedFile): boolean => !paired.has(name);
    for (const pair of uniquePairs(olds.filter(isOpen), news.filter(isOpen), keyOf)) {
      for (const { name } of pair) paired.add(name);
      pairs.push(pair);
    }
  };
  const news = filesIn(returned).filter(({ name }) => !given.has(name));
  const gone = filesIn(given).filter(({ name }) => deleted.has(name));
  const unusual = gone.filter(({ version }) => !usualModes.has(version.mode));
  pairBy(gone, ({ name, version }) => `${version.hash} ${posix.basename(name)}`);
  pairBy(unusual, ({ name, version }) => `${version.mode} ${name.replace(/(?<=[^/])\.[^/]*$/, '')}`);
  pairBy(unusual, ({ name, version }) => `${version.mode} ${posix.basename(name)}`);
  pairBy(unusual, ({ version }) => String(version.mode));
  return pairs;
}

/** An input that is still there, or whose name new content has taken, may as well have been copied. */
function withVacatedSources(
  pairs: readonly Pair<NamedFile>[],
  deleted: ReadonlySet<string>,
): readonly Pair<NamedFile>[] {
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

/** A new folder stands for a deleted one with the same permissions if it has got that one's files, or has entries of the same names. */
function renamedFolders(files: readonly Pair<NamedFile>[], difference: Difference): ReadonlyMap<string, string> {
  const { given, returned, deleted, hasModes } = difference;
  const isPair = (from: string, to: string): boolean => {
    const old = given.get(from);
    const now = returned.get(to);
    if (old?.type !== 'folder' || now?.type !== 'folder' || !deleted.has(from) || given.has(to)) return false;
    return !hasModes || (old.mode | 0o700) === (now.mode | 0o700);
  };
  const candidates = new Map<string, Pair<string>>();
  const addWithParents = (oldName: string, newName: string): void => {
    if (!isPair(oldName, newName) || candidates.has(`${oldName}\0${newName}`)) return;
    candidates.set(`${oldName}\0${newName}`, [oldName, newName]);
    addWithParents(posix.dirname(oldName), posix.dirname(newName));
  };
  for (const [from, to] of files) addWithParents(posix.dirname(from.name), posix.dirname(to.name));
  const olds = listings([...deleted], given);
  const news = listings([...returned.keys()], returned).filter(({ name }) => !given.has(name));
  for (const [from, to] of uniquePairs(olds, news, ({ entries }) => entries)) addWithParents(from.name, to.name);

  const byOldName = Map.groupBy(candidates.values(), ([from]) => from);
  const renamed = new Map<string, string>();
  for (const [to, [pair, other]] of Map.groupBy(candidates.values(), ([, name]) => name))
    if (pair !== undefined && other === undefined && byOldName.get(pair[0])?.length === 1) renamed.set(to, pair[0]);
  // Subfolders go along with a renamed folder. Sorting puts each after its parent.
  for (const to of news.map(({ name }) => name).sort()) {
    const parent = renamed.get(posix.dirname(to));
    const from = parent === undefined ? undefined : posix.join(parent, posix.basename(to));
    if (from !== undefined && !renamed.has(to) && isPair(from, to)) renamed.set(to, from);
  }
  return renamed;
}

/** The folders among `names`, each with the names of its entries as one text. */
function listings(names: readonly string[], versions: ReadonlyMap<string, Version>) {
  const byParent = Map.groupBy(names, (name) => posix.dirname(name));
  const folders = names.filter((name) => versions.get(name)?.type === 'folder');
  return folders.map((name) => {
    const entries = (byParent.get(name) ?? []).map((entry) => posix.basename(entry));
    return { name, entries: entries.sort().join('/') };
  });
}
