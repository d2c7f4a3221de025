import { readdir } from 'node:fs/promises';
import { basename, dirname, join, posix, resolve, sep } from 'node:path';
import { readableName } from '../../../shared/domain/file-names.ts';
import { fail, FailureError, ok, type Result } from '../../../shared/domain/failure.ts';
import { compareText } from '../../../shared/domain/ids.ts';
import type { FileLooks, Found } from '../../ports/file-looks.ts';
import { readFailure } from '../common/file-failure.ts';
import { systemPath } from '../../system-path.ts';
import {
  fileAt,
  folderAt,
  isBelow,
  realPath,
  takeLink,
  walkTree,
  type RulesOf,
  type SelectedEntry,
  type WalkOptions,
} from './folder-walk.ts';
import type { InputPatterns } from './input-patterns.ts';
import { sortedNaturally } from './natural-order.ts';
import { matchesOf, namesOutside, pathWithin } from './selected-paths.ts';

export interface SelectionOptions {
  readonly looks: FileLooks;
  /** Absolute folder that patterns are read against. */
  readonly cwd: string;
  /** Takes everything below a folder that a pattern names. */
  readonly foldersWhole: boolean;
  readonly filesMax: number;
  /** Patterns may match nothing. */
  readonly mayMiss?: boolean;
  /** The folder itself is something, also when there is nothing in it. */
  readonly mayBeEmpty?: boolean;
  /** Each goes under its own name, wherever it lies. */
  readonly byName?: boolean;
  /** What lies outside of `cwd` is left out, also where a link leads there. */
  readonly staysInside?: boolean;
  /** Set for the inputs of a job, to which exclusions apply. */
  readonly inputs?: InputPatterns;
}

export interface Selection {
  /** In the order of the patterns and sorted within each, each once. */
  readonly entries: readonly SelectedEntry[];
  /** What is left out or will not work, in words for people. */
  readonly remarks: readonly string[];
}

/** A path that patterns name. */
interface Root {
  /** Where it really lies, up to its own name. */
  readonly real: string;
  readonly path: string;
  /** Null for what went meanwhile. */
  readonly found: Found | null;
}

/**
 * What paths and globs name. Fails naming the pattern that matches nothing or cannot be read. Links that a pattern names are
 * followed, unless what they point to is selected as well.
 */
export async function selectFiles(patterns: readonly string[], options: SelectionOptions): Promise<Result<Selection>> {
  const { looks, cwd, foldersWhole, filesMax, inputs } = options;
  const entries = new Map<string, SelectedEntry>();
  const remarks: string[] = [];
  let reading = cwd;
  try {
    const matches = new Map<string, readonly string[]>();
    for (const pattern of patterns) {
      reading = pattern;
      matches.set(pattern, await sortedMatches(pattern, patterns.length === 1, options));
    }
    const roots = await rootsOf(new Set([...matches.values()].flat()), options);
    const within = options.staysInside === true ? await realPath(cwd) : null;
    if (within !== null)
      for (const [absolute, { real, path }] of roots)
        if (!isBelow(real, within, sep)) {
          remarks.push(`${readableName(path)} lies outside of the folder and is left out.`);
          roots.delete(absolute);
        }
    const walk: WalkOptions = {
      looks,
      besides: new Map(foldersWhole ? [...roots.values()].map(({ real, path }) => [real, path]) : []),
      filesOnly: !foldersWhole,
      within,
      take: (entry) => void entries.set(entry.path, onlyOne(entries.get(entry.path), entry)),
      remark: (text) => remarks.push(text),
      room: () => filesMax + 1 - entries.size,
      listingMax: () => (inputs === undefined ? walk.room() : Number.MAX_SAFE_INTEGER),
    };
    for (const [absolute, root] of roots) {
      reading = absolute;
      if (walk.room() > 0) await takeRoot(root, walk, () => inputs?.rulesIn(absolute) ?? null);
    }
    // What is named comes along even if the walk of a folder above it has ignored it.
    for (const absolute of [...(inputs?.literal ?? [])].filter((path) => !roots.has(path)).sort(compareText)) {
      reading = absolute;
      const path = pathBelow(roots, absolute);
      if (entries.has(path) || liesBehindLink(path, entries)) continue;
      const [found = null] = await looks.look([absolute]);
      const real = join((await realPath(dirname(absolute))) ?? dirname(absolute), basename(absolute));
      await takeRoot({ real, path, found }, walk, () => inputs?.rulesIn(absolute) ?? null);
    }
    if (walk.room() <= 0)
      return fail(
        'limit-reached',
        `The patterns match more than ${filesMax} files.`,
        inputs === undefined
          ? 'Narrow the patterns, or split the job.'
          : 'Leave some out with --exclude or --gitignore, or split the job.',
      );
    const came = (absolute: string): boolean => {
      const path = roots.get(absolute)?.path;
      return path === undefined || (path === '' ? options.mayBeEmpty === true || entries.size > 0 : entries.has(path));
    };
    const isIdle = (pattern: string): boolean =>
      matches.get(pattern)?.some(came) !== true && (entries.size === 0 || inputs?.hasExcluded(pattern) !== true);
    const idle = options.mayMiss === true ? undefined : patterns.find(isIdle);
    if (idle === undefined) return ok({ entries: [...entries.values()], remarks });
    const why = await whyIdle(idle, matches.get(idle) ?? [], options);
    return fail(
      'not-found',
      [`Nothing matches ${readableName(idle)} in ${readableName(cwd)}.`, ...why, ...remarks].join(' '),
      'Check the spelling and the folder; quote the pattern so that the shell leaves it alone.',
    );
  } catch (error) {
    if (error instanceof FailureError) return { ok: false, failure: error.failure };
    return { ok: false, failure: readFailure(readableName(reading), error) };
  }
}

