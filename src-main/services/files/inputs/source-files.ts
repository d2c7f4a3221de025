/**
 * Source files are inputs that the submitter reads from the user's folders when a task needs them, instead of copying
 * them into the blob store at submission. This module records their state, and later finds them again and checks that
 * they are unchanged.
 */
import { constants } from 'node:fs';
import { access } from 'node:fs/promises';
import { dirname } from 'node:path';
import * as z from 'zod/mini';
import { FailureError, unwrapResult } from '../../../../shared/domain/failure.ts';
import { readableName } from '../../../../shared/domain/file-name-encoding.ts';
import type { StagedEntry } from '../../../../shared/domain/task.ts';
import type { Text } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { sourceFileSchema, type SourceFile } from '../../../formats/job-inputs.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import type { ContentStore, StagingOptions, StoredFile } from '../../../ports/content-store.ts';
import type { FileStatReader } from '../../../ports/file-stats.ts';
import { forEachConcurrently } from '../../common/concurrency.ts';
import { readFailure } from '../../common/file-failure.ts';
import { stagedFile } from '../../../formats/staged-entries.ts';
import { toSelectedFile, type SelectedEntry, type SelectedFile } from './folder-walk.ts';
import { describeFolders, isAway, statOrMissing } from './source-folders.ts';

/** A source file cannot be read. If that is temporary, as with an unplugged disk, the tasks that need the file wait. */
export class UnreadableInputError extends FailureError {
  readonly isTemporary: boolean;

  constructor(message: Text, isTemporary: boolean) {
    super({ code: 'precondition-failed', message });
    this.isTemporary = isTemporary;
  }
}

const changedSourceError = ({ absolute }: Pick<SourceFile, 'absolute'>): UnreadableInputError =>
  new UnreadableInputError(msg('files.sourceChanged', { path: readableName(absolute) }), false);

const concurrentChecks = 64;

/**
 * Checks that the files are readable, and returns a function that gives the `SourceFile` record of each. `isNamed` says
 * whether the user named a folder. Throws a FailureError.
 */
export async function checkSources(
  files: readonly SelectedFile[],
  statReader: FileStatReader,
  isNamed: (folder: string) => boolean = () => true,
): Promise<(file: SelectedFile) => SourceFile> {
  const paths = [...new Set(files.map(({ absolute }) => absolute))];
  const folders = [...new Set(paths.map((path) => dirname(path)))];
  try {
    await forEachConcurrently(paths, concurrentChecks, (path) => access(toFsPath(path), constants.R_OK));
    const described = await describeFolders(folders, isNamed, statReader);
    return ({ path, absolute, mode, bytes, modifiedMs, changedMs, piece }) => ({
      path,
      absolute,
      mode,
      bytes,
      modifiedMs,
      changedMs,
      piece,
      folderInode: 0,
      ...described.get(dirname(absolute)),
    });
  } catch (error) {
    throw new FailureError(readFailure('', error), { cause: error });
  }
}

/** Returns a source file with its current stat. Throws an UnreadableInputError if it is missing. */
export async function findSource(source: SourceFile, statReader: FileStatReader): Promise<SelectedFile> {
  const { path, absolute } = source;
  // Null if the file is missing, and undefined if it cannot be checked.
  const find = async () => statOrMissing(absolute, statReader).catch(() => undefined);
  const file = await find();
  if (file?.type === 'file') return toSelectedFile(path, absolute, file);

  const name = { path: readableName(absolute) };
  const mayBeAway = file === undefined || (await isAway(source, statReader).catch(() => true));
  // The folder may have come back after the first check, so check again before calling the file deleted.
  const isTemporary = mayBeAway || (await find())?.type === 'file';
  if (isTemporary) throw new UnreadableInputError(msg('files.sourceAway', name), true);
  throw new UnreadableInputError(msg('files.sourceDeleted', name), false);
}

/**
 * Like `findSource`, but also throws if the content has changed. If `source.hash` is set, the caller must compare it,
 * and times are not checked. Otherwise the mtime must be unchanged. For a piece of a file, so must the ctime, to ensure
 * that all pieces come from one version.
 */
export async function findUnchangedSource(
  source: SourceFile,
  store: ContentStore,
  options: StagingOptions,
): Promise<SelectedFile> {
  const { piece, hash, bytes } = source;
  const file = await findSource(source, store.statReader);
  if (file.bytes !== bytes) throw changedSourceError(source);

  const isWhole = piece === undefined || (piece.type === 'range' && piece.end - piece.start === bytes);
  const hasSameTimes = file.modifiedMs === source.modifiedMs && (isWhole || file.changedMs === source.changedMs);
  if (hasSameTimes || hash !== undefined) return file;

  // The times have changed, but the hash of the whole file may still show that its content has not.
  if (piece?.fileHash === undefined) throw changedSourceError(source);
  await referenceSource({ ...source, piece: undefined, hash: piece.fileHash }, store, options);
  return file;
}

/**
 * Registers a source file with the blob store, which then serves it from the user's folder without a copy. Throws a
 * FailureError.
 */
export async function referenceSource(
  source: SourceFile,
  store: ContentStore,
  options: StagingOptions,
): Promise<StoredFile> {
  const file = await findUnchangedSource(source, store, options);
  const referenced = await store.reference(
    { ...file, range: source.piece?.type === 'range' ? source.piece : undefined },
    options,
  );
  // The file may have changed before it was read. Its state also explains a failure better than the error of a read.
  if (!referenced.ok || source.hash === undefined) await findUnchangedSource(source, store, options);
  const stored = unwrapResult(referenced);
  if (source.hash !== undefined && stored.hash !== source.hash) throw changedSourceError(source);
  return stored;
}

/** Like `storeEntries`, without copying. Also returns what `referenceSource` needs to find the files again. */
export async function referenceEntries(
  selected: readonly SelectedEntry[],
  store: ContentStore,
  options: StagingOptions,
): Promise<{ readonly entries: readonly StagedEntry[]; readonly sources: SourceFile[] }> {
  const describe = await checkSources(
    selected.filter((entry) => entry.type === 'file'),
    store.statReader,
  );
  const entries = new Array<StagedEntry>();
  const sources = new Array<SourceFile>();
  for (const entry of selected) {
    if (entry.type !== 'file') {
      entries.push(entry);
      continue;
    }
    const stored = await referenceSource(describe(entry), store, options);
    entries.push(stagedFile(entry, stored));
    sources.push({ ...describe(entry), hash: stored.hash });
  }
  return { entries, sources };
}

/** Returns the first source file that is temporarily unavailable, for example because its disk is unplugged. */
export async function firstUnavailable(
  sources: readonly SourceFile[],
  statReader: FileStatReader,
): Promise<SourceFile | null> {
  for (const source of sources) {
    const found = await findSource(source, statReader).catch((error: unknown) => error);
    if (found instanceof UnreadableInputError && found.isTemporary) return source;
  }
  return null;
}

/** The unavailable input that a job is waiting for. `task` is null if all tasks need it. */
export const absentInputSchema = z.object({ task: z.nullable(z.int()), source: sourceFileSchema });
export type AbsentInput = z.infer<typeof absentInputSchema>;
