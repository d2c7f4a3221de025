import { constants } from 'node:fs';
import { chmod, copyFile, mkdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { fail, FailureError } from '../../../../shared/domain/failure.ts';
import type { ContentHash } from '../../../../shared/domain/ids.ts';
import type { StagedEntry } from '../../../../shared/domain/task.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { pieceBytes } from '../../../core/machine/limits.ts';
import type { FileFingerprints } from '../../../ports/content-store.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import type { FileWorkerPool } from './file-worker-pool.ts';
import type { UnpackEntry } from './file-worker-messages.ts';

interface Sources {
  readonly workers: FileWorkerPool;
  pathOf(hash: ContentHash): Promise<string | null>;
}

/**
 * Writes entries into a folder that does not contain them yet. Large files are reflinked from the store where the file
 * system supports it. Rejects with system errors, or with a FailureError if a blob is missing.
 */
export async function unpackEntries(
  entries: readonly StagedEntry[],
  { folder, isMarked }: { readonly folder: string; readonly isMarked: boolean },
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
    if (path === null)
      throw new FailureError(fail('disk-failed', msg('disk.missingFromStore', { path: entry.path })).failure);
    paths.set(entry.hash, path);
    const large = entry.bytes > pieceBytes && entry.at === 0;
    if (large) await copyLarge(path, join(folder, entry.path));
    const { type, bytes, at, mode, modifiedMs } = entry;
    unpacked.push({ type, path: entry.path, source: large ? null : path, at, bytes, mode, modifiedMs });
  }
  return sources.workers.run({ type: 'unpack', folder, entries: unpacked, isMarked });
}

async function copyLarge(from: string, to: string): Promise<void> {
  await mkdir(toFsPath(dirname(to)), { recursive: true });
  await copyFile(from, toFsPath(to), constants.COPYFILE_FICLONE | constants.COPYFILE_EXCL);
  // The worker must be able to open the file for writing until it sets the final mode.
  await chmod(toFsPath(to), 0o600);
}