async function sortedMatches(
  pattern: string,
  isOnlyPattern: boolean,
  { cwd, filesMax, foldersWhole, inputs }: SelectionOptions,
): Promise<readonly string[]> {
  if (inputs === undefined) return matchesOf(pattern, cwd, 2 * filesMax);
  const matches = await inputs.matchesOf(pattern, 2 * filesMax, isOnlyPattern);
  // Only the order of tasks shows. That of shared inputs is compared with the manifests of earlier jobs.
  return foldersWhole ? matches.toSorted(compareText) : sortedNaturally(matches);
}

/** The path in a task's folder of something that lies below one of the roots. */
function pathBelow(roots: ReadonlyMap<string, Root>, absolute: string): string {
  if (dirname(absolute) === absolute) return roots.get(absolute)?.path ?? '';
  return roots.get(absolute)?.path ?? posix.join(pathBelow(roots, dirname(absolute)), basename(absolute));
}

function liesBehindLink(path: string, entries: ReadonlyMap<string, SelectedEntry>): boolean {
  const above = posix.dirname(path);
  return above !== '.' && (entries.get(above)?.type === 'link' || liesBehindLink(above, entries));
}

/** What stands where a pattern was expected to match, in sentences. */
async function whyIdle(
  pattern: string,
  matches: readonly string[],
  { cwd, foldersWhole, inputs }: SelectionOptions,
): Promise<readonly string[]> {
  const excluded = inputs?.exampleExcludedFrom(pattern);
  if (excluded !== undefined)
    return [`${readableName(pathWithin(cwd, excluded) ?? excluded)} is left out by --exclude or an ignore file.`];
  if (matches.length > 0 && !foldersWhole) return [`There are only folders; for the files in them: ${pattern}/**`];
  const above = dirname(resolve(cwd, pattern));
  if (!basename(pattern).startsWith('*')) return [];
  const [hidden] = (await readdir(systemPath(above)).catch(() => [])).filter((name) => name.startsWith('.'));
  return hidden === undefined
    ? []
    : [`Patterns leave out hidden files such as ${hidden}, unless they begin with a dot.`];
}

async function takeRoot({ real, path, found }: Root, walk: WalkOptions, rulesOf: RulesOf): Promise<void> {
  if (found?.type === 'file') walk.take(fileAt(path, real, found));
  else if (found?.type === 'link') await takeLink(null, real, path, walk, rulesOf);
  else if (found?.type === 'folder' && !walk.filesOnly) {
    if (path !== '') walk.take(folderAt(path, found));
    await walkTree({ real, path, from: null }, walk, rulesOf);
  }
}

/** By their absolute paths; without those that come with a folder which is taken whole. */
async function rootsOf(
  matches: ReadonlySet<string>,
  { looks, cwd, foldersWhole, byName = false }: SelectionOptions,
): Promise<Map<string, Root>> {
  const insideOf = (path: string): string | null => (path === cwd ? '' : pathWithin(cwd, path));
  const insides = new Map([...matches].map((path) => [path, byName ? null : insideOf(path)]));
  const taken = new Set([...insides.values()].map((path) => path?.split('/')[0] ?? ''));
  const outsides = namesOutside(
    [...matches].filter((path) => insides.get(path) === null),
    taken,
  );
  const folders = new Map<string, string>();
  const roots = new Map<string, Root>();
  const chosen = [...matches].filter((absolute) => !foldersWhole || !comesWithAnother(absolute, matches));
  const found = await looks.look(chosen);
  for (const [at, absolute] of chosen.entries()) {
    const folder = dirname(absolute);
    const real = folders.get(folder) ?? (await realPath(folder)) ?? folder;
    folders.set(folder, real);
    const path = insides.get(absolute) ?? outsides.get(absolute) ?? basename(absolute);
    roots.set(absolute, { real: join(real, basename(absolute)), path, found: found[at] ?? null });
  }
  return roots;
}

function comesWithAnother(path: string, matches: ReadonlySet<string>): boolean {
  for (let above = dirname(path); above !== path; path = above, above = dirname(above))
    if (matches.has(above)) return true;
  return false;
}

/** Folders from several places may become one; files may not take each other's place. */
function onlyOne(known: SelectedEntry | undefined, entry: SelectedEntry): SelectedEntry {
  if (known === undefined || (known.type === 'folder' && entry.type === 'folder')) return entry;
  const path = readableName(entry.path);
  throw new FailureError(
    fail(
      'bad-input',
      `Two different inputs would both lie at ${path} in the folder of a task.`,
      'Give one of them another name, or submit from a folder that holds both.',
    ).failure,
  );
}
