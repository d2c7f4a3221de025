/** Finds what a task has changed, by comparing its folder with the entries that it was given. */
import { lstat } from 'node:fs/promises';
import { isAbsolute, join, posix } from 'node:path';
import { readableName } from '../../../../shared/domain/file-name-encoding.ts';
import { hasChangeTime, hasSameStat } from '../../../../shared/domain/file-stamp.ts';
import type { AbsentEntry, StagedFile } from '../../../../shared/domain/task.ts';
import type { Text } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { stdinStagingPath } from '../../../formats/staged-entries.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import type { ContentStore } from '../../../ports/content-store.ts';
import type { FileStat } from '../../../ports/file-stats.ts';
import { type SelectedEntry, type SelectedFile, toEntries } from '../inputs/folder-walk.ts';
import { restoreInputModes } from '../manifests/windows-modes.ts';
import { pathWithin } from '../paths/path-matching.ts';
import { realFolder } from '../paths/real-path.ts';
import type { MirroredEntry } from '../workspaces/mirrored.ts';
import { hasStagedContent, type Relocation } from '../workspaces/relocation.ts';

/** Some file systems round modification times to this. */
const timeRoundingMs = 2_000;
/** File times come from a coarser clock than the start of a process. */
export const clockTickMs = 20;
/** A change in the first moments of a process can have a timestamp this long before its start. */
const changeTimeLagMs = 10;

/** An entry that a task was given. A workspace also knows the `stamp` that it had then. */
export type GivenEntry = Pick<MirroredEntry, 'entry'> & Partial<Pick<MirroredEntry, 'stamp'>>;

/** The difference between what a task was given and what it has left. */
export interface Difference {
  readonly created: readonly SelectedEntry[];
  /** Inputs with another content, type or mode. */
  readonly edited: readonly SelectedEntry[];
  /** Inputs with nothing but another modification time. */
  readonly redated: readonly SelectedEntry[];
  readonly deleted: readonly string[];
  /** Why some changes cannot be returned. */
  readonly unreturnable: readonly Text[];
}

/** All that decides about a task's results. */
export interface ChangeSet extends Difference {
  /** The entries that output patterns select. Some may be ignored, behind a link, or unchanged. */
  readonly selected: readonly SelectedEntry[];
  /** Why some matches of the output patterns cannot be returned. */
  readonly unreturnableOutputs: readonly Text[];
  /** The task has changed the state of a repository, which does not come back. */
  readonly hasChangedRepository?: boolean;
  /** What the task has written where each side has its own files. */
  readonly staying: readonly AbsentEntry[];
  /** What the submitter must know about a result besides its content. */
  readonly detailsOf?: (file: SelectedFile) => Pick<StagedFile, 'modifiedMs' | 'leftover' | 'isAppended' | 'isTail'>;
  readonly relocation?: Relocation | undefined;
  readonly remarks: readonly Text[];
}

interface Comparison {
  readonly root: string;
  /** The other paths at which the task saw it. */
  readonly aliases?: readonly string[] | undefined;
  /** With all parent folders. */
  readonly given: ReadonlyMap<string, GivenEntry>;
  /** The scan of the folder. */
  readonly found: ReadonlyMap<string, FileStat>;
  /** Folders that could not be scanned. Nothing in them counts as deleted. */
  readonly unreadable: readonly string[];
  /** When the command started. */
  readonly startedAt: number;
  readonly store: ContentStore;
  readonly relocation?: Relocation | undefined;
}

