import { FailureError } from '../../../../shared/domain/failure.ts';
import type { BegunAppend } from '../../../formats/job-records.ts';
import type { ContentStore } from '../../../ports/content-store.ts';
import { readPaths, unreadable } from '../history/read-paths.ts';
import { sameBytes } from '../manifests/compare-files.ts';
import { expectedOf } from './batch.ts';

/** `unknown`: another program has written the file since, so its bytes cannot be told from those of the append. */
export type AppendState = 'whole' | 'absent' | 'unknown';

/**
 * Finds out how far an interrupted append has got. If the file ends with only a part of the text, that part is cut off. The caller must
 * hold the lock on the path. Throws on file system errors.
 */
export async function recoverAppend({ path, offset, part }: BegunAppend, store: ContentStore): Promise<AppendState> {
  const files = store.userFiles;
  const [stat] = await files.inspect([path]);
  if (stat === undefined) return 'unknown';
  if (stat?.type !== 'file' || stat.bytes <= offset) return 'absent';
  const written = Math.min(part.bytes, stat.bytes - offset);
  const blob = await store.pathOf(part.hash);
  if (blob === null || !(await sameBytes({ path, at: offset }, { path: blob, at: part.at }, written))) return 'unknown';

  if (written < part.bytes) {
    const [{ version } = unreadable] = await readPaths(files, [path]);
    const expected = expectedOf({ stat, version }) ?? stat;
    const [result] = await files.perform([{ type: 'adjust', path, expected, metadata: {}, bytes: offset }]);
    if (result?.type === 'failed') throw new FailureError(result.failure);
    if (result?.type !== 'done') return 'unknown';
  }
  // A read-only file cannot be synced, and need not be: an append sets the permissions last.
  if ((stat.mode & 0o200) !== 0) await files.sync({ files: [path] });
  return written < part.bytes ? 'absent' : 'whole';
}
