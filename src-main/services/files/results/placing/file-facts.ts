/**
 * Compares each result with the file that is at its path on the submitter, and collects the `FileFacts` from which
 * `core/delivery/file-fate.ts` decides what to do. Nothing here writes to the folder.
 */
import type { StagedEntry, StagedFile, StagedLink } from '../../../../../shared/domain/task.ts';
import type { FileFacts } from '../../../../core/delivery/file-fate.ts';
import { pieceBytes } from '../../../../core/machine/limits.ts';
import type { AddedText, Version } from '../../../../formats/change-log.ts';
import type { AppendedFiles } from '../../../../formats/job-records.ts';
import type { ContentStore } from '../../../../ports/content-store.ts';
import type { PathStat } from '../../../../ports/user-files.ts';
import { type PathState, pathStateOf } from '../../history/read-paths.ts';
import { describeText, isSameVersion } from '../../history/versions.ts';
import { isSameFile } from '../../manifests/compare-files.ts';
import { lstat } from '../../paths/read-only-fs.ts';
import { toFsPath } from '../../../../os/fs-path.ts';
import { type AppendJournal, type AppendRule, addedPart, appendRuleFor } from './appended-results.ts';
import type { DeliveryPolicy } from '../../../../formats/delivery-policy.ts';
import type { LocatedResult } from './result-paths.ts';
import type { PlacingSteps } from './placing-steps.ts';

/** The task that wrote a file, if that file is an earlier result that nobody has edited. */
export interface Producer {
  /** As in `job 81` or `task 81.3`. */
  readonly name: string;
  readonly relation: NonNullable<FileFacts['producer']>;
  /** See `PlacedResult`. */
  readonly isOnlyCopy: boolean;
}

/** Which results are appended to the user's files instead of replacing them. */
export interface Appends extends AppendJournal {
  /** The files that the command line appends to, as with `>>`. */
  readonly files: AppendedFiles | undefined;
  /** The rule for a file that the task's view has seen it append to; null for any other. */
  readonly seenRuleOf?: (file: StagedFile) => AppendRule;
  /** The originals for which such an append has been judged. */
  readonly judged?: ReadonlySet<string>;
  /** Whether an input that has only grown counts as appended to, although the command line does not show it. */
  readonly treatsGrowthAsAppend: (path: string) => boolean;
}

/** What is known about one task, and the look-ups that decide the fate of its results. */
export interface TaskFacts {
  readonly store: ContentStore;
  readonly policy: DeliveryPolicy;
  readonly hasFailed: boolean;
  /** See `TaskResults`. */
  readonly isRefreshed: boolean;
  /** The results go into a subfolder of their own, where there are no inputs. */
  readonly hasSubfolder: boolean;
  /** The results that `--output` names. */
  readonly namedOutputs: ReadonlySet<string>;
  /** Absent if this task's new lines must not be appended to any file. */
  readonly appends?: Appends | undefined;
  /** When the task's inputs were read, by this machine's clock. */
  readonly submittedAt: number;
  readonly changes: PlacingSteps;
  /** The input that the task had at this path. */
  given(name: string): StagedEntry | undefined;
  /** The version of that input, with the hash of its content instead of that of a shared blob. */
  givenVersion(name: string): Version | undefined;
  /** The path that the input of this name was read from. */
  sourceOf(name: string): string | null;
  /** Returns the producer of each file that is an unedited earlier result, by path. */
  producersOf(files: ReadonlyMap<string, PathState>): Promise<ReadonlyMap<string, Producer>>;
}

/** A result together with everything that `examine` has found out about it. */
export interface Findings extends LocatedResult {
  readonly facts: FileFacts;
  /**
   * The file at the result's path. A large file is not hashed, and has no version, if its size matches neither the
   * result nor the input.
   */
  readonly found: PathState;
  readonly producer: Producer | undefined;
  /** The lines that the task added to its input, if they can be added here. */
  readonly added: AddedPart | null;
  /** Whether the file at the path is still the version that the task was given. */
  readonly isGivenVersion: boolean;
}

/** The range of a result's blob that the task appended to its input. */
export type AddedPart = StagedFile & { readonly text: AddedText & { readonly isLines: boolean } };

/** The facts about an existing file that are looked up for all results at once. */
interface ExistingFileFacts {
  readonly producer: Producer | undefined;
  readonly isOpenDatabase: boolean;
}

