import { unwrapResult } from '../../../../shared/domain/failure.ts';
import type { ContentHash, NodeId } from '../../../../shared/domain/ids.ts';
import type { BlobPin, ContentStore } from '../../../ports/content-store.ts';
import { readOutputList } from '../manifests/manifest-codec.ts';
import { filesOf, totalFileBytes } from '../manifests/staged-entries.ts';
import type { BlobExchange } from './blob-exchange.ts';

interface FetchDependencies {
  readonly store: ContentStore;
  readonly exchange: BlobExchange;
  readonly takes: (bytes: number) => Promise<boolean>;
}

const stalledMsMax = 20_000;

/** Copies a list and its files from another machine. Returns false if the disk has no space. Throws a FailureError. */
export async function fetchListedFiles(
  { exchange, store, takes }: FetchDependencies,
  list: ContentHash,
  from: NodeId,
  hold: BlobPin,
  signal: AbortSignal,
): Promise<boolean> {
  const options = {
    sources: () => [from],
    givesUp: (_: unknown, stalledMs: number) => stalledMs > stalledMsMax,
    signal,
  };
  hold.keep([list]);
  unwrapResult(await exchange.fetch([list], { ...options, isLittle: true }));
  const files = filesOf(await readOutputList(store, list));
  if (!(await takes(totalFileBytes(files)))) return false;
  hold.keep(files.map(({ hash }) => hash));
  const lengths = new Map(files.map(({ hash, bytes }) => [hash, bytes]));
  unwrapResult(await exchange.fetch([...lengths.keys()], { ...options, lengths }));
  return true;
}
