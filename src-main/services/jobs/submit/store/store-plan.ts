/**
 * Turns a plan into the job's manifest, and copies into the content store the inputs that are not read later or in
 * place.
 */
import { randomUUID } from 'node:crypto';
import { dirname, join } from 'node:path';
import { formatStamp, hasChangeTime } from '../../../../../shared/domain/file-stamp.ts';
import type { ContentHash, NodeId } from '../../../../../shared/domain/ids.ts';
import type {
  JobManifest,
  StagedEntry,
  StagedFile,
  StagedFolder,
  TaskItem,
} from '../../../../../shared/domain/task.ts';
import { isPublicJob } from '../../../../core/tasks/job.ts';
import type { JobSources, SourceFile } from '../../../../formats/job-inputs.ts';
import type { SubmissionRecord } from '../../../../formats/job-records.ts';
import { stagedFile, stdinStagingPath } from '../../../../formats/staged-entries.ts';
import type { Clock } from '../../../../ports/clock.ts';
import {
  packedFileBytesMax,
  type BlobPin,
  type ContentStore,
  type StagingOptions,
} from '../../../../ports/content-store.ts';
import type { SelectedEntry, SelectedFile } from '../../../files/inputs/folder-walk.ts';
import { checkSources, referenceEntries } from '../../../files/inputs/source-files.ts';
import { pathKey } from '../../../files/ledger/runs.ts';
import { sharedByPath } from '../../../files/manifests/long-list.ts';
import type { ManifestStore, WrittenManifest } from '../../../files/manifests/manifest-store.ts';
import { foldName } from '../../../files/manifests/portable-paths.ts';
import type { PlacedFiles } from '../../../files/ledger/placed-files.ts';
import { storeEntries, waitForEntriesToSettle } from '../../../files/manifests/store-entries.ts';
import { realFolder } from '../../../files/paths/real-path.ts';
import { parentsOf } from '../../../files/paths/relative-paths.ts';
import type { PlannedItem } from '../../../programs/planning.ts';
import { homeNamedIn } from '../plan/each-machine.ts';
import { filesOfPlan } from '../plan/planned-files.ts';
import { filesOfItem, type SharedInput, type SubmissionPlan, type InputSet } from '../plan/submission-plan.ts';
import { outputsOfOthers } from '../reuse/current-inputs.ts';
import { withLinkGroups } from './link-groups.ts';
import { copyFirst, type InputStorage } from './input-storage.ts';
import { composed } from '../../../../os/composed-names.ts';
import { unwrapResult } from '../../../../../shared/domain/failure.ts';

type PlanToStore = Omit<InputSet, 'stage'> & Pick<SubmissionPlan, 'stdin' | 'environment' | 'splits'>;

interface StorePlanOptions extends StagingOptions {
  /** Null lets any member that knows the manifest's hash fetch it. */
  readonly submitter: NodeId | null;
  /** See `JobManifest`. */
  readonly refreshesInputs?: boolean;
  readonly view?: JobManifest['view'];
  readonly storage?: InputStorage;
  readonly surroundings?: Pick<JobManifest, 'variables' | 'timeZone' | 'locale' | 'ownPrograms'>;
  /** Recognises the results that Skein has delivered. They are complete, so there is no need to wait for them to settle. */
  readonly placedFiles?: Pick<PlacedFiles, 'untouchedAmong'>;
  /** The absolute patterns that selected the tasks' own files. */
  readonly patterns?: readonly string[];
  /** Called with the files that are not in the store, if there are any. */
  readonly onUncopied?: (manifest: ContentHash, sources: Pick<JobSources, 'shared' | 'tasks'>) => Promise<void>;
}

/**
 * Reads the files that must be read before the job starts, under a hold, and writes the manifest. The manifest includes a
 * unique submission id, so that two identical submissions get different hashes and each keeps its own output folder.
 */
