import { stat } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { byteAmount } from '../../../shared/domain/byte-sizes.ts';
import { unwrapResult, failureError, type Result } from '../../../shared/domain/failure.ts';
import type { ContentHash } from '../../../shared/domain/ids.ts';
import type { StagedFile } from '../../../shared/domain/task.ts';
import { msg } from '../../../shared/language/msg.ts';
import { pieceBytes } from '../../core/machine/limits.ts';
import type { ContentStore } from '../../ports/content-store.ts';
import type { DiskSpace } from '../../ports/space-reserve.ts';
import { filesOf, totalFileBytes } from '../../formats/staged-entries.ts';
import { withPosixModes } from '../files/manifests/windows-modes.ts';
import { removeFile } from '../../os/single-files.ts';

/** Small files pass through the store, this many bytes at a time. */
const batchBytes = 16 * 1_024 ** 2;
/** The downloads folder may be on the same disk as the node's journal. */
const spareBytes = 128 * 1_024 ** 2;

interface Options {
  readonly store: ContentStore;
  readonly spaceAt: (folder: string) => Promise<Result<DiskSpace>>;
  readonly isFromWindows: boolean;
  /** Throws a FailureError. */
  readonly fetch: (hashes: readonly ContentHash[]) => Promise<void>;
  /** Called with the bytes that an earlier try has written. */
  readonly resumed: (bytes: number) => void;
}

/** Downloads files that do not all fit into the store to a folder, except those that it has. Throws a FailureError. */
export async function downloadDirectly(files: readonly StagedFile[], folder: string, options: Options): Promise<void> {
  const { store, fetch, resumed, isFromWindows } = options;
  const found = await store.statReader.stat(files.map(({ path }) => join(folder, path)));
  const wanted = files.filter((_, at) => found[at] === null);
  // Files come in order, so only the first can be partly there.
  const partial = join(folder, `${basename(folder)}.part`);
  const partialBytes = 512 * ((await stat(partial).catch(() => null))?.blocks ?? 0);
  const { freeBytes, totalBytes } = unwrapResult(await options.spaceAt(folder));
  if (totalFileBytes(wanted) - partialBytes + Math.min(spareBytes, totalBytes / 10) > freeBytes) {
    const message = msg('transfer.noSpace', { bytes: byteAmount(totalFileBytes(wanted)) });
    throw failureError('disk-full', message, msg('transfer.freeSpaceAndAccept'));
  }
  resumed(totalFileBytes(files) - totalFileBytes(wanted));

  for (const batch of batchesOf(wanted)) {
    const hashes = [...new Set(batch.map(({ hash }) => hash))];
    const large = batch.find(({ bytes }) => bytes > pieceBytes);
    using hold = store.hold();
    hold.keep(hashes);
    await (large === undefined ? fetch(hashes) : store.receiveOutside(large.hash, partial, () => fetch(hashes)));
    const pathOf = async (hash: ContentHash): Promise<string> => (await store.pathOf(hash)) ?? partial;
    const placed = filesOf(isFromWindows ? await withPosixModes(batch, { pathOf }) : batch).map((file) => ({
      ...file,
      to: join(folder, file.path),
    }));
    if (large !== undefined) for (const file of placed) unwrapResult(await store.place(file, file.to, file));
    else
      for (const [hash, packed] of Map.groupBy(placed, (file) => file.hash))
        unwrapResult(await store.placeTogether(hash, packed));
  }
  await removeFile(partial);
}

/** A large file is a batch of its own. */
function* batchesOf(files: readonly StagedFile[]): Generator<readonly StagedFile[]> {
  for (const file of files) if (file.bytes > pieceBytes) yield [file];
  let total = 0;
  const small = files.filter(({ bytes }) => bytes <= pieceBytes);
  yield* Map.groupBy(small, ({ bytes }) => Math.floor((total += bytes) / batchBytes)).values();
}
