import { readdir } from 'node:fs/promises';
import { basename, dirname, join, posix, resolve, sep } from 'node:path';
import { fail, FailureError, ok, usageError, type Result } from '../../../../shared/domain/failure.ts';
import { readableName } from '../../../../shared/domain/file-name-encoding.ts';
import { compareText } from '../../../../shared/domain/ids.ts';
import { joined, type Text } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import type { FileStat, FileStatReader } from '../../../ports/file-stats.ts';
import { readFailure } from '../../common/file-failure.ts';
import { sortedNaturally } from '../paths/natural-order.ts';
import { expandPathPattern, nameOutsidePaths, pathWithin } from '../paths/path-matching.ts';
import { realPath } from '../paths/real-path.ts';
import {
  isBelow,
  selectLink,
  toSelectedFile,
  toStagedFolder,
  walkTree,
  type IgnoreRulesProvider,
  type SelectedEntry,
  type WalkOptions,
} from './folder-walk.ts';
import { literalFolderHint, type InputPatterns } from './input-patterns.ts';

export interface FileSelectionOptions {
  readonly statReader: FileStatReader;
  /** The absolute folder that patterns are relative to. */
  readonly cwd: string;
  /** Whether a matched folder is selected with everything below it. */
  readonly foldersWhole: boolean;
  readonly filesMax: number;
  /** Whether patterns may match nothing. */
  readonly mayMiss?: boolean;
  /** A task folder is not named in messages, because it means nothing to the user. */
  readonly isTaskFolder?: boolean;
  /** Whether `cwd` itself counts as a match even if it is empty. */
  readonly mayBeEmpty?: boolean;
  /** Whether each match is placed under its base name, wherever it is. */
  readonly byName?: boolean;
  /** Whether to skip anything outside `cwd`, including symlink targets. */
  readonly staysInside?: boolean;
  /** Set for the inputs of a job, to which exclusions apply. */
  readonly inputs?: InputPatterns;
}

export interface FileSelection {
  /** In pattern order, sorted within each pattern, without duplicates. */
  readonly entries: readonly SelectedEntry[];
  /** Sentences for the user about what was skipped or will not work. */
  readonly remarks: readonly Text[];
}

/** A path that a pattern matched. */
interface Root {
  /** The path with symlinks resolved in all but its last component. */
  readonly real: string;
  readonly path: string;
  /** Null if the path has disappeared since it was matched. */
  readonly found: FileStat | null;
}

/**
 * Selects the files that paths and globs match. Fails naming the pattern that matches nothing or cannot be read. A
 * symlink that a pattern matches is followed, unless its target is selected as well.
 */
export async function selectFiles(
  patterns: readonly string[],
  options: FileSelectionOptions,
): Promise<Result<FileSelection>> {
  const { statReader, cwd, foldersWhole, filesMax, inputs } = options;
  const entries = new Map<string, SelectedEntry>();
  const remarks: Text[] = [];
  let reading = cwd;
  try {
    const matches = new Map<string, readonly string[]>();
    for (const pattern of patterns) {
      reading = pattern;
      matches.set(pattern, await sortedMatches(pattern, patterns.length === 1, options));
    }
    const roots = await resolveRoots(new Set([...matches.values()].flat()), options);
    const within = options.staysInside === true ? await realPath(cwd) : null;
    if (within !== null)
      for (const [absolute, { real, path }] of roots)
        if (!isBelow(real, within, sep)) {
          remarks.push(msg('files.outsideFolder', { path: readableName(path) }));
          roots.delete(absolute);
        }
    const walk: WalkOptions = {
      statReader,
      besides: new Map(foldersWhole ? [...roots.values()].map(({ real, path }) => [real, path]) : []),
      filesOnly: !foldersWhole,
      within,
      take: (entry) => void entries.set(entry.path, rejectCollision(entries.get(entry.path), entry)),
      remark: (text) => remarks.push(text),
      remaining: () => filesMax + 1 - entries.size,
      listingMax: () => (inputs === undefined ? walk.remaining() : Number.MAX_SAFE_INTEGER),
    };
    for (const [absolute, root] of roots) {
      reading = absolute;
      if (walk.remaining() > 0) await selectRoot(root, walk, () => inputs?.rulesIn(absolute) ?? null);
    }
    // A literally named path is included even if the walk of a parent folder ignored it.
    for (const absolute of [...(inputs?.literal ?? [])].filter((path) => !roots.has(path)).sort(compareText)) {
      reading = absolute;
      const path = pathBelow(roots, absolute);
      if (entries.has(path) || isBehindSymlink(path, entries)) continue;
      const [found = null] = await statReader.stat([absolute]);
      const real = join((await realPath(dirname(absolute))) ?? dirname(absolute), basename(absolute));
      await selectRoot({ real, path, found }, walk, () => inputs?.rulesIn(absolute) ?? null);
    }
    if (walk.remaining() <= 0)
      return fail(
        'limit-reached',
        msg('files.tooManyMatches', { max: filesMax }),
        inputs === undefined ? msg('files.narrowPatterns') : msg('files.excludeSome'),
      );
    const wasSelected = (absolute: string): boolean => {
      const path = roots.get(absolute)?.path;
      return path === undefined || (path === '' ? options.mayBeEmpty === true || entries.size > 0 : entries.has(path));
    };
    const isUnmatched = (pattern: string): boolean =>
      matches.get(pattern)?.some(wasSelected) !== true && (entries.size === 0 || inputs?.hasExcluded(pattern) !== true);
    const unmatched = options.mayMiss === true ? undefined : patterns.find(isUnmatched);
    if (unmatched === undefined) return ok({ entries: [...entries.values()], remarks });
    const pattern = readableName(unmatched);
    const noMatch =
      options.isTaskFolder === true
        ? msg('files.noMatchInTask', { pattern })
        : msg('files.noMatch', { pattern, folder: readableName(cwd) });
    const why = await explainNoMatch(unmatched, matches.get(unmatched) ?? [], options);
    return fail(
      'not-found',
      joined([noMatch, ...why, ...remarks, ...(await literalFolderHint(unmatched, cwd))], ' '),
      msg('files.checkPattern'),
    );
  } catch (error) {
    if (error instanceof FailureError) return { ok: false, failure: error.failure };
    return { ok: false, failure: readFailure(readableName(reading), error) };
  }
}