/** Returns the findings in the order of `results`. Throws on file system errors. */
export async function examine(results: readonly LocatedResult[], task: TaskFacts): Promise<readonly Findings[]> {
  const found = await findAtPaths(results, task);
  const files = new Map([...found].filter(([, { stat }]) => stat?.type === 'file'));
  const [producers, areOpen] = await Promise.all([
    task.producersOf(files),
    task.store.userFiles.areOpenDatabases([...files.keys()]),
  ]);
  const databases = new Set([...files.keys()].filter((_, index) => areOpen[index]));

  const findings: Findings[] = [];
  for (const result of results) {
    const { path } = result;
    const here = found.get(path) ?? { stat: null, version: null };
    const producer = producers.get(path);
    const existing = {
      producer: producer !== undefined && countsAsUsersFile(producer, task.policy) ? undefined : producer,
      isOpenDatabase: databases.has(path),
    };
    findings.push(await findingsOf(result, here, existing, task));
  }
  return findings;
}

/** An earlier job's result that cannot be made again is protected like the user's own file, unless it would only be renamed. */
const countsAsUsersFile = ({ isOnlyCopy, relation }: Producer, policy: DeliveryPolicy): boolean =>
  isOnlyCopy && policy.replacesEarlierResults && (relation === 'earlier-run' || relation === 'other-job');

async function findAtPaths(results: readonly LocatedResult[], task: TaskFacts): Promise<Map<string, PathState>> {
  const { userFiles } = task.store;
  const stats = await userFiles.inspect(results.map(({ path }) => path));
  const toHash: { path: string; bytes: number }[] = [];
  for (const [index, { entry, path }] of results.entries()) {
    const stat = stats[index];
    // The path could not be inspected. `lstat` throws the error that says why.
    if (stat === undefined) await lstat(toFsPath(path));
    if (stat?.type !== 'file') continue;
    const sizes = [entry, task.given(entry.path)].map((file) => (file?.type === 'file' ? file.bytes : null));
    if (stat.bytes <= pieceBytes || sizes.includes(stat.bytes)) toHash.push({ path, bytes: stat.bytes });
  }

  const hashes = await userFiles.hash(toHash);
  const hashByPath = new Map(toHash.map(({ path }, index) => [path, hashes[index] ?? undefined]));
  return new Map(
    results.map(({ path }, index) => {
      const stat = stats[index] ?? null;
      return [path, { stat, version: pathStateOf(stat, hashByPath.get(path)).version }];
    }),
  );
}

async function findingsOf(
  result: LocatedResult,
  found: PathState,
  { producer, isOpenDatabase }: ExistingFileFacts,
  task: TaskFacts,
): Promise<Findings> {
  const { changes, appends, policy } = task;
  const { entry, path } = result;
  const { stat = null } = found;
  const given = task.given(entry.path);
  const givenVersion = task.givenVersion(entry.path);
  const isGivenVersion = given !== undefined && (await hasContentOf(path, found, given, givenVersion, task.store));
  const isReturned = await hasContentOf(path, found, entry, changes.versionOf(entry), task.store);
  const isAsJobLeftIt = changes.isAsJobLeftIt(path, found);
  const isRecent = isSavedSince(stat, task.submittedAt) && !isAsJobLeftIt;
  // A task that was given what the job's earlier tasks wrote continues their work, and does not collide with them.
  const isContinuation = task.isRefreshed && (isGivenVersion || changes.isLastWrittenByThisTask(path));
  const sibling = isContinuation ? null : changes.siblingAt(path);
  const returned = kindOfResult(entry, changes.versionOf(entry), givenVersion);

  const rule = result.isInterim ? null : appendRuleOf(entry, appends);
  const mayBeAppend =
    rule !== null || (appends?.treatsGrowthAsAppend(entry.path) === true && sibling !== 'wrote' && stat !== null);

  const hasInputChanged =
    task.sourceOf(entry.path) === path && stat?.type === 'file' && !isGivenVersion && !isAsJobLeftIt;
  const isChangedInput = returned === 'edited' && hasInputChanged;
  const isCreatedMeanwhile = returned === 'created' && rule !== 'merged' && isRecent && isReturned && sibling === null;
  // With the files of its submission, the holder of a lock has missed the work of those before it. Even lines that it has only added,
  // or a file that it has created with the same content, may then repeat their numbers.
  const hasMissedHolders = policy.hasLock && !task.isRefreshed && (isChangedInput || isCreatedMeanwhile);
  const isForeignFile = stat !== null && sibling !== 'appended' && isUnjudgedAppend(entry, task);
  const added = mayBeAppend && !hasMissedHolders && !isForeignFile ? await addedText(entry, task) : null;

  const relation = isContinuation || (isGivenVersion && isReturned) ? undefined : producer?.relation;
  const isInStateFolder = policy.stateFolder !== undefined && entry.path.startsWith(`${policy.stateFolder}/`);
  const facts: FileFacts = {
    returned,
    here: kindOfPath(stat, isReturned, isGivenVersion),
    producer: sibling !== null && !isRecent ? 'sibling' : relation,
    isRecent,
    isFromHere:
      policy.holdsInputs &&
      !task.hasSubfolder &&
      !result.isDiverted &&
      given?.type === 'file' &&
      entry.type === 'file' &&
      !changes.isWrittenByThisTask(path),
    isStaleEdit: isChangedInput || hasMissedHolders,
    apply: policy.apply && !task.hasFailed,
    overwrite: policy.overwrite,
    editsInputs: policy.editsInputs || isInStateFolder,
    returnsCreatedFiles: policy.returnsCreatedFiles,
    isExpectedOutput: policy.replacesNamedOutputs && given === undefined && task.namedOutputs.has(entry.path),
    replacesEarlierResults: policy.replacesEarlierResults,
    isAppend: added !== null && (stat === null || stat.type === 'file'),
    lacksOldLines: rule !== null && stat !== null && (await lacksOldLines(result, stat, relation, task)),
    mayBeAppendedLog: policy.hasUnknownLogs && given === undefined && entry.path.endsWith('.log'),
    isHomeSetting: result.isHomeSetting,
    isOpenDatabase,
    isNameTaken: result.isNameTaken,
  };
  return { ...result, facts, found, producer, added, isGivenVersion };
}

