/**
 * The folder of one attempt on a worker: its layout, and how the task's output files are collected from it into the
 * blob store after the process has ended.
 */
import { constants, opendirSync, readdirSync, writeFileSync } from 'node:fs';
import { access, chmod } from 'node:fs/promises';
import { join, relative, sep } from 'node:path';
import { fail, ok, type Result } from '../../../../shared/domain/failure.ts';
import { readableName } from '../../../../shared/domain/file-name-encoding.ts';
import type { StagedEntry, ResultEntry } from '../../../../shared/domain/task.ts';
import { type Text } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import type { AttemptKey } from '../../../core/tasks/commands.ts';
import { records } from '../../../formats/records.ts';
import { outputFilesMax, stdinStagingPath } from '../../../formats/staged-entries.ts';
import type { BlobPin, ContentStore } from '../../../ports/content-store.ts';
import type { FileStatReader } from '../../../ports/file-stats.ts';
import type { Logger } from '../../../ports/logger.ts';
import type { DroppedOutput } from '../../../ports/process-runner.ts';
import { StoredRecord } from '../../../store/record.ts';
import { filterChangedOutputs } from './changed-outputs.ts';
import { selectFiles } from '../inputs/file-selection.ts';
import { isDiskFailure } from '../../common/file-failure.ts';
import { succeeds } from '../../common/succeeds.ts';
import type { SelectedEntry } from '../inputs/folder-walk.ts';
import { storeEntries } from '../manifests/store-entries.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import { restoreInputModes } from '../manifests/windows-modes.ts';
import { removeEmptyFolder } from '../../../os/single-files.ts';
import { removeTree, isOwnPath } from '../../../os/own-folders.ts';
import { attemptEntry, attemptMarker } from '../../../os/own-layout.ts';
import { type DifferenceOptions, findUnselectedChanges } from './unselected-changes.ts';

export interface AttemptFolder {
  readonly root: string;
  /** The process's working directory, which holds its files. */
  readonly work: string;
  readonly stdout: string;
  readonly stderr: string;
  /** The file to which the process may write its progress. */
  readonly progress: string;
}

/** Returns a name such as `81.3.1`: job, task index and attempt number. */
export const attemptFolderName = ({ job, index, attempt }: Pick<AttemptKey, 'job' | 'index' | 'attempt'>): string =>
  `${job}.${index}.${attempt}`;

export function attemptFolder(attemptsHome: string, key: Pick<AttemptKey, 'job' | 'index' | 'attempt'>): AttemptFolder {
  const root = join(attemptsHome, attemptFolderName(key));
  const pathOf = (name: string): string => `${root}${sep}${name}`;
  return {
    root,
    work: pathOf('work'),
    stdout: pathOf('stdout'),
    stderr: pathOf('stderr'),
    progress: pathOf('progress'),
  };
}

export interface StoreOutputsOptions {
  readonly store: ContentStore;
  readonly hold: BlobPin;
  /** The staged input files; they are returned only if the process changed them. */
  readonly inputs: readonly StagedEntry[];
  /** How many files may be returned; by default `outputFilesMax`. */
  readonly limit?: number;
  /** Whether every pattern must match something. */
  readonly needsEveryPattern: boolean;
  /** The process could see nothing outside its folder, so symlinks it created must not return outside files. */
  readonly isConfined?: boolean;
  /** Wall-clock time at which the process started. */
  readonly startedAt?: number;
  /** Present if the changes that the patterns do not select are to be reported. */
  readonly reports?: Pick<DifferenceOptions, 'apply' | 'unreported'> | undefined;
}

/** The output files of an attempt. */
export interface StoredOutputs {
  readonly entries: readonly ResultEntry[];
  /** Sentences for the user about files that were skipped. */
  readonly remarks: readonly Text[];
}

/**
 * Adds the output files that match `patterns` to the store and holds them. With `complete`, fails naming any pattern
 * that matches nothing. Throws a FailureError on disk errors.
 */