async function sortedMatches(
  pattern: string,
  isOnlyPattern: boolean,
  { cwd, filesMax, foldersWhole, inputs }: FileSelectionOptions,
): Promise<readonly string[]> {
  if (inputs === undefined) return expandPathPattern(pattern, cwd, 2 * filesMax);
  const matches = await inputs.matchesOf(pattern, 2 * filesMax, isOnlyPattern);
  // Only the order of tasks is visible to users. The order of shared inputs is compared with the manifests of earlier
  // jobs.
  return foldersWhole ? matches.toSorted(compareText) : sortedNaturally(matches);
}

/** Returns the path in the task's folder for an absolute path below one of the roots. */
function pathBelow(roots: ReadonlyMap<string, Root>, absolute: string): string {
  if (dirname(absolute) === absolute) return roots.get(absolute)?.path ?? '';
  return roots.get(absolute)?.path ?? posix.join(pathBelow(roots, dirname(absolute)), basename(absolute));
}

function isBehindSymlink(path: string, entries: ReadonlyMap<string, SelectedEntry>): boolean {
  const above = posix.dirname(path);
  return above !== '.' && (entries.get(above)?.type === 'link' || isBehindSymlink(above, entries));
}

/** Returns sentences for the user that may explain why a pattern matched nothing. */
async function explainNoMatch(
  pattern: string,
  matches: readonly string[],
  { cwd, foldersWhole, inputs }: FileSelectionOptions,
): Promise<readonly Text[]> {
  const excluded = inputs?.exampleExcludedFrom(pattern);
  if (excluded !== undefined)
    return [msg('files.excluded', { path: readableName(pathWithin(cwd, excluded) ?? excluded) })];
  if (matches.length > 0 && !foldersWhole) return [msg('files.onlyFolders', { pattern })];
  const above = dirname(resolve(cwd, pattern));
  if (!basename(pattern).startsWith('*')) return [];
  const [hidden] = (await readdir(toFsPath(above)).catch(() => [])).filter((name) => name.startsWith('.'));
  return hidden === undefined ? [] : [msg('files.hiddenFilesSkipped', { hidden })];
}

async function selectRoot({ real, path, found }: Root, walk: WalkOptions, rulesOf: IgnoreRulesProvider): Promise<void> {
  if (found?.type === 'file') walk.take(toSelectedFile(path, real, found));
  else if (found?.type === 'link') await selectLink(null, real, path, walk, rulesOf);
  else if (found?.type === 'folder' && !walk.filesOnly) {
    if (path !== '') walk.take(toStagedFolder(path, found));
    await walkTree({ real, path, from: null }, walk, rulesOf);
  }
}

/** Returns the roots by absolute path, omitting matches inside a folder that is selected whole. */
async function resolveRoots(
  matches: ReadonlySet<string>,
  { statReader, cwd, foldersWhole, byName = false }: FileSelectionOptions,
): Promise<Map<string, Root>> {
  const insideOf = (path: string): string | null => (path === cwd ? '' : pathWithin(cwd, path));
  const insides = new Map([...matches].map((path) => [path, byName ? null : insideOf(path)]));
  const taken = new Set([...insides.values()].map((path) => path?.split('/')[0] ?? ''));
  const outsides = nameOutsidePaths(
    [...matches].filter((path) => insides.get(path) === null),
    taken,
  );
  const folders = new Map<string, string>();
  const roots = new Map<string, Root>();
  const chosen = [...matches].filter((absolute) => !foldersWhole || !hasMatchedAncestor(absolute, matches));
  const found = await statReader.stat(chosen);
  for (const [at, absolute] of chosen.entries()) {
    const folder = dirname(absolute);
    const real = folders.get(folder) ?? (await realPath(folder)) ?? folder;
    folders.set(folder, real);
    const path = insides.get(absolute) ?? outsides.get(absolute) ?? basename(absolute);
    roots.set(absolute, { real: join(real, basename(absolute)), path, found: found[at] ?? null });
  }
  return roots;
}

function hasMatchedAncestor(path: string, matches: ReadonlySet<string>): boolean {
  for (let above = dirname(path); above !== path; path = above, above = dirname(above))
    if (matches.has(above)) return true;
  return false;
}

/** Folders from several places may merge, but a file must not replace another entry. */
function rejectCollision(known: SelectedEntry | undefined, entry: SelectedEntry): SelectedEntry {
  if (known === undefined || (known.type === 'folder' && entry.type === 'folder')) return entry;
  const path = readableName(entry.path);
  throw usageError(msg('files.inputsCollide', { path }), msg('files.renameInput'));
}
