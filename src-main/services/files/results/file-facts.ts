/** Looks at a result and at the file that has its name, for the rules in `core/delivery/file-fate.ts`. */
import type { Stats } from 'node:fs';
import { isAsWritten, stampOfStats } from '../../../../shared/domain/file-stamp.ts';
import type { StagedEntry, StagedFile, StagedLink } from '../../../../shared/domain/task.ts';
import type { FileFacts } from '../../../core/delivery/file-fate.ts';
import type { Version } from '../../../formats/change-log.ts';
import type { AppendedFiles } from '../../../formats/job-records.ts';
import { type ContentStore, packedFileBytesMax } from '../../../ports/content-store.ts';
import { describeText, readVersion, statsAt, entryVersion } from '../changes/versions.ts';
import { readLinkTarget } from '../inputs/folder-walk.ts';
import { ownHashes } from '../ledger/own-hashes.ts';
import { isSameContent, isSameFile } from '../manifests/compare-files.ts';
import { isOpenDatabase } from '../paths/open-databases.ts';
import { type AppendJournal, addedPart, appendRuleFor } from './appended-results.ts';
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
  /**
   * Whether the worker chose the paths, because no pattern named them. Such results never land in configuration files, and
   * replace an input only in a project or with `apply`.
   */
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
  given(path: string): StagedEntry | undefined;
  producerOf(path: string): Promise<Producer | null>;
}

export interface Spot {
  /** The entry's path, sanitised for this platform. */
  readonly held: string;
  readonly wanted: string;
  /** Whether another result of the same task maps to this path; the two differ only on other platforms. */
  readonly isNameTaken: boolean;
  readonly isHomeSetting: boolean;
}

export interface Findings {
  readonly facts: FileFacts;
  readonly found: Stats | null;
  readonly given: StagedEntry | undefined;
  readonly producer: Producer | null;
  /** The lines that the task added to its input, whether or not they are merged. */
  readonly added: (StagedFile & { readonly text: Awaited<ReturnType<typeof describeText>> }) | null;
  readonly isGivenVersion: boolean;
}

export async function examine(entry: StagedFile | StagedLink, spot: Spot, policy: ResultPolicy): Promise<Findings> {
  const { store, changes, appends, project, state } = policy;
  const { wanted } = spot;
  const [given, found] = [policy.given(entry.path), await statsAt(wanted)];
  const sibling = changes.siblingAt(wanted);
  const isGivenVersion = given !== undefined && (await holdsGiven(wanted, found, given, policy));
  const isReturned = found !== null && (await holds(wanted, entry, store));
  const producer = found?.isFile() === true && !(isGivenVersion && isReturned) ? await policy.producerOf(wanted) : null;
  const returned = await kindOfResult(entry, given, store);
  const rule = returned === 'cached' ? null : appendRuleFor(appends?.files, entry.path);
  const added = entry.type === 'file' && appends !== undefined ? await addedText(entry, given, rule, store) : null;
  const isMerged = rule !== null || (appends?.byBytes(entry.path) === true && sibling !== 'wrote' && found !== null);
  const facts: FileFacts = {
    returned,
    here:
      found === null
        ? 'nothing'
        : isReturned
          ? 'returned'
          : isGivenVersion
            ? 'given'
            : found.isDirectory()
              ? 'folder'
              : 'other',
    producer: sibling === null ? producer?.relation : 'sibling',
    // A copy by hard link counts as a change too.
    isRecent: found !== null && found.ctimeMs > policy.submittedAt && !changes.isWritten(wanted),
    isFromHere: policy.heldInputs === true && given?.type === 'file' && entry.type === 'file',
    applies: policy.apply === true,
    overwrites: policy.overwrite,
    editsInputs:
      !policy.isUnnamed || project !== undefined || (state !== undefined && entry.path.startsWith(`${state}/`)),
    isUnnamed: policy.isUnnamed,
    isExpected:
      given === undefined &&
      project !== undefined &&
      (project.namedOutputs.has(entry.path) ||
        (project.resultsStayed === true && producer?.relation === 'earlier-run')),
    isAppend: added !== null && isMerged && found?.isFile() !== false,
    lacksOldLines:
      rule !== null && found !== null && (await lacksOldLines(entry, wanted, found, { given, producer, store })),
    mayBeHistory: policy.hasUnknownLogs === true && given === undefined && entry.path.endsWith('.log'),
    isHomeSetting: spot.isHomeSetting,
    isOpenDatabase: found !== null && (await isOpenDatabase(wanted)),
    isNameTaken: spot.isNameTaken,
  };
  return { facts, found, given, producer, added, isGivenVersion };
}

