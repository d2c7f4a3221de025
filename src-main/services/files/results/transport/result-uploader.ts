import { createHash } from 'node:crypto';
import { isDeferred } from '../../../../../shared/domain/created-files.ts';
import { FailureError, unwrapResult, failureError, fallbackOnFailure } from '../../../../../shared/domain/failure.ts';
import { contentHash, type ContentHash, type JobId, type NodeId } from '../../../../../shared/domain/ids.ts';
import type { Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { attemptName } from '../../../../core/delivery/attempt-map.ts';
import type { OutputSummary } from '../../../../core/tasks/commands.ts';
import { isLongJob } from '../../../../core/tasks/long-jobs.ts';
import { concurrentResultUploadsMax } from '../../../../formats/job-requests.ts';
import { requests, messages } from '../../../../formats/requests.ts';
import type { Clock } from '../../../../ports/clock.ts';
import type { BlobPin, ContentStore } from '../../../../ports/content-store.ts';
import type { Logger } from '../../../../ports/logger.ts';
import type { PeerRpc } from '../../../common/peer-rpc.ts';
import type { Replica } from '../../../replica/replica.ts';
import { type StoredOutputs } from '../../task-folders/attempt-folder.ts';
import type { AttemptWork } from '../../../common/attempt-work.ts';
import { ConcurrencyLimiter } from '../../../common/concurrency.ts';
import { expireSoon } from '../../../common/retention-periods.ts';
import type { RateLimit } from '../../transfer/rate-limit.ts';
import { readManifest } from '../../manifests/manifest-codec.ts';
import { encodePrivateList, resultListOwner, type ListOwner } from '../../transfer/private-lists.ts';
import {
  totalFileBytes,
  serializeEntries,
  filesOf,
  summarizeEntries,
  parseResultEntries,
} from '../../../../formats/staged-entries.ts';
import { storedAttemptNumber } from '../records/attempt-names.ts';
import type { SubmissionRecords } from '../records/submission-records.ts';

/** Outputs up to this size are sent inline with the offer: requesting them costs more than sending them needlessly. */
export const inlineResultBytesMax = 32 * 1_024;
/** The most entries of a result list that counts as short, and may be stored in the submission record itself. */
const shortListEntriesMax = 8;

export interface ResultUploaderOptions {
  readonly self: NodeId;
  readonly store: ContentStore;
  readonly replica: Pick<Replica, 'state'>;
  readonly records: SubmissionRecords;
  readonly rpc: PeerRpc;
  readonly clock: Clock;
  readonly logger: Logger;
  /** The upload rate limit for files. */
  readonly limit?: Pick<RateLimit, 'pass'>;
  /** Stores the results on this machine while a job continues without its offline submitter. */
  readonly whileSubmitterOffline?: {
    readonly isAway: (job: JobId) => boolean;
    readonly keep: (work: AttemptWork, outputs: StoredOutputs, hold: BlobPin) => Promise<OutputSummary>;
  };
  /** Retains large results until the submitter requests them. Returns null if the quota for deferred results is used up. */
  readonly defer?: (work: AttemptWork, outputs: StoredOutputs, hold: BlobPin) => Promise<OutputSummary | null>;
}

/** Uploads an attempt's outputs from the worker to the submitter, where `ResultDownloader` receives them. */
export class ResultUploader {
  readonly #options: ResultUploaderOptions;
  readonly #uploads = new ConcurrencyLimiter(concurrentResultUploadsMax);

  constructor(options: ResultUploaderOptions) {
    this.#options = options;
  }

  /**
   * Resolves once the submitter has acknowledged that all files are on its disk; until then `hold` keeps them in the
   * store. Retries with backoff until `signal` aborts or the job continues without its submitter. Throws a FailureError
   * if the submitter refuses the attempt.
   */
  async deliver(work: AttemptWork, outputs: StoredOutputs, hold: BlobPin, signal: AbortSignal): Promise<OutputSummary> {
    if (work.submitter === this.#options.self) return recordReceivedResults(this.#options, work, outputs, hold);
    const { whileSubmitterOffline, defer } = this.#options;
    // The log has no sizes of a long job's results, so its submitter would not know that there is something to fetch.
    if (outputs.isAwaited !== true && isDeferred(work.spec, summarizeEntries(outputs.entries)) && !isLongJob(work)) {
      const deferred = (await defer?.(work, outputs, hold)) ?? null;
      if (deferred !== null) return deferred;
    }
    let isRetained = false;
    const summary = await this.#options.rpc.retry(requests.offerResults, signal, async () => {
      if (whileSubmitterOffline?.isAway(work.key.job) === true) {
        isRetained = true;
        return whileSubmitterOffline.keep(work, outputs, hold);
      }
      try {
        return await this.offer(work, outputs, signal);
      } catch (error) {
        if (error instanceof FailureError && error.failure.code === 'precondition-failed') throw error;
        this.#options.logger.debug('outputs could not be delivered yet', { job: work.key.job, reason: String(error) });
        return null;
      }
    });
    if (summary === null) throw failureError('peer-unreachable', msg('results.submitterUnreachable'));
    if (isRetained) return summary;
    await expireSoon(
      this.#options.store,
      filesOf(outputs.entries).map((file) => file.hash),
    );
    return summary;
  }

  /** Tells the submitter why an attempt may have failed. It is only a hint, so a submitter that is away does not get it. */
  async remarkOnFailure({ key, submitter }: AttemptWork, remarks: readonly Text[]): Promise<void> {
    if (remarks.length === 0) return;
    await this.#options.rpc.ask(requests.remarkOnFailure, submitter, { key, remarks }).catch(fallbackOnFailure(null));
  }

  /** Offers the outputs to the submitter once. Returns null if the submitter asks for a retry. Throws a FailureError. */
  offer(
    work: Pick<AttemptWork, 'key' | 'submitter'>,
    outputs: StoredOutputs,
    signal: AbortSignal,
  ): Promise<OutputSummary | null> {
    return this.#uploads.run(() => this.#offer(work, outputs, signal));
  }

  async #offer(
    work: Pick<AttemptWork, 'key' | 'submitter'>,
    { entries, remarks }: StoredOutputs,
    signal: AbortSignal,
  ): Promise<OutputSummary | null> {
    const offer = { key: work.key, files: entries, remarks, enclosed: await this.#inlineBlob(entries) };
    return this.#options.rpc.exchange(requests.offerResults, work.submitter, offer, signal, async (exchange) => {
      const response = await exchange.read(requests.offerResults.response);
      if ('refused' in response)
        throw failureError('precondition-failed', msg('results.submitterRefused', { reason: response.refused }));
      await exchange.closeWrite();
      const receipt = 'again' in response ? response : await exchange.read(messages.resultReceipt);
      return 'again' in receipt ? null : receipt;
    });
  }

  /** Returns the single blob that holds all files, in base64, if it is small. */
  async #inlineBlob(entries: StoredOutputs['entries']): Promise<string | undefined> {
    const hash = singleBlobOf(entries);
    if (hash === null || totalFileBytes(entries) > inlineResultBytesMax) return undefined;
    const { store, limit } = this.#options;
    const read = await store.read(hash, inlineResultBytesMax);
    if (!read.ok) return undefined;
    const text = Buffer.from(read.value).toString('base64');
    await limit?.pass(text.length);
    return text;
  }
}

