import { byteAmount } from '../../../../../shared/domain/byte-sizes.ts';
import { outputPatterns } from '../../../../../shared/domain/created-files.ts';
import { fallbackOnFailure, toFailure, unwrapResult } from '../../../../../shared/domain/failure.ts';
import { readableName } from '../../../../../shared/domain/file-name-encoding.ts';
import type { ContentHash, JobId, NodeId } from '../../../../../shared/domain/ids.ts';
import type { TaskItem, ResultEntry } from '../../../../../shared/domain/task.ts';
import { english, phrase, type Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { attemptName } from '../../../../core/delivery/attempt-map.ts';
import type { AttemptKey } from '../../../../core/tasks/commands.ts';
import { findAttemptByKey, isOpen, type Job } from '../../../../core/tasks/job.ts';
import { offerAccepted } from '../../../../formats/job-requests.ts';
import type { RequestOf, ResponseOf } from '../../../../formats/request-type.ts';
import { messages, requests } from '../../../../formats/requests.ts';
import { filesOf, summarizeEntries, totalFileBytes } from '../../../../formats/staged-entries.ts';
import type { Tail } from '../../../../formats/tails.ts';
import type { Clock } from '../../../../ports/clock.ts';
import type { ContentStore } from '../../../../ports/content-store.ts';
import type { Logger } from '../../../../ports/logger.ts';
import type { Exchange } from '../../../common/exchange.ts';
import { isDiskFailure } from '../../../common/file-failure.ts';
import type { PeerRpc } from '../../../common/peer-rpc.ts';
import type { Replica } from '../../../replica/replica.ts';
import { readAttemptInputs } from '../records/attempt-inputs.ts';
import type { ManifestStore } from '../../manifests/manifest-store.ts';
import type { BlobExchange } from '../../transfer/blob-exchange.ts';
import { DiskReservations } from '../../transfer/disk-reservations.ts';
import { resultListOwner } from '../../transfer/private-lists.ts';
import type { RateLimit } from '../../transfer/rate-limit.ts';
import type { TransferProgressTracker } from '../../transfer/transfer-progress.ts';
import { mayHaveResults, storedAttemptNumber } from '../records/attempt-names.ts';
import { partitionRequestedOutputs, type EditedInputs, editedInputsOf } from './requested-outputs.ts';
import { inlineResultBytesMax, recordReceivedResults, resultListHash, singleBlobOf } from './result-uploader.ts';
import type { SubmissionRecords } from '../records/submission-records.ts';
import type { TailStore } from './tail-store.ts';

/** How many unrequested files a remark lists by name. */
const unrequestedNamesMax = 3;
const unrequestedNameCharsMax = 100;

/** How long a result offer waits for the local log to catch up with its attempt. */
const catchUpMs = 1_000;
/** How long a result offer waits for the job's manifest to be fetched. */
const manifestTimeoutMs = 20_000;

export interface ResultDownloaderOptions {
  readonly self: NodeId;
  readonly tails: TailStore;
  readonly replica: Replica;
  readonly store: ContentStore;
  readonly exchange: BlobExchange;
  readonly transferProgress: TransferProgressTracker;
  readonly records: SubmissionRecords;
  readonly manifests: ManifestStore;
  readonly rpc: PeerRpc;
  readonly clock: Clock;
  readonly logger: Logger;
  /** The download rate limit for files. */
  readonly limit?: Pick<RateLimit, 'pass'>;
  /** Whether the disk has space for `bytes` from other machines. */
  readonly hasSpaceFor: (bytes: number) => Promise<boolean>;
  /** Called with the reason why a job's results cannot be accepted yet, and with an empty string once they can. */
  readonly setWaitReason: (job: JobId, reason: Text) => void;
  /** Called once an attempt's results are stored on this machine. */
  readonly received?: (key: AttemptKey) => void;
}

/** The answer to an offer: `ours` accepts it, and `again` asks the sender to retry later. */
type Verdict =
  /**
   * `list` is the result list hash with which the task ended while this machine was offline; null if the task has not
   * ended.
   */
  | ({ readonly type: 'ours'; readonly list: ContentHash | null } & Pick<Job, 'manifest' | 'spec'>)
  | { readonly type: 'again' }
  | { readonly type: 'refused'; readonly reason: Text };

/**
 * Receives the results of attempts of this machine's own jobs. An open attempt's results must come from its worker. If
 * the attempt ended while this machine was offline, any machine that has the results recorded in the log may deliver
 * them.
 */
export class ResultDownloader {
  readonly #options: ResultDownloaderOptions;
  readonly #reservations: DiskReservations;

  constructor(options: ResultDownloaderOptions) {
    this.#options = options;
    this.#reservations = new DiskReservations(options);
    options.rpc.serve(requests.offerResults, (offer, exchange) => this.#receiveResults(offer, exchange));
    options.rpc.serve(requests.storeTails, ({ more, ...first }, { peer }) =>
      this.#receiveTails([first, ...more], peer),
    );
    options.rpc.serve(requests.remarkOnFailure, async ({ key, remarks }, { peer }) => {
      await this.#waitForLog(key);
      const verdict = this.#validate(key, peer, 'remarks');
      if (verdict.type === 'ours') await options.records.recordFailureRemarks(verdict.manifest, remarks);
      return {};
    });
  }

  async #receiveResults(
    { key, files: offered, ...offer }: RequestOf<typeof requests.offerResults>,
    exchange: Exchange,
  ): Promise<ResponseOf<typeof requests.offerResults> | void> {
    await this.#waitForLog(key);
    const validated = this.#verifyListHash(this.#validate(key, exchange.peer, 'results'), offered);
    const verdict = await this.#withItem(validated, key, exchange.peer);
    if (verdict.type !== 'ours')
      return verdict.type === 'again' ? { again: true } : { refused: english(verdict.reason) };

    const { manifest, spec, item, edited, list } = verdict;
    const name = attemptName(key.index, storedAttemptNumber(this.#options.replica.state().tasks, key));
    const isAlreadyReceived =
      list !== null && (await this.#options.records.read(manifest))?.received.has(name) === true;
    if (isAlreadyReceived) {
      await exchange.send(requests.offerResults.response, offerAccepted);
      return exchange.send(messages.resultReceipt, { manifest: list, ...summarizeEntries(offered) });
    }

    const { requested: files, unrequested } = partitionRequestedOutputs(offered, outputPatterns(spec), item, edited);
    const remarks = [...formatUnrequestedOutputs(key, unrequested), ...offer.remarks];
    using hold = this.#options.store.hold();
    try {
      hold.keep(filesOf(files).map((file) => file.hash));
      const receipt = await this.#reservations.use(filesOf(files), async (onProgress) => {
        this.#options.setWaitReason(key.job, '');
        if (await this.#storeInlineBlob(offer.enclosed, files))
          await exchange.send(requests.offerResults.response, offerAccepted);
        else await this.#fetch(exchange, key, files, onProgress);
        return recordReceivedResults(
          this.#options,
          { manifest, key, spec, submitter: this.#options.self },
          { entries: files, remarks },
          hold,
        );
      });
      if (receipt === null) this.#options.setWaitReason(key.job, formatDiskSpaceNeeded(key, files));
      else this.#options.received?.(key);
      await exchange.send(messages.resultReceipt, receipt ?? { again: true });
    } catch (error) {
      const failure = toFailure(error);
      if (isDiskFailure(failure)) this.#options.setWaitReason(key.job, failure.message);
      throw error;
    }
  }

  /**
   * Several machines may hold the results of a task that ended while this machine was offline. Accepts them only if
   * they match the hash that the worker recorded in the log.
   */
  #verifyListHash(verdict: Verdict, offered: readonly ResultEntry[]): Verdict {
    if (verdict.type !== 'ours' || verdict.list === null) return verdict;
    const list = resultListHash(offered, resultListOwner({ ...verdict, submitter: this.#options.self }));
    return list === verdict.list ? verdict : { type: 'refused', reason: msg('results.differentOutputs') };
  }

  /**
   * Adds the task's manifest item, which determines the outputs it may return. If the manifest is lost here, fetches it
   * from the worker.
   */
  async #withItem(
    verdict: Verdict,
    key: AttemptKey,
    worker: NodeId,
  ): Promise<
    | (Verdict & { readonly type: 'ours'; readonly item: TaskItem; readonly edited: EditedInputs })
    | Exclude<Verdict, { type: 'ours' }>
  > {
    if (verdict.type !== 'ours') return verdict;
    const { manifests, exchange, records, replica } = this.#options;
    const { index, attempt } = key;
    const { manifest } = verdict;
    const fetchOptions = () => ({ sources: () => [worker], signal: AbortSignal.timeout(manifestTimeoutMs) });
    if ((await manifests.read(manifest)) === null)
      await manifests.fetch(manifest, exchange, fetchOptions()).catch(fallbackOnFailure(null));
    const refreshed = (await records.read(manifest))?.refreshed.get(attemptName(index, attempt));
    const given = await readAttemptInputs(manifests, manifest, index, refreshed);
    if (given === null) return { type: 'refused', reason: msg('results.manifestMissing') };
    const accepted = await records.acceptedOf(
      manifest,
      attemptName(index, storedAttemptNumber(replica.state().tasks, key)),
    );
    return { ...verdict, item: given.item, edited: editedInputsOf(given.manifest, given.item, accepted) };
  }

  /**
   * Stores the blob sent inline with the offer. Returns false if there is none or it is not the blob holding `files`;
   * they must then be fetched.
   */
  async #storeInlineBlob(enclosed: string | undefined, files: readonly ResultEntry[]): Promise<boolean> {
    const hash = singleBlobOf(files);
    if (hash === null || enclosed === undefined) return false;
    const { store, limit } = this.#options;
    const bytes = Buffer.from(enclosed, 'base64');
    if (bytes.length > inlineResultBytesMax) return false;
    await limit?.pass(enclosed.length);
    return (await store.putBytes(bytes, undefined, hash)).ok;
  }

  /** Fetches the blobs from the offering machine through the blob exchange, and sends it keep-alives meanwhile. */
  async #fetch(
    exchange: Exchange,
    key: AttemptKey,
    files: readonly ResultEntry[],
    onArrived: (bytes: number) => void,
  ): Promise<void> {
    const { exchange: blobs, clock, transferProgress } = this.#options;
    await exchange.send(requests.offerResults.response, offerAccepted);
    const hashes = filesOf(files).map((file) => file.hash);
    const transfer = transferProgress.track(key, totalFileBytes(files));
    const onProgress = (bytes: number): void => {
      transfer.onProgress(bytes);
      onArrived(bytes);
    };
    const lengths = new Map(filesOf(files).map((file) => [file.hash, file.bytes]));
    const sources = (): readonly NodeId[] => [exchange.peer];
    const fetched = await exchange
      .keepAliveDuring(clock, (signal) =>
        blobs.fetch(hashes, {
          sources,
          signal,
          onProgress,
          lengths,
          shouldGiveUp: isDiskFailure,
          priority: () => 'result',
        }),
      )
      .finally(() => transfer.end());
    unwrapResult(fetched);
  }

  async #receiveTails(
    received: readonly (Tail & { readonly key: AttemptKey })[],
    peer: NodeId,
  ): Promise<ResponseOf<typeof requests.storeTails>> {
    const tails = received.map(({ key, ...tail }) => {
      const attempt = storedAttemptNumber(this.#options.replica.state().tasks, key);
      return { key: { ...key, attempt }, tail, verdict: this.#validate(key, peer, 'tails').type };
    });
    await this.#options.tails.store(tails.filter(({ verdict }) => verdict === 'ours'));
    return tails.some(({ verdict }) => verdict === 'again') ? { again: true } : { taken: tails.length };
  }

  /**
   * Waits briefly for the local log to reach the attempt. The worker is often slightly ahead, and waiting is quicker
   * than a retry.
   */
  #waitForLog(key: AttemptKey): Promise<void> {
    const { replica, clock } = this.#options;
    if (replica.hasReached(key)) return Promise.resolve();
    return new Promise((resolve) => {
      const stop = (): void => {
        unsubscribe();
        cancel();
        resolve();
      };
      const unsubscribe = replica.onJobEvent(() => {
        if (replica.hasReached(key)) stop();
      });
      const cancel = clock.setTimer(catchUpMs, stop);
    });
  }

  /** Decides whether the machine `from` may send the results, output tails or remarks of this attempt. */
  #validate(key: AttemptKey, from: NodeId, offered: 'results' | 'tails' | 'remarks'): Verdict {
    const isResult = offered === 'results';
    const { replica, self } = this.#options;
    // The worker may be ahead of this machine in the log.
    if (!replica.hasReached(key)) return { type: 'again' };
    const job = replica.state().tasks.job(key.job);
    const task = replica.state().tasks.task(key.job, key.index);
    if (job === null || task === null || job.submitter !== self)
      return { type: 'refused', reason: msg('results.notSubmittedHere') };
    const attempt = findAttemptByKey(task, key);
    if (attempt === undefined) return { type: 'refused', reason: msg('results.foreignAttempt') };

    const isResultWanted = isOpen(attempt) || (attempt === task.attempts.at(-1) && mayHaveResults(task));
    if (isResult && !isResultWanted) return { type: 'refused', reason: msg('results.attemptEnded') };
    const list = isResult ? (task.outputs?.manifest ?? null) : null;
    if (attempt.node === from || list !== null) return { type: 'ours', manifest: job.manifest, spec: job.spec, list };
    // A copy can only be verified once the log has the hash of the results.
    return isResult && isOpen(attempt) ? { type: 'again' } : { type: 'refused', reason: msg('results.foreignAttempt') };
  }
}

/** The submitter writes this remark itself, so that a worker cannot return unrequested files unnoticed. */
function formatUnrequestedOutputs({ job, index }: AttemptKey, unrequested: readonly ResultEntry[]): readonly Text[] {
  if (unrequested.length === 0) return [];
  const names = unrequested
    .slice(0, unrequestedNamesMax)
    .map(({ path }) => readableName(path).slice(0, unrequestedNameCharsMax));
  const more =
    unrequested.length > names.length
      ? phrase` ${msg('node.andMore', { count: unrequested.length - names.length })}`
      : '';
  return [msg('results.unrequestedFiles', { job, index, names: names.join(', '), more })];
}

const formatDiskSpaceNeeded = ({ job, index }: AttemptKey, files: readonly ResultEntry[]): Text =>
  msg('results.needSpace', { job, index, size: byteAmount(totalFileBytes(files)) });
