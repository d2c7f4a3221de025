import type { ContentHash } from '../../../../../shared/domain/ids.ts';
import type { JobManifest, StagedEntry, StagedFile } from '../../../../../shared/domain/task.ts';
import { pieceBytes } from '../../../../core/machine/limits.ts';
import { filesOf, totalFileBytes } from '../../../../formats/staged-entries.ts';
import type { BlobPin } from '../../../../ports/content-store.ts';
import type { AttemptWork } from '../../../common/attempt-work.ts';
import type { PrepareContext } from './prepare-context.ts';

interface InputsToFetch {
  readonly manifest: JobManifest;
  /** The task's own inputs. Those that all tasks share are in the manifest. */
  readonly own: readonly StagedEntry[];
  /** Keeps the fetched blobs in the store. */
  readonly pin: BlobPin;
}

/**
 * Waits for disk space, and then downloads a task's inputs into the store. Returns the blobs that may be moved, rather
 * than copied, into the task's folder.
 */
export async function fetchInputs(
  work: AttemptWork,
  { manifest, own, pin }: InputsToFetch,
  context: PrepareContext,
  signal: AbortSignal,
): Promise<ReadonlySet<ContentHash>> {
  const { store, diskSpace } = context;
  const shared = filesOf(manifest.shared);
  const files = [...shared, ...filesOf(own)];
  const hashes = files.map(({ hash }) => hash);
  pin.keep(hashes);
  const missing = new Set(hashes.length === 0 ? [] : await store.missing(hashes));
  if (shared.some(({ hash }) => missing.has(hash))) await context.fetcher.prepareShared(manifest, signal);
  if (work.submitter === context.self)
    for (const hash of missing) if (await store.isReferenced(hash)) missing.delete(hash);

  const missingFiles = files.filter(({ hash }) => missing.has(hash));
  const movable = movableBlobs(work, manifest, files);
  // The lower bound counts only downloads. The copies in the task's folder may be clones, which take no space.
  const least =
    missingFiles.length === 0 ? 0 : await store.missingBytes(missingFiles.filter(({ bytes }) => bytes > pieceBytes));
  context.setActivity('awaiting-disk');
  await diskSpace.reserve(
    work,
    { least, most: totalFileBytes(missingFiles) + totalFileBytes(files), own: totalFileBytes(own) },
    signal,
  );
  context.setActivity('fetching');
  if (missingFiles.length > 0) await context.fetcher.files(missingFiles, signal);
  return movable;
}

/** The large blobs that occur only once among the task's inputs, and that the job's other tasks do not need. */
function movableBlobs(
  { taskCount }: AttemptWork,
  manifest: JobManifest,
  files: readonly StagedFile[],
): ReadonlySet<ContentHash> {
  const large = manifest.workspace === undefined ? files.filter(({ bytes }) => bytes > pieceBytes) : [];
  const shared = new Set(large.length === 0 || taskCount === 1 ? [] : manifest.shared);
  const movable = new Set<ContentHash>();
  for (const [hash, filesWithHash] of Map.groupBy(large, (file) => file.hash))
    if (filesWithHash.length === 1 && !filesWithHash.some((file) => shared.has(file))) movable.add(hash);
  return movable;
}
