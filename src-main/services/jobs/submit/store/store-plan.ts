import { randomUUID } from 'node:crypto';
import { dirname, join } from 'node:path';
import { formatStamp } from '../../../../../shared/domain/file-stamp.ts';
import type { ContentHash, NodeId } from '../../../../../shared/domain/ids.ts';
import type {
  JobManifest,
  StagedEntry,
  StagedFile,
  StagedFolder,
  TaskItem,
} from '../../../../../shared/domain/task.ts';
import { canAt } from '../../../../core/levels/feature-levels.ts';
import { tasksPerJobMax } from '../../../../core/machine/limits.ts';
import type { JobSources, SourceFile } from '../../../../formats/job-inputs.ts';
import type { SubmissionRecord } from '../../../../formats/job-records.ts';
import { stagedFile, stdinStagingPath } from '../../../../formats/staged-entries.ts';
import type { Clock } from '../../../../ports/clock.ts';
import { packedFileBytesMax, type ContentStore } from '../../../../ports/content-store.ts';
import type { SelectedEntry, SelectedFile } from '../../../files/inputs/folder-walk.ts';
import { checkSources, referenceEntries } from '../../../files/inputs/source-files.ts';
import { pathKey } from '../../../files/ledger/runs.ts';
import { sharedByPath } from '../../../files/manifests/long-list.ts';
import type { ManifestStore } from '../../../files/manifests/manifest-store.ts';
import { foldName } from '../../../files/manifests/portable-paths.ts';
import {
  storeEntries,
  waitForEntriesToSettle,
  type StoreEntriesOptions,
} from '../../../files/manifests/store-entries.ts';
import { realFolder } from '../../../files/paths/real-path.ts';
import { parentsOf } from '../../../files/paths/relative-paths.ts';
import type { PlannedItem } from '../../../programs/planning.ts';
import { filesOfPlan } from '../plan/planned-files.ts';
import { filesOfItem, type SubmissionPlan } from '../plan/submission-plan.ts';
import { outputsOfOthers } from '../reuse/current-inputs.ts';
import { copyFirst, type InputStorage } from './input-storage.ts';
import { composed } from '../../../../os/composed-names.ts';

