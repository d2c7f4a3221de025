import { constants } from 'node:fs';
import { chmod, copyFile, mkdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { failureError } from '../../../../shared/domain/failure.ts';
import type { ContentHash } from '../../../../shared/domain/ids.ts';
import type { StagedEntry, StagedFile } from '../../../../shared/domain/task.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { pieceBytes } from '../../../core/machine/limits.ts';
import type { FileFingerprints, UnpackOptions } from '../../../ports/content-store.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import type { CloneFile } from '../../../ports/file-clone.ts';
import { tickMs } from './change-marks.ts';
import type { FileReferences } from './file-references.ts';
import type { FileWorkerPool } from './file-worker-pool.ts';
import type { UnpackEntry } from './file-worker-messages.ts';
import type { MovedInputs } from './moved-inputs.ts';

interface Sources {
  readonly clone: CloneFile;
  readonly workers: FileWorkerPool;
  readonly references: FileReferences;
  readonly moved: MovedInputs;
  pathOf(hash: ContentHash): Promise<string | null>;
}

/**
 * Writes entries into a folder that does not contain them yet. Large files are reflinked from the store where the file
 * system supports it. Rejects with system errors, or with a FailureError if a blob is missing.
 */
export async function unpackEntries(
  entries: readonly StagedEntry[],
  { folder, isMarked = false, movable }: UnpackOptions & { readonly folder: string },
  sources: Sources,
): Promise<FileFingerprints> {
  const paths = new Map<ContentHash, string>();
  const unpacked: UnpackEntry[] = [];
  for (const entry of entries) {
    if (entry.type !== 'file') {
      unpacked.push(entry);
      continue;
    }
    const path = paths.get(entry.hash) ?? (await sources.pathOf(entry.hash));
    if (path !== null) paths.set(entry.hash, path);
    const isWhole = path === null || (entry.bytes > pieceBytes && entry.at === 0);
    if (isWhole) {
      const to = join(folder, entry.path);
      await mkdir(toFsPath(dirname(to)), { recursive: true });
      if (path !== null && movable?.has(entry.hash) === true && (await sources.moved.move(path, entry, folder)))
        continue;
      await copyWhole(entry, path, to, sources);
    }
    const { type, bytes, at, mode, modifiedMs } = entry;
    unpacked.push({ type, path: entry.path, source: isWhole ? null : path, at, bytes, mode, modifiedMs });
  }
  const marks = await sources.workers.run({ type: 'unpack', folder, entries: unpacked, isMarked });
  // After a tick, timestamps show whether a task has changed a large file, so that it need not be read again.
  if (entries.some((entry) => entry.type === 'file' && entry.bytes > pieceBytes)) await sleep(tickMs);
  return marks;
}

async function copyWhole(
  { hash, path, bytes }: StagedFile,
  stored: string | null,
  to: string,
  { references, workers, clone }: Sources,
): Promise<void> {
  if (stored !== null && (await clone(stored, to))) return;
  const referenced = references.get(hash);
  if (stored !== null) await copyFile(stored, toFsPath(to), constants.COPYFILE_EXCL);
  else if (referenced?.bytes === bytes) await referenced.copyTo(to, workers, clone);
  else throw failureError('disk-failed', msg('disk.missingFromStore', { path }));
  // The worker must be able to open the file for writing until it sets the final mode.
  await chmod(toFsPath(to), 0o600);
}