export async function storeOutputs(
  folder: AttemptFolder,
  patterns: readonly string[],
  {
    store,
    hold,
    limit = outputFilesMax,
    inputs,
    needsEveryPattern,
    isConfined = false,
    startedAt,
    reports,
  }: StoreOutputsOptions,
): Promise<Result<StoredOutputs>> {
  const unreadablePaths: string[] = [];
  const statReader = withPermissionRepair(store.statReader, (path) => unreadablePaths.push(path));
  // Input files do not count towards the limit.
  const filesMax = limit + inputs.length;
  const options = {
    statReader,
    cwd: folder.work,
    includesFolderContents: true,
    filesMax,
    allowsNoMatch: !needsEveryPattern,
    staysInside: isConfined,
    isTaskFolder: true,
  };
  const selected = await selectFiles(patterns, options);
  if (!selected.ok) {
    const { code, message } = selected.failure;
    return code === 'not-found' ? fail('not-found', msg('files.outputMissing', { message })) : selected;
  }

  const found =
    process.platform === 'win32' ? restoreInputModes(inputs, selected.value.entries) : selected.value.entries;
  const changed = await filterChangedOutputs(found, {
    patterns,
    inputs,
    store,
    startedAt,
    apply: reports?.apply,
  });
  if (changed.length > limit)
    return fail(
      'limit-reached',
      msg('files.tooManyResults', { count: changed.length, limit }),
      msg('files.packResults'),
    );

  const { readable, remarks } = await filterReadable(changed);
  const returnsWholeFolder = patterns.includes('.') && readable.length === changed.length;
  // If the whole folder is returned and no input is missing from it, there can be no other changes.
  const hasNothingToReport =
    reports === undefined || inputs.length === 0 || (returnsWholeFolder && containsAllInputs(found, inputs));
  const { edits, absent } = hasNothingToReport
    ? { edits: [], absent: [] }
    : await findUnselectedChanges(folder.work, readable, { ...reports, inputs, store, statReader, startedAt });

  const stored = await storeEntries([...readable, ...edits], store, { hold, mayMove: true });
  // The files in an unreadable folder would seem to be deleted, so no deletion is reported if there is such a folder.
  const entries = [...stored, ...(unreadablePaths.length === 0 ? absent : [])];
  const unreadableFolders = unreadablePaths.map((path) =>
    msg('files.folderUnreadable', { path: readableName(relative(folder.work, path)) }),
  );
  return ok({ entries, remarks: [...selected.value.remarks, ...unreadableFolders, ...remarks] });
}

/**
 * Adds every file that the process created or changed to the store and holds it. The user did not name these files, so
 * only a disk failure fails the task, and symlinks are not followed out of the work folder.
 */
export async function storeCreatedFiles(
  folder: AttemptFolder,
  options: Omit<StoreOutputsOptions, 'needsEveryPattern'>,
): Promise<Result<StoredOutputs>> {
  if (options.inputs.length === 0 && !hasEntries(folder.work)) return ok({ entries: [], remarks: [] });
  const outputs = await storeOutputs(folder, ['.'], { ...options, needsEveryPattern: false, isConfined: true });
  if (outputs.ok || isDiskFailure(outputs.failure)) return outputs;
  const remark =
    outputs.failure.code === 'limit-reached'
      ? msg('files.tooManyCreatedFiles', { max: outputFilesMax })
      : msg('files.notReturned', { message: outputs.failure.message });
  return ok({ entries: [], remarks: [remark] });
}

/** Reads at most one entry, which takes less time than waking a thread to do it. */
function hasEntries(path: string): boolean {
  try {
    const folder = opendirSync(toFsPath(path), { bufferSize: 1 });
    try {
      return folder.readSync() !== null;
    } finally {
      folder.closeSync();
    }
  } catch (error) {
    return (error as NodeJS.ErrnoException).code !== 'ENOENT';
  }
}

/**
 * A process may make its own folders unreadable, so try `chmod` first. A folder that stays unreadable is reported to
 * `onUnreadable` and treated as empty.
 */
