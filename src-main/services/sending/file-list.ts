import { FailureError, failureError } from '../../../shared/domain/failure.ts';
import type { ContentHash } from '../../../shared/domain/ids.ts';
import { parseJson } from '../../../shared/domain/json.ts';
import type { StagedEntry } from '../../../shared/domain/task.ts';
import { msg } from '../../../shared/language/msg.ts';
import { tasksPerJobMax } from '../../core/machine/limits.ts';
import type { BlobPin, ContentStore, StoredBlob } from '../../ports/content-store.ts';
import { totalFileBytes, parseStagedEntries, serializeEntries, filesOf } from '../../formats/staged-entries.ts';

/** Size limit of the file list; a folder with 100,000 files takes about half of it. */
export const sentFileListBytesMax = 32 * 1_024 * 1_024;

/** The most files and folders in one transfer. */
export const sentFilesMax = tasksPerJobMax;
const namesShown = 10;
const nameCharsMax = 255;

/** Stores the list of files in its wire format. Throws `limit-reached` or the store's failure. */
export async function storeSentFileList(
  entries: readonly StagedEntry[],
  store: ContentStore,
  hold: BlobPin,
): Promise<StoredBlob> {
  const document = Buffer.from(JSON.stringify(serializeEntries(entries)));
  if (document.length > sentFileListBytesMax)
    throw failureError('limit-reached', msg('transfer.tooManyFiles'), msg('transfer.packFiles'));
  const stored = await store.putBytes(document, hold);
  if (!stored.ok) throw new FailureError(stored.failure);
  return stored.value;
}

/** Reads and validates a list of files from another machine. Throws `malformed` or the store's failure. */
export async function readSentFileList(store: ContentStore, list: ContentHash): Promise<readonly StagedEntry[]> {
  const bytes = await store.read(list, sentFileListBytesMax);
  if (!bytes.ok) throw new FailureError(bytes.failure);
  const entries = parseStagedEntries(parseJson(Buffer.from(bytes.value).toString('utf8')), sentFilesMax);
  if (entries === null || entries.length === 0) throw failureError('malformed', msg('transfer.unknownFileList'));
  return entries;
}

/** Returns the top-level names that the recipient sees before accepting the files. */
export function summarizeSentNames(entries: readonly Pick<StagedEntry, 'path'>[]): {
  readonly names: string[];
  readonly nameCount: number;
} {
  const names = new Set(entries.map(({ path }) => path.split('/')[0] ?? path));
  return { names: [...names].slice(0, namesShown).map((name) => name.slice(0, nameCharsMax)), nameCount: names.size };
}

export const measureSentFiles = (
  entries: readonly StagedEntry[],
): { readonly fileCount: number; readonly bytes: number } => ({
  fileCount: filesOf(entries).length,
  bytes: totalFileBytes(entries),
});
