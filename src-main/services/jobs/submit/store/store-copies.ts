/** Puts the copies of a job's typed files into the content store. See `../plan/copy-plan.ts`. */
import { FailureError } from '../../../../../shared/domain/failure.ts';
import type { TypedCopy } from '../../../../../shared/domain/view.ts';
import { encodeEntry } from '../../../../formats/view-requests.ts';
import type { ContentStore, StagingOptions, StoredFile } from '../../../../ports/content-store.ts';
import { describeEntry, type Found } from '../../../files/view/disk-entries.ts';
import { fileOfCopy } from '../../../files/view/select-copies.ts';
import type { ViewPlan } from '../plan/submission-plan.ts';
import type { InputReader } from './input-reader.ts';

export interface StoreCopiesDependencies {
  readonly store: ContentStore;
  readonly inputReader: Pick<InputReader, 'hasRoomFor'>;
}

export interface StoredCopies {
  readonly copies: readonly TypedCopy[] | undefined;
  /** The first of the files and folders for which a task would wait. */
  readonly uncopied: string[] | undefined;
}

const uncopiedMax = 3;

/** A job also runs without the copies, so a file that does not fit, cannot be read or changes is only named as lacking. */
export async function storeCopies(
  peer: StoreCopiesDependencies,
  { copies = [], uncopied = [] }: ViewPlan,
  options: StagingOptions,
): Promise<StoredCopies> {
  const files = copies.flatMap(({ found, hasContent }) => (hasContent === true ? found : []));
  const contents = await storeContents(peer, files, options);
  const lacking = [...uncopied, ...files.filter((found) => !contents.has(found)).map(({ local }) => local)];
  const stored = copies.map(({ found, isListed }): TypedCopy => {
    const content = contents.get(found);
    return {
      path: found.path,
      entry: encodeEntry(found.entry),
      ...(isListed === true && { isListed }),
      ...(content && { content: { hash: content.hash, at: content.at } }),
    };
  });
  return {
    copies: stored.length === 0 ? undefined : stored,
    uncopied: lacking.length === 0 ? undefined : lacking.slice(0, uncopiedMax),
  };
}

async function storeContents(
  { store, inputReader }: StoreCopiesDependencies,
  files: readonly Found[],
  { hold, signal, progress }: StagingOptions,
): Promise<ReadonlyMap<Found, StoredFile>> {
  const contents = new Map<Found, StoredFile>();
  const selected = files.map(fileOfCopy);
  // As much space again is left for the tasks and their results.
  if (files.length === 0 || !(await inputReader.hasRoomFor(2 * (await store.stagingBytes(selected, hold)))))
    return contents;
  const staged = await store.stage(selected, { hold, signal, progress });
  if (!staged.ok && signal?.aborted === true) throw new FailureError(staged.failure);
  for (const [index, found] of files.entries()) {
    const stored = staged.ok ? staged.value[index] : undefined;
    const now = stored && (await describeEntry(found, found.local).catch(() => null));
    if (stored !== undefined && now?.entry.version === found.entry.version) contents.set(found, stored);
  }
  return contents;
}