function withPermissionRepair(statReader: FileStatReader, onUnreadable: (folder: string) => void): FileStatReader {
  const onAccessDenied = (otherwise: () => ReturnType<FileStatReader['list']>) => (error: NodeJS.ErrnoException) => {
    if (error.code !== 'EACCES' && error.code !== 'EPERM') throw error;
    return otherwise();
  };
  return {
    stat: (paths) => statReader.stat(paths),
    list: (folder, limit) =>
      statReader
        .list(folder, limit)
        .catch(onAccessDenied(() => makeReadable(folder, 0o700).then(() => statReader.list(folder, limit))))
        .catch(
          onAccessDenied(() => {
            onUnreadable(folder);
            return Promise.resolve({ names: [], entryStats: [] });
          }),
        ),
  };
}

/**
 * Changes the mode only inside Skein's own folders. A task may have linked to a user's file, which is merely checked.
 */
const makeReadable = (path: string, mode: number): Promise<void> =>
  isOwnPath(path) ? chmod(toFsPath(path), mode) : access(toFsPath(path), constants.R_OK);

/** A process may make its outputs unreadable, or create them as another user, for example in a container. */
async function filterReadable(
  entries: readonly SelectedEntry[],
): Promise<{ readonly readable: readonly SelectedEntry[]; readonly remarks: readonly Text[] }> {
  const readable: SelectedEntry[] = [];
  const remarks: Text[] = [];
  for (const entry of entries) {
    const filePath = entry.type === 'file' && (entry.mode & 0o444) !== 0o444 ? entry.absolute : null;
    const mayRead =
      filePath === null ||
      (await succeeds(access(toFsPath(filePath), constants.R_OK).catch(() => makeReadable(filePath, 0o600))));
    if (mayRead) readable.push(entry);
    else remarks.push(msg('files.ownedByOtherUser', { path: readableName(entry.path) }));
  }
  return { readable, remarks };
}

/**
 * Marks the attempt's folder as Skein's if the task has written beside its working folder, as in `../out`. Without the
 * marker, clean-up would take those files for a user's and leave the folder in place.
 */
export function claimStrayFiles({ root }: AttemptFolder): void {
  // Synchronous, because the folder has few entries and the task keeps its slot while this runs.
  try {
    if (readdirSync(root).some((name) => !attemptEntry.test(name)))
      writeFileSync(join(root, attemptMarker), '', { flag: 'wx' });
  } catch {
    // The folder is gone, or has the marker already.
  }
}

/** Deletes an attempt's working files; its stdout and stderr stay readable. A failure only wastes space. */
export async function removeWorkFolder(folder: AttemptFolder, logger: Logger): Promise<void> {
  // Try `rmdir` first: many tasks leave no files.
  await removeEmptyFolder(folder.work)
    .catch(() => removeTree(folder.work))
    .catch((error: unknown) => {
      logger.warn('the folder of an attempt could not be removed', { folder: folder.work, reason: String(error) });
    });
}

/** Records, next to the stdout and stderr files, how many bytes of each were dropped, for later readers. */
export async function recordDroppedOutput(
  folder: AttemptFolder,
  dropped: DroppedOutput,
  logger: Logger,
): Promise<void> {
  if (dropped.stdout + dropped.stderr === 0) return;
  await new StoredRecord(records.droppedOutput, folder.root, { logger }).write(dropped);
}

/** Returns the bytes dropped from each stream; zero if nothing was recorded. */
export async function readDroppedOutput(folder: AttemptFolder): Promise<DroppedOutput> {
  return (await new StoredRecord(records.droppedOutput, folder.root).read()) ?? { stdout: 0, stderr: 0 };
}

function containsAllInputs(found: readonly SelectedEntry[], inputs: readonly StagedEntry[]): boolean {
  const paths = new Set(found.map(({ path }) => path));
  return inputs.every(({ path }) => paths.has(path) || path === stdinStagingPath);
}
