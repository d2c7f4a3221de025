/** The phase of `FolderWriter` that writes a batch's new files and links under their temporary names, so that only renames remain. */
import { toFailure } from '../../../../shared/domain/failure.ts';
import type { StagedFile } from '../../../../shared/domain/task.ts';
import type { FileVersion } from '../../../formats/change-log.ts';
import type { ContentStore, PlacingOptions } from '../../../ports/content-store.ts';
import type { FileOperation, UserFiles } from '../../../ports/user-files.ts';
import { forEachConcurrently } from '../../common/concurrency.ts';
import {
  changesOnlyMetadata,
  isCutInPlace,
  newFileOf,
  originOf,
  type PendingStep,
  prepareEach,
  withoutOutcome,
} from './batch.ts';

const concurrentBlobs = 4;

export async function stageFiles(
  batch: readonly PendingStep[],
  store: ContentStore,
  retainedBlobs: PlacingOptions['retainedBlobs'],
): Promise<void> {
  const files = store.userFiles;
  const steps = withoutOutcome(batch).filter((pending) => newFileOf(pending) !== null && !isCutInPlace(pending));
  await extractBlobs(steps, store, retainedBlobs);
  const linked = await linkOriginals(steps, files);
  const written = steps.filter((pending) => !linked.has(pending));
  for (const pending of written) await copySource(pending, files);

  // The files are synced while they are still private and writable.
  await files.sync({ files: withoutOutcome(written).map(({ temporary }) => temporary) }).catch((error: unknown) => {
    for (const pending of withoutOutcome(written)) pending.outcome = { type: 'failed', failure: toFailure(error) };
  });
  await prepareEach(files, withoutOutcome(steps), (pending) => finishOperation(pending, linked.has(pending)));
  await makeLinks(withoutOutcome(batch), files);
}

async function extractBlobs(
  steps: readonly PendingStep[],
  store: ContentStore,
  retainedBlobs: PlacingOptions['retainedBlobs'],
): Promise<void> {
  const fromBlobs = steps.flatMap((pending): { pending: PendingStep; file: StagedFile }[] => {
    const { step } = pending;
    return 'content' in step && step.content.type === 'blob' ? [{ pending, file: step.content.file }] : [];
  });
  await forEachConcurrently(
    [...Map.groupBy(fromBlobs, ({ file }) => file.hash)],
    concurrentBlobs,
    async ([hash, group]) => {
      const parts = group.map(({ pending, file }) => ({
        at: file.at,
        bytes: file.bytes,
        to: pending.path,
        temporary: pending.temporary,
      }));
      const extracted = await store.extract(hash, parts, retainedBlobs);
      if (!extracted.ok)
        for (const { pending } of group) pending.outcome = { type: 'failed', failure: extracted.failure };
    },
  );
}

/** Restores users' original files by hard link, and returns the steps for which that worked. The others, as on another disk, get a copy. */
async function linkOriginals(steps: readonly PendingStep[], files: UserFiles): Promise<ReadonlySet<PendingStep>> {
  const originals = steps.flatMap((pending) => {
    const { source, temporary } = pending;
    const isWhole = source?.kind === 'original' && source.bytes === newFileOf(pending)?.bytes;
    return isWhole ? { pending, operation: { type: 'hard-link', path: temporary, source: source.path } as const } : [];
  });
  const results = await files.perform(originals.map(({ operation }) => operation));
  return new Set(originals.filter((_, index) => results[index]?.type === 'done').map(({ pending }) => pending));
}

async function copySource(pending: PendingStep, files: UserFiles): Promise<void> {
  const { source, temporary: path } = pending;
  const version = newFileOf(pending);
  if (source === undefined || version === null) return;
  const copied = await files.copy(source.path, path);
  if (copied.type !== 'done') pending.outcome = copied;
  await prepareEach(files, withoutOutcome([pending]), () => ({ type: 'trim', path, bytes: version.bytes }));
  if (source.kind !== 'in-folder' || pending.outcome !== undefined) return;
  // The user may have saved that file while it was copied.
  const [hash] = await files.hash([{ path, bytes: version.bytes }]);
  if (hash !== version.hash) pending.outcome = { type: 'changed' };
}

/**
 * The operation that sets a new file's metadata. The file inherits the owner and attributes of the file that it replaces. If it is being
 * restored, its own former attributes take precedence. If it is a renamed input, it inherits only from that input.
 */
function finishOperation(pending: PendingStep, isOriginal: boolean): FileOperation {
  const { step, source, path, temporary, originPath } = pending;
  const { mode, modifiedMs, owner, createdMs }: Partial<FileVersion> = newFileOf(pending) ?? {};
  const metadata = { mode, modifiedMs, owner, createdMs };
  if (originOf(pending) !== undefined)
    return { type: 'finish', path: temporary, like: originPath === undefined ? [] : [originPath], metadata };

  const sourcePath = isOriginal ? temporary : source?.path;
  const restored = sourcePath === undefined ? [] : [sourcePath];
  const replaced = step.type === 'replace' ? [path] : [];
  // Only versions that were found in the folder have an owner. Later files in `like` take precedence.
  const like = owner === undefined ? [...restored, ...replaced] : [...replaced, ...restored];
  return { type: 'finish', path: temporary, like, metadata };
}

async function makeLinks(steps: readonly PendingStep[], files: UserFiles): Promise<void> {
  const targetOf = ({ step }: PendingStep): string => ('to' in step && step.to.type === 'link' ? step.to.target : '');
  const links = steps.filter((pending) => targetOf(pending) !== '' && !changesOnlyMetadata(pending));
  await prepareEach(files, links, (pending) => ({
    type: 'symlink',
    path: pending.temporary,
    target: targetOf(pending),
  }));
}
