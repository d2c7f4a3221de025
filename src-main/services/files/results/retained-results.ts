import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { deferredMs } from '../../../../shared/domain/created-files.ts';
import { toFailure, unwrapResult } from '../../../../shared/domain/failure.ts';
import { contentHash, nodeId, type ContentHash, type JobId, type NodeId } from '../../../../shared/domain/ids.ts';
import type { AttemptKey, OutputSummary } from '../../../core/tasks/commands.ts';
import { findAttemptByKey } from '../../../core/tasks/job.ts';
import { isLongJob } from '../../../core/tasks/long-jobs.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { BlobPin, ContentStore } from '../../../ports/content-store.ts';
import type { Logger } from '../../../ports/logger.ts';
import type { ByteStream, ByteStreams } from '../../../ports/streams.ts';
import { temporaryFileSuffix, writeFileAtomically } from '../../../swarm/atomic-file.ts';
import type { AttemptWork } from '../../common/attempt-work.ts';
import { listStateFolder } from '../../common/folder-entries.ts';
import { expireSoon } from '../../common/retention-periods.ts';
import { parseJson } from '../../common/node-record.ts';
import { isRecord, malformed, StreamReader, writeMessage } from '../../common/stream-messages.ts';
import type { Replica } from '../../replica/replica.ts';
import { type StoredOutputs } from '../task-folders/attempt-folder.ts';
import type { BlobExchange } from '../transfer/blob-exchange.ts';
import {
  parseAttemptKey,
  parseRemarks,
  concurrentResultUploadsMax,
  storeResultList,
  asReceived,
} from './result-uploader.ts';
import { readOutputList } from '../manifests/manifest-codec.ts';
import { totalFileBytes, filesOf, isHash, summarizeEntries } from '../manifests/staged-entries.ts';
import { requestRemoteCopy, withTransferKeepAlive } from '../../common/transfer-keepalive.ts';
import { fetchListedFiles } from '../transfer/fetch-listed-files.ts';

const service = 'keep-results';
const requestService = 'send-results';
/** How many other machines get a copy of a task's results before the task counts as done. */
const copiesWanted = 2;
/** Interval for checking whether a submitter is back online. */
const pollMs = 1_000;
const messageBytesMax = 64 * 1_024;
/** Results are dropped if their submitter stays offline for this long. */
export const retainedResultMsMax = 30 * 24 * 3_600_000;

/** An attempt's results that its submitter does not have yet. */
interface RetainedResult {
  readonly key: AttemptKey;
  readonly submitter: NodeId;
  readonly list: ContentHash;
  readonly remarks: readonly string[];
  /** Wall-clock time at which the results were produced. */
  readonly madeAt: number;
  /** Deferred results are not offered until the submitter requests them. */
  readonly isDeferred?: boolean;
}

export interface RetainedResultsOptions {
  readonly home: string;
  readonly store: ContentStore;
  readonly exchange: BlobExchange;
  readonly streams: ByteStreams;
  readonly replica: Replica;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Whether the disk has space for `bytes` from other machines. */
  readonly takes: (bytes: number) => Promise<boolean>;
  /** No more results are deferred while the deferred ones take this many bytes. */
  readonly deferredBytesMax: () => number;
  /** The machines that should hold copies of a task's results, in order of preference. */
  readonly heirsOf: (key: AttemptKey) => readonly NodeId[];
  readonly isRemoved?: (node: NodeId) => boolean;
  /** Called when the amount of retained results has changed. */
  readonly changed?: () => void;
  /** Whether the submitter is back online and has caught up with its job's progress. */
  readonly isHome: (job: JobId) => boolean;
  /**
   * Offers results to their submitter. Returns null if it asks for a retry. Throws `precondition-failed` if it does not
   * want them.
   */
  readonly offer: (
    to: Pick<AttemptWork, 'key' | 'submitter'>,
    outputs: StoredOutputs,
    signal: AbortSignal,
  ) => Promise<OutputSummary | null>;
}

/**
 * Retains results that their submitter does not have yet. Results of tasks that ran while the submitter was offline are
 * replicated to several machines until it returns. Large results that no output pattern requested are deferred: they
 * stay on this machine until the submitter requests them or they expire.
 */
export class RetainedResults {
  readonly #options: RetainedResultsOptions;
  readonly #retained = new Map<
    string,
    { readonly result: RetainedResult; readonly hold: BlobPin; readonly bytes: number }
  >();
  readonly #bytes = { waiting: 0, deferred: 0 };
  #lastError = '';
  readonly #stopping = new AbortController();
  #cancel: (() => void) | null = null;