async function kindOfResult(
  entry: StagedFile | StagedLink,
  given: StagedEntry | undefined,
  store: ContentStore,
): Promise<FileFacts['returned']> {
  if (entry.type === 'file' && entry.leftover !== undefined)
    return entry.leftover === 'untouched' ? 'cached' : 'extended';
  if (given === undefined) return 'created';
  return entry.type === 'file' && given.type === 'file' && (await isSameContent(entry, given, store))
    ? 'unchanged'
    : 'edited';
}

/** Without a rule from the command's text, only whole lines at the end of a file that was not empty count. */
async function addedText(
  entry: StagedFile,
  given: StagedEntry | undefined,
  rule: ReturnType<typeof appendRuleFor>,
  store: ContentStore,
): Promise<Findings['added']> {
  if (rule === null && (given?.type !== 'file' || given.bytes === 0 || entry.bytes <= given.bytes)) return null;
  const part = given?.type === 'file' ? await addedPart(entry, given, store) : rule === 'merged' ? entry : null;
  if (part === null) return null;
  const blob = await store.pathOf(part.hash);
  if (blob === null && part.bytes > 0) return null;
  const text = await describeText({ path: blob ?? '', at: part.at, bytes: part.bytes });
  return rule !== null || text.isLines ? { ...part, text } : null;
}

/** Whether the task appended to a file that it was not sent, so that its result lacks the user's lines. */
async function lacksOldLines(
  entry: StagedEntry,
  wanted: string,
  found: Stats,
  { given, producer, store }: Pick<Findings, 'given' | 'producer'> & { readonly store: ContentStore },
): Promise<boolean> {
  if (entry.type !== 'file') return false;
  if (found.isSymbolicLink()) return true;
  if (given !== undefined || producer?.relation === 'this-task') return false;
  // A workspace may still have them from an earlier command.
  return (
    entry.leftover !== 'extended' ||
    found.size > entry.bytes ||
    !(await isSameFile(wanted, { ...entry, bytes: found.size }, store))
  );
}

/** Whether a path has the entry's content. */
export async function holds(path: string, entry: StagedEntry, store: ContentStore): Promise<boolean> {
  if (entry.type === 'file') return isSameFile(path, entry, store);
  return entry.type === 'link' && (await readLinkTarget(path).catch(() => null)) === entry.target;
}

/** A small input may have left the store. Its times then show that it is unchanged. */
async function holdsGiven(
  path: string,
  found: Stats | null,
  given: StagedEntry,
  { store, submittedAt }: Pick<ResultPolicy, 'store' | 'submittedAt'>,
): Promise<boolean> {
  if (found === null) return false;
  if (await holds(path, given, store)) return true;
  return given.type === 'file' && isAsSubmitted(found, given, submittedAt) && !(await store.has(given.hash));
}

const isAsSubmitted = (found: Stats, given: StagedFile, submittedAt: number): boolean =>
  found.isFile() &&
  given.modifiedMs !== null &&
  isAsWritten(stampOfStats(found), given) &&
  found.ctimeMs <= submittedAt;

/** The versions of inputs that were read from these paths, with hashes of their own. */
export async function givenVersions(
  inputs: readonly { readonly given: StagedEntry; readonly path: string }[],
  { store, submittedAt }: Pick<ResultPolicy, 'store' | 'submittedAt'>,
): Promise<readonly Version[]> {
  const hashed = await ownHashes(
    store,
    inputs.map(({ given }) => given),
  );
  const versions: Version[] = [];
  for (const { given, path } of inputs) {
    const isPacked = given.type === 'file' && given.bytes <= packedFileBytesMax && !hashed.has(given);
    const found = isPacked ? await statsAt(path) : null;
    const read =
      isPacked && found !== null && isAsSubmitted(found, given, submittedAt)
        ? await readVersion(store, path, found)
        : null;
    versions.push(read ?? entryVersion(hashed.get(given) ?? given));
  }
  return versions;
}
