/** Looks at results and at the files that have their names, for the rules in `core/delivery/file-fate.ts`. */
import type { StagedEntry, StagedFile, StagedLink } from '../../../../shared/domain/task.ts';
import type { FileFacts } from '../../../core/delivery/file-fate.ts';
import { pieceBytes } from '../../../core/machine/limits.ts';
import type { AddedText, Version } from '../../../formats/change-log.ts';
import type { AppendedFiles } from '../../../formats/job-records.ts';
import type { ContentStore } from '../../../ports/content-store.ts';
import type { PathStat } from '../../../ports/user-files.ts';
import { type Found, foundOf } from '../history/read-paths.ts';
import { describeText, isSameVersion } from '../history/versions.ts';
import { isSameFile } from '../manifests/compare-files.ts';
import { lstat } from '../paths/read-only-fs.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import { type AppendJournal, addedPart, appendRuleFor } from './appended-results.ts';
import type { LocatedResult } from './result-paths.ts';
import type { TaskChanges } from './task-changes.ts';

/** The unedited result that a path holds. */
export interface Producer {
  /** As in `job 81` or `task 81.3`. */
  readonly name: string;
  readonly relation: NonNullable<FileFacts['producer']>;
  /** Whether the same command would make it again, so that it needs no copy. */
  readonly isRepeatable: boolean;
}

/** What decides about one task's results, besides the files themselves. */
export interface ResultPolicy {
  readonly store: ContentStore;
  readonly overwrite: boolean;
  readonly apply?: boolean;
  /** Whether the worker chose the paths, because no pattern named them. Such results replace an input only in a project or with `apply`. */
  readonly isUnnamed: boolean;
  /** Present if the folder is a project, whose files are replaced unless the user has changed them meanwhile. */
  readonly project?: { readonly namedOutputs: ReadonlySet<string>; readonly resultsStayed?: boolean } | undefined;
  /** Whether the inputs were at their own paths in this folder, so that a missing one has been deleted or moved. */
  readonly heldInputs?: boolean;
  /** The folder of `--state`, whose files are meant to change. */
  readonly state?: string | undefined;
  /** `files` are those that the command's text shows it to append to. `byBytes` selects the inputs that count if they have only grown. */
  readonly appends?:
    | (AppendJournal & { readonly files: AppendedFiles | undefined; readonly byBytes: (path: string) => boolean })
    | undefined;
  /** Whether the job names no log, so that one among its results may be a program's own, which it has appended to. */
  readonly hasUnknownLogs?: boolean;
  /** Submission time by this machine's clock. */
  readonly submittedAt: number;
  readonly changes: TaskChanges;
  /** The input that the task had at this path. */
  given(name: string): StagedEntry | undefined;
  /** The same with a hash of its own. */
  givenVersion(name: string): Version | undefined;
  /** By path, for those of the files that are results. */
  producersOf(files: ReadonlyMap<string, Found>): Promise<ReadonlyMap<string, Producer>>;
  /** Those of these paths to which an earlier result was delivered. */
  deliveredAmong(paths: readonly string[]): Promise<ReadonlySet<string>>;
}

export interface Findings extends LocatedResult {
  readonly facts: FileFacts;
  /** A large file has no version if its size rules out that it is the result or the input. */
  readonly found: Found;
  readonly producer: Producer | undefined;
  /** The lines that the task added to its input, if they can be added here. */
  readonly added: AddedPart | null;
  readonly isGivenVersion: boolean;
}

export type AddedPart = StagedFile & { readonly text: AddedText & { readonly isLines: boolean } };

/** Throws on file system errors. */
export async function examine(results: readonly LocatedResult[], policy: ResultPolicy): Promise<readonly Findings[]> {
  const found = await findAtPaths(results, policy);
  const files = new Map([...found].filter(([, { stat }]) => stat?.type === 'file'));
  const [producers, areOpen] = await Promise.all([
    policy.producersOf(files),
    policy.store.userFiles.areOpenDatabases([...files.keys()]),
  ]);
  const databases = new Set([...files.keys()].filter((_, index) => areOpen[index]));
  const others = policy.project === undefined ? [] : [...files.keys()].filter((path) => !producers.has(path));
  const editedResults = others.length === 0 ? new Set() : await policy.deliveredAmong(others);
  const findings: Findings[] = [];
  for (const result of results) {
    const { path } = result;
    const here = found.get(path) ?? { stat: null, version: null };
    const known = {
      producer: producers.get(path),
      isOpenDatabase: databases.has(path),
      isEditedResult: editedResults.has(path),
    };
    findings.push(await findingsOf(result, here, known, policy));
  }
  return findings;
}

async function findAtPaths(results: readonly LocatedResult[], policy: ResultPolicy): Promise<Map<string, Found>> {
  const { userFiles } = policy.store;
  const stats = await userFiles.inspect(results.map(({ path }) => path));
  const toHash: { path: string; bytes: number }[] = [];
  for (const [index, { entry, path }] of results.entries()) {
    const stat = stats[index];
    // This throws the error that explains it.
    if (stat === undefined) await lstat(toFsPath(path));
    const sizes = [entry, policy.given(entry.path)].map((each) => (each?.type === 'file' ? each.bytes : null));
    if (stat?.type === 'file' && (stat.bytes <= pieceBytes || sizes.includes(stat.bytes)))
      toHash.push({ path, bytes: stat.bytes });
  }
  const hashes = await userFiles.hash(toHash);
  const hashByPath = new Map(toHash.map(({ path }, index) => [path, hashes[index] ?? undefined]));
  return new Map(
    results.map(({ path }, index) => {
      const stat = stats[index] ?? null;
      return [path, { stat, version: foundOf(stat, hashByPath.get(path)).version }];
    }),
  );
}

