import { FailureError } from '../../../../../shared/domain/failure.ts';
import type { ContentHash, NodeId } from '../../../../../shared/domain/ids.ts';
import type { JobManifest, StagedEntry } from '../../../../../shared/domain/task.ts';
import { filesOf, totalFileBytes } from '../../../../formats/staged-entries.ts';
import type { ContentStore } from '../../../../ports/content-store.ts';
import { isDiskFailure } from '../../../common/file-failure.ts';
import type { ManifestParts } from '../../../files/manifests/manifest-parts.ts';
import type { ManifestStore } from '../../../files/manifests/manifest-store.ts';
import type { BlobExchange, BlobFetchOptions } from '../../../files/transfer/blob-exchange.ts';
import type { TransferProgressTracker } from '../../../files/transfer/transfer-progress.ts';
import type { Replica } from '../../../replica/replica.ts';
import { inputSources } from '../../inputs/input-copies.ts';
import type { SupervisedAttempt } from '../supervise/attempt-supervisor.ts';

export interface InputFetcherOptions {
  readonly replica: Replica;
  readonly store: ContentStore;
  readonly exchange: BlobExchange;
  readonly manifests: ManifestStore;
  readonly parts: ManifestParts;
  readonly transferProgress: TransferProgressTracker;
  /** The connected members, which can supply files when the submitter cannot. */
  readonly connected: () => readonly NodeId[];
}

/** How long a download may fail without progress before its task is returned for another machine. */
const fetchStallTimeoutMs = 4_000;

/** Downloads one attempt's manifest and input files from the submitter, or from other machines that have copies. */
export class InputFetcher {
  readonly #options: InputFetcherOptions;
  readonly #attempt: SupervisedAttempt;
  /** Whether a slot is waiting for these files. */
  readonly #isAwaited: () => boolean;

  constructor(options: InputFetcherOptions, attempt: SupervisedAttempt, isAwaited: () => boolean) {
    this.#options = options;
    this.#attempt = attempt;
    this.#isAwaited = isAwaited;
  }

  get #job() {
    const { work } = this.#attempt;
    return { ...work, id: work.key.job };
  }

  async manifest(hash: ContentHash, signal: AbortSignal): Promise<JobManifest> {
    const { manifests, exchange } = this.#options;
    const { progressed } = this.#attempt;
    const stored = await manifests.read(hash);
    if (stored !== null) return stored;
    progressed('fetching');
    return manifests.fetch(hash, exchange, this.#fetchOptions(signal));
  }

  /** The task's own inputs, which the submitter may have to read first. */
  inputList(manifest: JobManifest, signal: AbortSignal): Promise<readonly StagedEntry[]> {
    this.#attempt.progressed('fetching');
    return this.#options.parts.inputsOf(this.#job, manifest, this.#attempt.work.key.index, this.#fetchOptions(signal));
  }

  /** Call before fetching the job's shared inputs. Throws an UnreadableInputError if the submitter cannot read one. */
  prepareShared(manifest: JobManifest, signal: AbortSignal): Promise<void> {
    return this.#options.parts.prepareShared(this.#job, manifest, this.#fetchOptions(signal));
  }

  /** Throws an UnreadableInputError if the submitter can no longer read an input that it has not copied. */
  checkSources(manifest: JobManifest, signal: AbortSignal): Promise<void> {
    return this.#options.parts.checkSources(
      this.#job,
      manifest,
      this.#attempt.work.key.index,
      this.#fetchOptions(signal),
    );
  }

  /** Fetches the contents of the files that the store lacks, and reports the transfer's progress. */
  async files(entries: readonly StagedEntry[], signal: AbortSignal): Promise<void> {
    const { store, exchange, transferProgress } = this.#options;
    const { work, progressed } = this.#attempt;
    const files = filesOf(entries);
    const missing = await store.missing(files.map((file) => file.hash));
    if (missing.size === 0) return;
    progressed('fetching');
    const transfer = transferProgress.track(work.key, totalFileBytes(files.filter((file) => missing.has(file.hash))));
    const { onProgress } = transfer;
    const isAnnounced = work.spec.private !== true;
    const priority = () => (this.#isAwaited() ? 'awaited' : 'prefetch');
    const fetched = await exchange
      .fetch([...missing], { ...this.#fetchOptions(signal), onProgress, isAnnounced, priority })
      .finally(() => transfer.end());
    if (!fetched.ok) throw new FailureError(fetched.failure);
  }

  /** Fetches a blob for which the task's process waits. */
  async whileRunning(hash: ContentHash, signal: AbortSignal): Promise<void> {
    const isAnnounced = this.#attempt.work.spec.private !== true;
    const options = { ...this.#fetchOptions(signal), isAnnounced, priority: () => 'awaited' as const };
    const fetched = await this.#options.exchange.fetch([hash], options);
    if (!fetched.ok) throw new FailureError(fetched.failure);
  }

  #fetchOptions(signal: AbortSignal): BlobFetchOptions {
    const { replica, connected } = this.#options;
    const { work } = this.#attempt;
    return {
      signal,
      sources: () => inputSources(replica.state().tasks.job(work.key.job), connected()),
      shouldGiveUp: (failure, stalledMs) => isDiskFailure(failure) || stalledMs >= fetchStallTimeoutMs,
    };
  }
}