interface StorePlanOptions extends Omit<StoreEntriesOptions, 'filesMax'> {
  readonly submitter: NodeId;
  readonly storage?: InputStorage;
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
  plan: SubmissionPlan,
  {
    store,
    manifests,
    clock,
  }: { readonly store: ContentStore; readonly manifests: ManifestStore; readonly clock: Clock },
  { submitter, storage = copyFirst, patterns = [], onUncopied, ...options }: StorePlanOptions,
): Promise<ContentHash> {
  const unfinished = new Set<string>();
  const storing = { ...options, filesMax: tasksPerJobMax, onUnstableFile: (path: string) => void unfinished.add(path) };
  // Standard input is a temporary file that the command line has just finished.
  const isUsersFile = ({ path }: SelectedEntry): boolean => path !== stdinStagingPath;
  const settled = (entries: readonly SelectedEntry[]): Promise<readonly SelectedEntry[]> =>
    waitForEntriesToSettle(
      entries.filter((entry) => asStored(entry) === null),
      store.statReader,
      storing.onUnstableFile,
      (file) => plan.awaitsWriters && isUsersFile(file),
    );

  const selected = await settled(plan.shared);
  const isInPlace = (entry: SelectedEntry): boolean =>
    isUsersFile(entry) ? storage.isSharedInPlace : storage.isStdinInPlace === true;
  const referenced = await referenceEntries(selected.filter(isInPlace), store, {
    ...storing,
    isSettled: !storage.isSharedInPlace,
  });
  const lacking = lackingFolders(plan.shared, options.level);
  const shared = [
    ...referenced.entries,
    ...(await storeEntries(
      selected.filter((entry) => !isInPlace(entry)),
      store,
      storing,
    )),
    ...plan.shared.flatMap((entry) => asStored(entry) ?? []),
    ...lacking(plan.folders),
  ];

  // An item of a project is among the shared files too, and is read once.
  const inProject = plan.projectList === undefined ? new Map<string, StagedEntry>() : sharedByPath({ shared });
  const all = plan.items
    .flatMap(filesOfItem)
    .filter(({ path, stored, awaited }) => (stored ?? awaited) === undefined && !inProject.has(path));
  const own = (await settled([...new Map(all.map((file) => [file.path, file])).values()])).filter(
    (entry) => entry.type === 'file',
  );
  const isReadLater = await laterFiles(plan, storage);
  const later = new Map(own.filter(isReadLater).map((file) => [file.path, file]));
  const named = await namedFolders(later.size === 0 ? [] : patterns);
  const describe = await checkSources([...later.values()], store.statReader, (folder) => named.has(pathKey(folder)));
  const ofTasks = new Map(
    (
      await storeEntries(
        own.filter(({ path }) => !later.has(path)),
        store,
        storing,
      )
    ).map((entry) => [entry.path, entry]),
  );
  for (const path of unfinished) options.onUnstableFile?.(path);

  const sentFiles = (item: PlannedItem): readonly SelectedFile[] =>
    filesOfItem(item.input ? { ...item, file: null } : item);
  const inputsOf = (item: PlannedItem): readonly StagedEntry[] =>
    sentFiles(item).flatMap((file) =>
      file.awaited ? [] : (asStored(file) ?? ofTasks.get(file.path) ?? inProject.get(file.path) ?? []),
    );
  const sourceOf = (file: SelectedFile): SourceFile[] => {
    const unread = file.piece === undefined ? later.get(file.path) : file;
    if (unread === undefined || file.stored !== undefined) return [];
    return [describe(file.piece?.isStdin === true ? { ...unread, path: stdinStagingPath, mode: 0o600 } : unread)];
  };
  const tasks = plan.items.map((item) => sentFiles(item).flatMap(sourceOf));
  const unreadOf = (sources: readonly SourceFile[] = []): Pick<TaskItem, 'unread'> =>
    sources.length === 0
      ? {}
      : { unread: sources.map(({ path, bytes, piece }) => ({ path, bytes: piece?.bytes ?? bytes })) };
  const hasUncopied = later.size + referenced.sources.length > 0;
  const manifest: JobManifest = {
    version: 1,
    submission: randomUUID(),
    ...(plan.workspace === undefined
      ? { shared }
      : { shared: withVersions(shared, plan.shared, clock.wall()), workspace: plan.workspace }),
    ...(plan.stdin === undefined ? {} : { stdin: plan.stdin }),
    isFollowed: plan.isFollowed,
    ...(plan.apply && { returnsEdits: true }),
    ...(plan.projectList && { isProjectList: true }),
    ...(plan.environment && { environment: plan.environment }),
    ...(hasUncopied && storage.own !== 'copy-meanwhile' && { inPlace: true }),
    ...(plan.long === undefined ? {} : { long: plan.long }),
    // Other members have no need to know where the files are.
    ...(plan.splits && {
      splits: plan.splits.map((split) => ({ ...split, source: { ...split.source, absolute: '' } })),
    }),
    items: plan.items.map((item, at): TaskItem => ({
      index: item.index,
      ...(item.file === null ? {} : { file: item.file.path }),
      ...(item.line === null ? {} : { line: item.line }),
      ...(item.named === undefined ? {} : { named: item.named }),
      ...(item.more === undefined ? {} : { more: item.more }),
      inputs: [...inputsOf(item), ...[item.input ?? []].flat(), ...lacking(item.folders)],
      ...(item.file?.awaited ? { unread: [item.file.awaited] } : unreadOf(tasks[at])),
    })),
  };
  const owner = plan.spec.private === true ? submitter : null;
  const hash = await manifests.write(manifest, { hold: options.hold, level: options.level, owner });
  if (hasUncopied || plan.items.some(({ file }) => file?.awaited))
    await onUncopied?.(hash, { shared: referenced.sources, tasks });
  return hash;
}