export async function storePlan(
  plan: PlanToStore,
  {
    store,
    manifests,
    clock,
  }: { readonly store: ContentStore; readonly manifests: ManifestStore; readonly clock: Clock },
  {
    submitter,
    storage = copyFirst,
    patterns = [],
    surroundings,
    refreshesInputs,
    view,
    onUncopied,
    placedFiles,
    ...options
  }: StorePlanOptions,
): Promise<WrittenManifest> {
  const { submission, mode, rules, selecting } = plan.job;
  const sharedInputs = await storeGeneratedFiles(plan.shared, store, options.hold);
  const unstableFiles = new Set<string>();
  const onUnstableFile = (path: string): void => {
    unstableFiles.add(path);
  };
  const storing = { ...options, onUnstableFile };
  // Standard input is a temporary file that the command line has just finished.
  const isUsersFile = ({ path }: SelectedEntry): boolean => path !== stdinStagingPath;
  const waitForWriters = async (entries: readonly SelectedEntry[]): Promise<readonly SelectedEntry[]> => {
    const unstored = entries.filter((entry) => asStored(entry) === null);
    if (submission.awaitsWriters !== true) return unstored;
    return waitForEntriesToSettle(unstored, store.statReader, storing.onUnstableFile, async (recent) => {
      const delivered = await placedFiles?.untouchedAmong(recent);
      return recent.filter((file) => isUsersFile(file) && delivered?.has(file) !== true);
    });
  };

  const selected = await waitForWriters(sharedInputs);
  const isInPlace = (entry: SelectedEntry): boolean =>
    isUsersFile(entry) ? storage.isSharedInPlace : storage.isStdinInPlace === true;
  const referenced = await referenceEntries(selected.filter(isInPlace), store, {
    ...storing,
    isSettled: !storage.isSharedInPlace,
  });
  const foldersToCreate = lackingFolders(plan.shared);
  const shared = [
    ...referenced.entries,
    ...(await storeSharedEntries(
      selected.filter((entry) => !isInPlace(entry)),
      view?.ahead && new Set([...view.ahead, ...plan.items.flatMap(filesOfItem).map(({ path }) => path)]),
      store,
      storing,
    )),
    ...sharedInputs.flatMap((entry) => asStored(entry) ?? []),
    ...foldersToCreate(plan.destinations.folders),
  ];

  // An item of a project is among the shared files too, and is read once.
  const inProject = mode.sharesTaskFiles ? sharedByPath({ shared }) : new Map<string, StagedEntry>();
  const unstoredFiles = plan.items
    .flatMap(filesOfItem)
    .filter(({ path, stored, awaited }) => stored === undefined && awaited === undefined && !inProject.has(path));
  const taskFiles = (
    await waitForWriters([...new Map(unstoredFiles.map((file) => [file.path, file])).values()])
  ).filter((entry) => entry.type === 'file');
  const isReadLater = await readLaterTest(plan, storage);
  const readLater = new Map(taskFiles.filter(isReadLater).map((file) => [file.path, file]));
  const patternFolders = await startFoldersOf(readLater.size === 0 ? [] : patterns);
  const describe = await checkSources([...readLater.values()], store.statReader, (folder) =>
    patternFolders.has(pathKey(folder)),
  );
  const readNow = taskFiles.filter(({ path }) => !readLater.has(path));
  const storedEntries = await storeEntries(readNow, store, storing);
  const storedTaskFiles = new Map(storedEntries.map((entry) => [entry.path, entry]));
  for (const path of unstableFiles) options.onUnstableFile?.(path);

  // A task that reads its piece from standard input does not get it as a file too.
  const sentFiles = (item: PlannedItem): readonly SelectedFile[] =>
    filesOfItem(item.input ? { ...item, file: null } : item);
  const inputsOf = (item: PlannedItem): readonly StagedEntry[] =>
    sentFiles(item).flatMap((file) =>
      file.awaited ? [] : (asStored(file) ?? storedTaskFiles.get(file.path) ?? inProject.get(file.path) ?? []),
    );
  const sourceOf = (file: SelectedFile): SourceFile[] => {
    const unread = file.piece === undefined ? readLater.get(file.path) : file;
    if (unread === undefined || file.stored !== undefined) return [];
    return [describe(file.piece?.isStdin === true ? { ...unread, path: stdinStagingPath, mode: 0o600 } : unread)];
  };
  const tasks = plan.items.map((item) => sentFiles(item).flatMap(sourceOf));
  const unreadOf = (sources: readonly SourceFile[] = []): Pick<TaskItem, 'unread'> =>
    sources.length === 0
      ? {}
      : { unread: sources.map(({ path, bytes, piece }) => ({ path, bytes: piece?.bytes ?? bytes })) };

  const hasUncopied = readLater.size > 0 || referenced.sources.length > 0;
  const manifest: JobManifest = {
    version: 1,
    submission: randomUUID(),
    ...surroundings,
    ...(plan.workspace === undefined
      ? { shared }
      : {
          shared: await withLinkGroups(withVersions(shared, plan.shared, clock.wall()), plan.shared, store.userFiles),
          workspace: plan.workspace.details,
        }),
    ...(plan.stdin === undefined ? {} : { stdin: plan.stdin }),
    isFollowed: submission.isFollowed === true,
    ...(rules.apply && { returnsEdits: true }),
    ...(selecting.roots && { roots: selecting.roots }),
    ...(submission.each.type === 'machines' && selecting.roots && homeNamedIn(submission.argv)),
    ...(view && { view }),
    ...(mode.sharesTaskFiles && { isProjectList: true }),
    ...(plan.environment && { environment: plan.environment }),
    ...(hasUncopied && storage.taskFiles !== 'copy-meanwhile' && { inPlace: true }),
    ...(refreshesInputs === true && { refreshesInputs }),
    ...(plan.long === undefined ? {} : { long: plan.long }),
    // Other members have no need to know where the files are.
    ...(plan.splits && {
      splits: plan.splits.map((split) => ({
        ...split,
        source: { ...split.source, absolute: '', changedMs: undefined },
      })),
    }),
    items: plan.items.map((item, position): TaskItem => ({
      index: item.index,
      ...(item.file === null ? {} : { file: item.file.path }),
      ...(item.line === null ? {} : { line: item.line }),
      ...(item.named === undefined ? {} : { named: item.named }),
      ...(item.more === undefined ? {} : { more: item.more }),
      inputs: [...inputsOf(item), ...(item.input ? [item.input] : []), ...foldersToCreate(item.folders)],
      ...(item.file?.awaited ? { unread: [item.file.awaited] } : unreadOf(tasks[position])),
    })),
  };
  const owner = isPublicJob(plan.spec) ? null : submitter;
  const written = await manifests.write(manifest, { hold: options.hold, owner });
  if (hasUncopied || plan.items.some(({ file }) => file?.awaited))
    await onUncopied?.(written.hash, { shared: referenced.sources, tasks });
  return written;
}