async function findingsOf(
  result: LocatedResult,
  found: Found,
  {
    producer,
    isOpenDatabase,
    isEditedResult,
  }: Pick<Findings, 'producer'> & Record<'isOpenDatabase' | 'isEditedResult', boolean>,
  policy: ResultPolicy,
): Promise<Findings> {
  const { changes, appends, project, state } = policy;
  const { entry, path } = result;
  const { stat = null } = found;
  const given = policy.given(entry.path);
  const givenVersion = policy.givenVersion(entry.path);
  const isGivenVersion = given !== undefined && (await holds(path, found, given, givenVersion, policy.store));
  const isReturned = await holds(path, found, entry, changes.versionOf(entry), policy.store);
  // A copy by hard link counts as a change too.
  const isRecent = stat !== null && stat.changedMs > policy.submittedAt && !changes.isAsJobLeftIt(path, found);
  const sibling = changes.siblingAt(path);
  const returned = kindOfResult(entry, changes.versionOf(entry), givenVersion);
  const rule = returned === 'cached' ? null : appendRuleFor(appends?.files, entry.path);
  const isMerged = rule !== null || (appends?.byBytes(entry.path) === true && sibling !== 'wrote' && stat !== null);
  const added = isMerged ? await addedText(entry, policy) : null;
  const relation = isGivenVersion && isReturned ? undefined : producer?.relation;
  const isNamed = project?.namedOutputs.has(entry.path) === true;
  const facts: FileFacts = {
    returned,
    here: kindOfPath(stat, isReturned, isGivenVersion),
    producer: sibling !== null && !isRecent ? 'sibling' : relation,
    isRecent,
    isFromHere:
      policy.heldInputs === true &&
      given?.type === 'file' &&
      entry.type === 'file' &&
      !changes.isWrittenByThisTask(path),
    apply: policy.apply === true,
    overwrite: policy.overwrite,
    editsInputs:
      !policy.isUnnamed || project !== undefined || (state !== undefined && entry.path.startsWith(`${state}/`)),
    isUnnamed: policy.isUnnamed,
    isExpected: given === undefined && (isNamed || (project?.resultsStayed === true && relation === 'earlier-run')),
    isEditedResult: isEditedResult && given === undefined,
    isAppend: added !== null && (stat === null || stat.type === 'file'),
    lacksOldLines: rule !== null && stat !== null && (await lacksOldLines(result, stat, relation, policy)),
    mayBeHistory: policy.hasUnknownLogs === true && given === undefined && entry.path.endsWith('.log'),
    isHomeSetting: result.isHomeSetting,
    isOpenDatabase,
    isNameTaken: result.isNameTaken,
  };
  return { ...result, facts, found, producer, added, isGivenVersion };
}

function kindOfPath(stat: PathStat | null, isReturned: boolean, isGivenVersion: boolean): FileFacts['here'] {
  if (stat === null) return 'nothing';
  if (isReturned) return 'returned';
  if (isGivenVersion) return 'given';
  return stat.type === 'folder' ? 'folder' : 'other';
}

function kindOfResult(entry: StagedFile | StagedLink, returned: Version, given?: Version): FileFacts['returned'] {
  if (entry.type === 'file' && entry.leftover !== undefined)
    return entry.leftover === 'untouched' ? 'cached' : 'extended';
  if (given === undefined) return 'created';
  return entry.type === 'file' && isSameVersion(returned, given) ? 'unchanged' : 'edited';
}

/** Whether a path has the content of a file or link. Release 0.1 gave large files another kind of hash. */
export async function holds(
  path: string,
  { stat, version }: Found,
  entry: StagedEntry,
  entryVersion: Version | undefined,
  store: ContentStore,
): Promise<boolean> {
  if (entry.type === 'folder') return false;
  if (entryVersion !== undefined && isSameVersion(version, entryVersion)) return true;
  return (
    entry.type === 'file' && entry.bytes > pieceBytes && stat?.bytes === entry.bytes && isSameFile(path, entry, store)
  );
}

/** Without a rule from the command's text, only whole lines at the end of a file that was not empty count. */
export async function addedText(entry: StagedEntry, policy: ResultPolicy): Promise<AddedPart | null> {
  const { store, appends } = policy;
  if (entry.type !== 'file' || appends === undefined) return null;
  const given = policy.given(entry.path);
  const rule = entry.leftover === 'untouched' ? null : appendRuleFor(appends.files, entry.path);
  if (rule === null && (given?.type !== 'file' || given.bytes === 0 || entry.bytes <= given.bytes)) return null;
  // It begins with lines that an earlier command has left in the workspace.
  if (rule === 'merged' && entry.leftover === 'extended') return null;
  const part = given?.type === 'file' ? await addedPart(entry, given, store) : rule === 'merged' ? entry : null;
  if (part === null) return null;
  const blob = await store.pathOf(part.hash);
  if (blob === null && part.bytes > 0) return null;
  const text = await describeText({ path: blob ?? '', at: part.at, bytes: part.bytes });
  return rule !== null || text.isLines ? { ...part, text } : null;
}

/** Whether the task appended to a file that it was not sent, so that its result lacks the user's lines. */
async function lacksOldLines(
  { entry, path }: LocatedResult,
  stat: PathStat,
  producer: FileFacts['producer'],
  policy: ResultPolicy,
): Promise<boolean> {
  if (entry.type !== 'file') return false;
  if (stat.type === 'link') return true;
  if (policy.given(entry.path) !== undefined || producer === 'this-task') return false;
  // A workspace may still have them from an earlier command.
  return (
    entry.leftover !== 'extended' ||
    stat.bytes > entry.bytes ||
    !(await isSameFile(path, { ...entry, bytes: stat.bytes }, policy.store))
  );
}