/**
 * Records the outputs of an attempt of this machine's own job as received. They are already in the store and stay
 * there, even across a crash, until written to their results folder. Throws on disk errors.
 */
export async function recordReceivedResults(
  { store, records, replica }: Pick<ResultUploaderOptions, 'store' | 'records' | 'replica'>,
  { manifest, key, spec, submitter }: Pick<AttemptWork, 'manifest' | 'key' | 'spec' | 'submitter'>,
  { entries, remarks }: StoredOutputs,
  hold: BlobPin,
): Promise<OutputSummary> {
  const name = attemptName(key.index, storedAttemptNumber(replica.state().tasks, key));
  const summary = summarizeEntries(entries);
  const owner = resultListOwner({ manifest, spec, submitter });
  const record = await records.read(manifest);
  if (record === null) {
    // The record is lost, as after a restore from a backup.
    const job = replica.state().tasks.job(key.job);
    if (job !== null) await records.recover(job, await readManifest(store, manifest));
  }

  const isListInRecord =
    record?.listsResults === true || (record?.listsFew === true && entries.length <= shortListEntriesMax);
  if (isListInRecord) {
    await records.recordReceived(manifest, name, { list: entries, remarks });
    return { manifest: resultListHash(entries, owner), ...summary };
  }
  const list = await storeResultList(store, entries, { owner, hold });
  await records.recordReceived(manifest, name, { list, remarks });
  return { manifest: list, ...summary };
}

/** Stores the list of an attempt's outputs as a blob. `owner` is null for public jobs. Throws on disk errors. */
export async function storeResultList(
  store: ContentStore,
  entries: StoredOutputs['entries'],
  { owner, hold }: { readonly owner: ListOwner | null; readonly hold: BlobPin },
): Promise<ContentHash> {
  return unwrapResult(await store.putBytes(encodeResultList(entries, owner), hold)).hash;
}

/** Returns the one blob that holds all the files; null if there are several blobs or no files. */
export function singleBlobOf(entries: StoredOutputs['entries']): ContentHash | null {
  const [only = null, other] = new Set(filesOf(entries).map((file) => file.hash));
  return other === undefined ? only : null;
}

function encodeResultList(entries: StoredOutputs['entries'], owner: ListOwner | null): Uint8Array {
  const files = serializeEntries(entries);
  return Buffer.from(owner === null ? JSON.stringify(files) : encodePrivateList(owner, { files }));
}

export const resultListHash = (entries: StoredOutputs['entries'], owner: ListOwner | null): ContentHash =>
  contentHash(createHash('sha256').update(encodeResultList(entries, owner)).digest('hex'));

/** The entries as the submitter parses them, so that both sides compute the same list hash. */
export const asReceived = (entries: StoredOutputs['entries']): StoredOutputs['entries'] =>
  parseResultEntries(JSON.parse(JSON.stringify(serializeEntries(entries)))) ?? [];