  constructor(options: RetainedResultsOptions) {
    this.#options = options;
    options.streams.handle(service, (stream) =>
      this.#acceptCopy(stream).catch((error: unknown) => {
        options.logger.debug('results were not taken over', { peer: stream.peer, reason: String(error) });
        stream.abort('they were not taken over');
      }),
    );
    options.streams.handle(requestService, (stream) =>
      this.#answerRequest(stream).catch((error: unknown) => {
        options.logger.debug('a request for results failed', { peer: stream.peer, reason: String(error) });
        stream.abort('the request failed');
      }),
    );
  }

  /** The amount retained, and why the last offer to a returned submitter failed (empty if none did). */
  get waiting(): { readonly tasks: number; readonly bytes: number; readonly lastError: string } {
    return {
      tasks: this.#retained.size,
      bytes: this.#bytes.waiting + this.#bytes.deferred,
      lastError: this.#lastError,
    };
  }

  /** Loads the results that an earlier run promised to retain. Throws a FailureError on disk errors. */
  async open(): Promise<void> {
    const { home, logger } = this.#options;
    const names = await listStateFolder(home);
    for (const name of names.filter((each) => !each.endsWith(temporaryFileSuffix)))
      try {
        const result = parseRetainedResult(parseJson(await readFile(join(home, name), 'utf8')));
        if (result === null) throw new Error('the file is damaged');
        await this.#hold(result);
      } catch (error) {
        logger.warn('results of a machine that is away are lost here', { name, reason: String(error) });
      }
    this.#schedulePoll();
  }

  stop(): void {
    this.#stopping.abort();
    this.#cancel?.();
  }

  /**
   * Resolves once the results are on this disk, and on two other machines if there are any. Throws a FailureError on
   * disk errors.
   */
  async keep(
    { key, submitter, spec, taskCount }: AttemptWork,
    outputs: StoredOutputs,
    hold: BlobPin,
    isDeferred = false,
  ): Promise<OutputSummary> {
    const { remarks } = outputs;
    const entries = asReceived(outputs.entries);
    const isPrivate = spec.private === true;
    const list = await storeResultList(this.#options.store, entries, { owner: isPrivate ? submitter : null, hold });
    const result = { key, submitter, list, remarks, madeAt: this.#options.clock.wall(), isDeferred };
    await this.#persist(result);
    // The log has no hashes of a long job's results, so its submitter could not verify a copy.
    if (!isDeferred && !isPrivate && !isLongJob({ taskCount })) await this.#replicate(result);
    return { manifest: list, ...summarizeEntries(entries) };
  }

  /** Retains results until the submitter requests them. Returns null if the quota for deferred results is used up. */
  async defer(work: AttemptWork, outputs: StoredOutputs, hold: BlobPin): Promise<OutputSummary | null> {
    return this.#bytes.deferred < this.#options.deferredBytesMax() ? this.keep(work, outputs, hold, true) : null;
  }

  /** Asks a worker to send the deferred results of a job of this machine. False if it has none; throws if it is unreachable. */
  request(worker: NodeId, job: JobId, signal: AbortSignal): Promise<boolean> {
    return requestRemoteCopy(this.#options.streams, worker, requestService, { job }, signal);
  }

  async #answerRequest(stream: ByteStream): Promise<void> {
    const request = await new StreamReader(stream).message(messageBytesMax);
    if (!isRecord(request)) throw malformed('a request without a job');
    const results = [...this.#retained.values()]
      .map(({ result }) => result)
      .filter(({ key, submitter }) => key.job === request['job'] && submitter === stream.peer);
    for (const result of results) if (result.isDeferred === true) await this.#persist({ ...result, isDeferred: false });
    await writeMessage(stream, { kept: results.length > 0 });
    await stream.closeWrite();
  }

  async #replicate(result: RetainedResult): Promise<void> {
    const { heirsOf, streams, logger } = this.#options;
    const { signal } = this.#stopping;
    let copies = 0;
    for (const replicaNode of heirsOf(result.key)) {
      if (copies === copiesWanted || signal.aborted) return;
      const isTaken = await requestRemoteCopy(streams, replicaNode, service, result, signal).catch((error: unknown) => {
        logger.debug('results were not copied', { heir: replicaNode, reason: String(error) });
        return false;
      });
      if (isTaken) copies += 1;
    }
  }

  async #acceptCopy(stream: ByteStream): Promise<void> {
    const { clock, replica, store } = this.#options;
    const result = parseRetainedResult(await new StreamReader(stream).message(messageBytesMax));
    if (result === null) throw malformed('results that are none');
    const task = replica.state().tasks.task(result.key.job, result.key.index);
    const isTheirs = findAttemptByKey(task, result.key)?.node === stream.peer;
    const hold = store.hold();
    try {
      const isKept =
        isTheirs &&
        (await withTransferKeepAlive(stream, clock, (signal) =>
          fetchListedFiles(this.#options, result.list, stream.peer, hold, signal),
        ));
      if (isKept) await this.#persist(result);
      await writeMessage(stream, { kept: isKept });
      await stream.closeWrite();
    } finally {
      hold.release();
    }
  }

  /** The record is on disk when this resolves. */
  async #persist(result: RetainedResult): Promise<void> {
    unwrapResult(await writeFileAtomically(this.#pathOf(result), JSON.stringify(result)));
    await this.#hold(result);
    this.#schedulePoll();
  }

  async #hold(result: RetainedResult): Promise<void> {
    const { store } = this.#options;
    const files = filesOf(await readOutputList(store, result.list));
    const [hold, bytes] = [store.hold(), totalFileBytes(files)];
    hold.keep([result.list, ...files.map(({ hash }) => hash)]);
    this.#release(result);
    this.#retained.set(recordName(result), { result, hold, bytes });
    this.#bytes[result.isDeferred === true ? 'deferred' : 'waiting'] += bytes;
    this.#options.changed?.();
  }

  #release(result: RetainedResult): void {
    const kept = this.#retained.get(recordName(result));
    kept?.hold.release();
    this.#bytes[kept?.result.isDeferred === true ? 'deferred' : 'waiting'] -= kept?.bytes ?? 0;
    this.#retained.delete(recordName(result));
  }

  #schedulePoll(): void {
    if (this.#cancel !== null || this.#retained.size === 0 || this.#stopping.signal.aborted) return;
    this.#cancel = this.#options.clock.setTimer(pollMs, () => {
      void this.#deliverAll().finally(() => {
        this.#cancel = null;
        this.#schedulePoll();
      });
    });
  }

  async #deliverAll(): Promise<void> {
    const { isHome, isRemoved, clock, logger } = this.#options;
    const results = [...this.#retained.values()].values();
    const lane = async (): Promise<void> => {
      for (const { result } of results) {
        const isDeferred = result.isDeferred === true;
        const isExpired = clock.wall() - result.madeAt > (isDeferred ? deferredMs : retainedResultMsMax);
        const isOver = isExpired || isRemoved?.(result.submitter) === true;
        if (isOver || (!isDeferred && isHome(result.key.job) && (await this.#tryDeliver(result))))
          await this.#forget(result).catch((error: unknown) =>
            logger.warn('results that got home leave files behind', { job: result.key.job, reason: String(error) }),
          );
      }
    };
    await Promise.all(Array.from({ length: concurrentResultUploadsMax }, lane));
  }

  /** Offers the results. Returns true if the submitter now has them, or does not want them. */
  async #tryDeliver(result: RetainedResult): Promise<boolean> {
    const { store, offer, logger } = this.#options;
    try {
      const entries = await readOutputList(store, result.list);
      return (await offer(result, { entries, remarks: result.remarks }, this.#stopping.signal)) !== null;
    } catch (error) {
      logger.debug('results did not get home yet', { job: result.key.job, reason: String(error) });
      const { code, message } = toFailure(error);
      this.#lastError = message;
      return code === 'precondition-failed';
    }
  }

  async #forget(result: RetainedResult): Promise<void> {
    const { store } = this.#options;
    this.#release(result);
    this.#lastError = '';
    this.#options.changed?.();
    await rm(this.#pathOf(result), { force: true });
    const files = filesOf(await readOutputList(store, result.list));
    await expireSoon(
      store,
      files.map(({ hash }) => hash),
    );
  }

  #pathOf(result: RetainedResult): string {
    return join(this.#options.home, recordName(result));
  }
}

const recordName = ({ key: { job, index, attempt, token } }: RetainedResult): string =>
  `${job}.${index}.${attempt}.${token}`;

function parseRetainedResult(value: unknown): RetainedResult | null {
  if (!isRecord(value)) return null;
  const { submitter, list, remarks, madeAt } = value;
  const key = parseAttemptKey(value['key']);
  if (key === null || typeof submitter !== 'string' || !isHash(list) || typeof madeAt !== 'number') return null;
  const isDeferred = value['isDeferred'] === true;
  return {
    key,
    submitter: nodeId(submitter),
    list: contentHash(list),
    remarks: parseRemarks(remarks),
    madeAt,
    isDeferred,
  };
}