/** This uses the change time (ctime), so a new hard link to the file counts as a change too. */
export const isSavedSince = (stat: PathState['stat'], time: number): boolean => (stat?.changedMs ?? -Infinity) > time;

/** A file that the command has not written has no new lines. */
export function appendRuleOf(entry: StagedEntry, appends: Appends | undefined): AppendRule {
  if (entry.type === 'file' && entry.leftover === 'untouched') return null;
  const shown = appendRuleFor(appends?.files, entry.path);
  if (shown === 'merged' || entry.type !== 'file') return shown;
  return appends?.seenRuleOf?.(entry) ?? shown;
}

/** The worker says that its task has begun the file. That lets it continue only what other tasks of the job have appended. */
const isUnjudgedAppend = (entry: StagedEntry, task: TaskFacts): boolean =>
  entry.type === 'file' &&
  entry.isAppended === true &&
  task.given(entry.path) === undefined &&
  task.appends?.judged?.has(entry.path) !== true &&
  appendRuleFor(task.appends?.files, entry.path) !== 'merged';

function kindOfPath(stat: PathStat | null, isReturned: boolean, isGivenVersion: boolean): FileFacts['here'] {
  if (stat === null) return 'nothing';
  if (isReturned) return 'returned';
  if (isGivenVersion) return 'given';
  return stat.type === 'folder' ? 'folder' : 'other';
}

function kindOfResult(entry: StagedFile | StagedLink, returned: Version, given?: Version): FileFacts['returned'] {
  if (entry.type === 'file' && entry.leftover !== undefined) return 'leftover';
  if (given === undefined) return 'created';
  return entry.type === 'file' && isSameVersion(returned, given) ? 'unchanged' : 'edited';
}

/**
 * Whether the file or link at `path` has the content of `entry`. Large files are also compared byte by byte, because
 * release 0.1 gave them another kind of hash.
 */
export async function hasContentOf(
  path: string,
  { stat, version }: PathState,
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

/**
 * Returns the part that the task appended to a file; null if the result is not an append. Unless the command line shows
 * that it appends to the file, only whole lines at the end of a non-empty input count.
 */
export async function addedText(entry: StagedEntry, task: TaskFacts): Promise<AddedPart | null> {
  const { store, appends } = task;
  if (entry.type !== 'file' || appends === undefined) return null;
  const given = task.given(entry.path);
  const rule = appendRuleOf(entry, appends);
  const hasGrown = given?.type === 'file' && given.bytes > 0 && entry.bytes > given.bytes;
  if (rule === null && !hasGrown) return null;
  // The result begins with lines that an earlier command has left in the workspace.
  if (rule === 'merged' && entry.leftover === 'extended') return null;

  let part: StagedFile | null = null;
  if (given?.type === 'file') part = await addedPart(entry, given, store);
  else if (rule === 'merged') part = entry;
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
  task: TaskFacts,
): Promise<boolean> {
  if (entry.type !== 'file') return false;
  if (stat.type === 'link') return true;
  if (task.given(entry.path) !== undefined || producer === 'this-task') return false;
  // The worker's workspace may have kept the user's lines from an earlier command.
  return (
    entry.leftover !== 'extended' ||
    stat.bytes > entry.bytes ||
    !(await isSameFile(path, { ...entry, bytes: stat.bytes }, task.store))
  );
}
