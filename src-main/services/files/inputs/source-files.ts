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

/** A source file cannot be read. If that is temporary, as with an unplugged disk, whatever needs the file waits. */
export class UnreadableInputError extends FailureError {
  readonly isTemporary: boolean;

  constructor(message: Text, isTemporary: boolean) {
    super({ code: 'precondition-failed', message });
    this.isTemporary = isTemporary;
  }
}

const changedSourceError = ({ absolute }: Pick<SourceFile, 'absolute'>): UnreadableInputError =>
  new UnreadableInputError(msg('files.sourceChanged', { path: readableName(absolute) }), false);

const checksAtOnce = 64;

/** Checks that the files may be read, and returns a function that describes each. Throws a FailureError. */
export async function checkSources(
  files: readonly SelectedFile[],
  statReader: FileStatReader,
  isNamed: (folder: string) => boolean = () => true,
): Promise<(file: SelectedFile) => SourceFile> {
  const paths = [...new Set(files.map(({ absolute }) => absolute))];
  const folders = [...new Set(paths.map((path) => dirname(path)))];
  try {
    await forEachConcurrently(paths, checksAtOnce, (path) => access(toFsPath(path), constants.R_OK));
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

/** The file as it is now. Throws an UnreadableInputError if it is missing. */
export async function findSource(source: SourceFile, statReader: FileStatReader): Promise<SelectedFile> {
  const { path, absolute } = source;
  const find = async () => statOrMissing(absolute, statReader).catch(() => undefined);
  const file = await find();
  if (file?.type === 'file') return toSelectedFile(path, absolute, file);
  const name = { path: readableName(absolute) };
  // The folder may have come back between the two checks.
  throw file === undefined || (await isAway(source, statReader).catch(() => true)) || (await find())?.type === 'file'
    ? new UnreadableInputError(msg('files.sourceAway', name), true)
    : new UnreadableInputError(msg('files.sourceDeleted', name), false);
}

/**
 * Like `findSource`, but also throws if the content has changed. Where a hash exists, it decides: the caller compares
 * `source.hash`. Otherwise the mtime does, and for pieces also the ctime, so that all are from one version.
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
  if (piece?.fileHash === undefined) throw changedSourceError(source);
  await referenceSource({ ...source, piece: undefined, hash: piece.fileHash }, store, options);
  return file;
}

/** Makes a file's bytes available from where they are. Throws a FailureError. */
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

/** The first of the files whose disk or folder is missing. */
export async function firstAbsent(
  sources: readonly SourceFile[],
  statReader: FileStatReader,
): Promise<SourceFile | null> {
  for (const source of sources) {
    const found = await findSource(source, statReader).catch((error: unknown) => error);
    if (found instanceof UnreadableInputError && found.isTemporary) return source;
  }
  return null;
}

/** The input for which a job is held. A `task` of null stands for all tasks. */
export const absentInputSchema = z.object({ task: z.nullable(z.int()), source: sourceFileSchema });
export type AbsentInput = z.infer<typeof absentInputSchema>;