/** A machine that gets only the paths in `apart` must not find the other files in their blobs. */
async function storeSharedEntries(
  entries: readonly SelectedEntry[],
  apart: ReadonlySet<string> | undefined,
  store: ContentStore,
  options: StagingOptions,
): Promise<readonly StagedEntry[]> {
  if (apart === undefined) return storeEntries(entries, store, options);
  const stored = new Map<string, StagedEntry>();
  for (const group of Map.groupBy(entries, ({ path }) => apart.has(path)).values())
    for (const entry of await storeEntries(group, store, options)) stored.set(entry.path, entry);
  return entries.flatMap(({ path }) => stored.get(path) ?? []);
}

/** Puts the files that planning has made into the store. Returns all entries without their reasons, which no worker needs. */
async function storeGeneratedFiles(
  inputs: readonly SharedInput[],
  store: ContentStore,
  hold: BlobPin | undefined,
): Promise<readonly SelectedEntry[]> {
  const entries: SelectedEntry[] = [];
  for (const { reason: _reason, ...entry } of inputs) {
    if (entry.type === 'file' && entry.content !== undefined) {
      const { hash, bytes } = unwrapResult(await store.putBytes(entry.content, hold));
      entries.push({ ...entry, stored: { hash, at: 0, bytes } });
    } else {
      entries.push(entry);
    }
  }
  return entries;
}