/** `touched` lists every path whose stat does not prove that it is as it was given. Only those are read. */
export async function findDifference(comparison: Comparison): Promise<Difference & { readonly touched: string[] }> {
  const { root, given, found, unreadable, startedAt } = comparison;
  const suspects: [string, FileStat][] = [];
  for (const [path, stat] of found) if (!isUntouched(stat, given.get(path), startedAt)) suspects.push([path, stat]);
  const missing = [...given.keys()].filter((path) => !found.has(path));

  const changes: Record<'created' | 'edited' | 'redated', SelectedEntry[]> = { created: [], edited: [], redated: [] };
  for (const entry of withGivenModes(given, await toEntries(root, suspects))) {
    const change = await changeOf(entry, comparison);
    if (change !== null) changes[change].push(await withPortableTarget(entry, comparison));
  }

  const isReadable = (path: string): boolean => !unreadable.some((folder) => `${path}/`.startsWith(`${folder}/`));
  return {
    ...changes,
    deleted: missing.filter((path) => path !== stdinStagingPath && isReadable(path)),
    touched: [...suspects.map(([path]) => path), ...missing],
    unreturnable: [
      ...unreadable.map((path) => msg('files.folderUnreadable', { path: readableName(path) })),
      ...(await specialFilesAmong(suspects, root)),
    ],
  };
}

/** Windows stores no modes, so an entry that was an input has the mode that it came with. */
export function withGivenModes(
  given: Comparison['given'],
  entries: readonly SelectedEntry[],
): readonly SelectedEntry[] {
  if (process.platform !== 'win32') return entries;
  const inputs = entries.flatMap(({ path }) => given.get(path)?.entry ?? []);
  return restoreInputModes(inputs, entries);
}

/** A program can set a file's modification time back, but not its change time. */
function isUntouched(stat: FileStat, given: GivenEntry | undefined, startedAt: number): boolean {
  if (given === undefined || stat.type !== given.entry.type) return false;
  const { entry, stamp } = given;
  // A folder's times change with its contents. One without a time was only made for the files in it.
  if (entry.type === 'folder') return stamp ? stat.mode === stamp.mode : entry.modifiedMs === null;
  if (!hasChangeTime(stat)) return false;
  if (stamp !== undefined) return hasSameStat(stamp, stat);
  return (
    entry.type === 'file' &&
    stat.changedMs < startedAt - changeTimeLagMs &&
    stat.bytes === entry.bytes &&
    stat.mode === entry.mode &&
    Math.abs(stat.modifiedMs - (entry.modifiedMs ?? Infinity)) < 1
  );
}

async function changeOf(
  entry: SelectedEntry,
  comparison: Comparison,
): Promise<'created' | 'edited' | 'redated' | null> {
  const { given, startedAt } = comparison;
  const { entry: input, stamp } = given.get(entry.path) ?? {};
  if (input === undefined) return 'created';
  if (entry.type === 'link') return input.type === 'link' && input.target === entry.target ? null : 'edited';
  if (entry.type === 'folder')
    return input.type === 'folder' && (stamp?.mode ?? input.mode) === entry.mode ? null : 'edited';
  if (input.type !== 'file' || input.mode !== entry.mode || !(await hasStagedContent(entry, input, comparison)))
    return 'edited';

  // An earlier result that is written again must be returned even with the same bytes, because later steps gather it.
  const shiftMs = Math.abs(entry.modifiedMs - (stamp?.modifiedMs ?? input.modifiedMs ?? entry.modifiedMs));
  const isRewritten = shiftMs >= 1 && entry.modifiedMs > startedAt - clockTickMs;
  return isRewritten || shiftMs > timeRoundingMs ? 'redated' : null;
}

/** An absolute link into the task's folder would lead nowhere on the submitter. */
async function withPortableTarget(entry: SelectedEntry, { root, aliases = [] }: Comparison): Promise<SelectedEntry> {
  if (entry.type !== 'link' || !isAbsolute(entry.target)) return entry;
  for (const spelling of [root, await realFolder(root), ...aliases]) {
    const inside = join(entry.target, '.') === spelling ? '.' : pathWithin(spelling, entry.target);
    if (inside !== null)
      return { ...entry, target: posix.relative(posix.dirname(`/${entry.path}`), `/${inside}`) || '.' };
  }
  return entry;
}

/** Sockets do not count: they are of no use once their process has ended. */
async function specialFilesAmong(stats: readonly (readonly [string, FileStat])[], root: string): Promise<Text[]> {
  const messages: Text[] = [];
  for (const [path, { type }] of stats)
    if (type === 'other' && !(await lstat(toFsPath(join(root, path)))).isSocket())
      messages.push(msg('files.specialFile', { path: readableName(path) }));
  return messages;
}
