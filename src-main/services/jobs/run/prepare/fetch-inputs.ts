import type { ContentHash } from '../../../../../shared/domain/ids.ts';
import type { JobManifest, StagedEntry, StagedFile } from '../../../../../shared/domain/task.ts';
import { pieceBytes } from '../../../../core/machine/limits.ts';
import { filesOf, totalFileBytes } from '../../../../formats/staged-entries.ts';
import type { BlobPin } from '../../../../ports/content-store.ts';
import type { AttemptWork } from '../../../common/attempt-work.ts';
import type { PrepareContext } from './prepare-context.ts';

/** Brings a task's inputs to this machine, once its disk has space. Returns the blobs that may move into the task's folder. */
export async function fetchInputs(
  work: AttemptWork,
  {
    manifest,
    own,
    pin,
  }: { readonly manifest: JobManifest; readonly own: readonly StagedEntry[]; readonly pin: BlobPin },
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

  const wanted = files.filter(({ hash }) => missing.has(hash));
  const movable = movableBlobs(work, manifest, files);
  // Copies are left out of the least, because they may be clones.
  const least = wanted.length === 0 ? 0 : await store.missingBytes(wanted.filter(({ bytes }) => bytes > pieceBytes));
  context.setActivity('awaiting-disk');
  await diskSpace.reserve(
    work,
    { least, most: totalFileBytes(wanted) + totalFileBytes(files), own: totalFileBytes(own) },
    signal,
  );
  context.setActivity('fetching');
  if (wanted.length > 0) await context.fetcher.files(wanted, signal);
  return movable;
}

/** The large blobs that the task needs once, without those that the job's other tasks share. */
function movableBlobs(
  { taskCount }: AttemptWork,
  manifest: JobManifest,
  files: readonly StagedFile[],
): ReadonlySet<ContentHash> {
  const large = manifest.workspace === undefined ? files.filter(({ bytes }) => bytes > pieceBytes) : [];
  const shared = new Set(large.length === 0 || taskCount === 1 ? [] : manifest.shared);
  return new Set(
    [...Map.groupBy(large, ({ hash }) => hash)].flatMap(([hash, same]) =>
      same.length === 1 && !same.some((file) => shared.has(file)) ? hash : [],
    ),
  );
}