/** The folders in which patterns start to search. A list of plain paths names none. */
async function startFoldersOf(patterns: readonly string[]): Promise<ReadonlySet<string>> {
  const starts = patterns.flatMap((pattern) => /^.*?[*?[{]/s.exec(pattern)?.[0] ?? []);
  return new Set((await Promise.all(starts.map((start) => realFolder(dirname(start))))).map(pathKey));
}

/** Returns a test for the tasks' own files that are read after the job has started. */
async function readLaterTest(plan: PlanToStore, { taskFiles }: InputStorage): Promise<(file: SelectedFile) => boolean> {
  if (plan.items.some(({ file }) => file?.piece !== undefined)) return () => true;
  if (taskFiles !== 'copy-meanwhile') return () => taskFiles === 'in-place';
  // Small files are much faster in packs, and a file that another task's result may replace must be copied before that.
  const outputs = await outputsOfOthers(plan, plan.items);
  return ({ bytes, absolute }) => bytes > packedFileBytesMax && !outputs.has(pathKey(absolute));
}

/** A file that changed more recently than this may change again without new timestamps. */
const timestampResolutionMs = 2_500;

/**
 * Adds a version stamp to each file that has not changed just now. A workspace uses it to skip the files that it
 * already has.
 */
function withVersions(
  staged: readonly StagedEntry[],
  selected: readonly SelectedEntry[],
  now: number,
): readonly StagedEntry[] {
  const settledBy = now - timestampResolutionMs;
  return staged.map((entry, position) => {
    const file = selected[position];
    const isSettled =
      file?.type === 'file' && file.path === entry.path && file.stored === undefined && file.changedMs < settledBy;
    return isSettled && hasChangeTime(file) ? { ...entry, version: formatStamp(file, 'version') } : entry;
  });
}

const asStored = (entry: SelectedEntry): StagedFile | null =>
  entry.type === 'file' && entry.stored !== undefined ? stagedFile(entry, entry.stored) : null;

const isFileAt = (absolute: string, folder: string, path: string): boolean =>
  absolute === `${folder}/${path}` || composed(join(absolute)) === composed(join(folder, path));

/** Whether every input file is at its own path in the results folder, where a result of that name would replace it. */
export function holdsInputs(plan: SubmissionPlan): boolean {
  const files = filesOfPlan(plan);
  const folder = plan.job.resultsFolder;
  return (
    files.length > 0 &&
    files.every(({ path, absolute }) => path === stdinStagingPath || isFileAt(absolute, folder, path))
  );
}

/** Returns a filter for the folders that the shared inputs provide neither themselves nor through a link. */
function lackingFolders(
  shared: readonly SelectedEntry[],
): (folders?: readonly StagedFolder[]) => readonly StagedFolder[] {
  let present: ReadonlySet<string> | undefined;
  let folded: ReadonlySet<string> | undefined;
  const links = shared.filter(({ type }) => type === 'link');
  return (folders = []) =>
    folders.filter(({ path }) => {
      present ??= parentsOf(shared.map((entry) => `${entry.path}/`));
      // A command that renames `Scans` to `scans` must not find both.
      folded ??= new Set([...present].map(foldName));
      const isBehindLink = links.some((link) => path.startsWith(`${link.path}/`));
      return !folded.has(foldName(path)) && !isBehindLink;
    });
}

/**
 * Where the inputs were read: each at its path in `folder`, apart from the exceptions. An exception with an empty
 * location is not one of the user's files.
 */
export async function sourcesOfInputs(
  plan: Pick<InputSet, 'job' | 'shared' | 'items'>,
): Promise<SubmissionRecord['sentFrom']> {
  const cwd = plan.job.folder.root;
  const folder = await realFolder(cwd);
  const except = new Map<string, string>();
  for (const { path, absolute, changedMs } of filesOfPlan(plan)) {
    // Results that are kept on workers have no change time.
    if (path === stdinStagingPath || changedMs === 0) except.set(path, '');
    else if (!isFileAt(absolute, folder, path) && !isFileAt(absolute, cwd, path)) except.set(path, absolute);
  }
  return { folder, except: [...except] };
}