/** The folders in which patterns start to search. A list of plain paths names none. */
async function namedFolders(patterns: readonly string[]): Promise<ReadonlySet<string>> {
  const starts = patterns.flatMap((pattern) => /^.*?[*?[{]/s.exec(pattern)?.[0] ?? []);
  return new Set((await Promise.all(starts.map((start) => realFolder(dirname(start))))).map(pathKey));
}

/** Returns a test for the tasks' own files that are read after the job has started. */
async function laterFiles(plan: SubmissionPlan, { own }: InputStorage): Promise<(file: SelectedFile) => boolean> {
  if (plan.items.some(({ file }) => file?.piece !== undefined)) return () => true;
  if (own !== 'copy-meanwhile') return () => own === 'in-place';
  // Small files are much faster in packs, and a file that another task's result may replace must be copied before that.
  const outputs = await outputsOfOthers(plan, plan.items);
  return ({ bytes, absolute }) => bytes > packedFileBytesMax && !outputs.has(pathKey(absolute));
}

/** A file that changed more recently than this may change again without new timestamps. */
const timestampResolutionMs = 2_500;

function withVersions(
  staged: readonly StagedEntry[],
  selected: readonly SelectedEntry[],
  now: number,
): readonly StagedEntry[] {
  const settledBy = now - timestampResolutionMs;
  return staged.map((entry, at) => {
    const file = selected[at];
    const isSettled =
      file?.type === 'file' && file.path === entry.path && file.stored === undefined && file.changedMs < settledBy;
    return isSettled ? { ...entry, version: formatStamp(file, 'version') } : entry;
  });
}

const asStored = (entry: SelectedEntry): StagedFile | null =>
  entry.type === 'file' && entry.stored !== undefined ? stagedFile(entry, entry.stored) : null;

const isAt = (absolute: string, folder: string, path: string): boolean =>
  absolute === `${folder}/${path}` || composed(join(absolute)) === composed(join(folder, path));

/** Whether every input file is at its own path in the results folder, where a result of that name would replace it. */
export function holdsInputs({ folder, shared, items }: SubmissionPlan): boolean {
  const files = [...shared.filter((entry) => entry.type === 'file'), ...items.flatMap(filesOfItem)];
  return (
    files.length > 0 && files.every(({ path, absolute }) => path === stdinStagingPath || isAt(absolute, folder, path))
  );
}

/** Returns a filter for the folders that the shared inputs provide neither themselves nor through a link. */
function lackingFolders(
  shared: readonly SelectedEntry[],
  level: number,
): (folders?: readonly StagedFolder[]) => readonly StagedFolder[] {
  let present: ReadonlySet<string> | undefined;
  let folded: ReadonlySet<string> | undefined;
  const links = shared.filter(({ type }) => type === 'link');
  return (folders = []) =>
    folders.filter(({ path }) => {
      present ??= parentsOf(shared.map((entry) => `${entry.path}/`));
      // A command that renames `Scans` to `scans` must not find both.
      folded ??= new Set([...present].map(foldName));
      return (
        canAt(level).trees && !folded.has(foldName(path)) && !links.some((link) => path.startsWith(`${link.path}/`))
      );
    });
}

/** Where the inputs were read. An empty path stands for one that is no file of the user's. */
export async function sourcesOfInputs(plan: SubmissionPlan): Promise<SubmissionRecord['sentFrom']> {
  const { cwd } = plan.sources;
  const folder = await realFolder(cwd);
  const except = new Map<string, string>();
  for (const { path, absolute, changedMs } of filesOfPlan(plan))
    // Results that lie on workers have no time of change.
    if (path === stdinStagingPath || changedMs === 0) except.set(path, '');
    else if (!isAt(absolute, folder, path) && !isAt(absolute, cwd, path)) except.set(path, absolute);
  return { folder, except: [...except] };
}
