import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { isDeferred } from '../../../shared/domain/created-files.ts';
import { FailureError, fail, valueOf } from '../../../shared/domain/failure.ts';
import { contentHash, type ContentHash, type JobId, type NodeId } from '../../../shared/domain/ids.ts';
import type { AttemptKey, OutputSummary } from '../../core/tasks/commands.ts';
import { isLong } from '../../core/tasks/long-jobs.ts';
import type { Clock } from '../../ports/clock.ts';
import type { ContentHold, ContentStore } from '../../ports/content-store.ts';
import type { Logger } from '../../ports/logger.ts';
import type { ByteStream, ByteStreams } from '../../ports/streams.ts';
import type { Replica } from '../log/replica.ts';
import type { Outputs } from './attempt-folder.ts';
import type { AttemptWork } from '../common/attempt-work.ts';
import { withBackoff } from '../common/backoff.ts';
import { Gate } from '../common/concurrency.ts';
import { letGoSoon } from '../common/keeping-times.ts';
import { answerOnceCome } from '../common/still-coming.ts';
import type { RateLimit } from './rate-limit.ts';
import { privateList } from './private-lists.ts';
import { bytesOf, entriesDocument, filesOf, sizeOf } from './staged-entries.ts';
import {
  breakOnAbort,
  chunkBytesMax,
  isRecord,
  malformed,
  StreamReader,
  writeMessage,
} from '../common/stream-messages.ts';
import { attemptName, numberOf } from './attempt-numbers.ts';
import type { SubmissionRecords } from './submission-records.ts';

export const collectService = 'collect';
/** 100,000 files take some 25 MB. */
export const collectMessageBytesMax = 64 * 1_024 * 1_024;
/** Outputs of up to this size come with their offer: to ask for them takes longer than to send them in vain. */
export const enclosedBytesMax = 32 * 1_024;
/** Entries of a list that is short. */
const fewMax = 8;
export const deliveriesAtOnce = 6;
/** Offers are repeated until the submitter takes the outputs or goes away, or the attempt ends. */
const deliverRetry = { firstMs: 100, longestMs: 3_000, triesMax: Infinity };

export interface CourierOptions {
  readonly self: NodeId;
  readonly store: ContentStore;
  readonly replica: Pick<Replica, 'state'>;
  readonly records: SubmissionRecords;
  readonly streams: ByteStreams;
  readonly clock: Clock;
  readonly logger: Logger;
  /** How fast files may leave this machine. */
  readonly limit?: Pick<RateLimit, 'pass'>;
  /** Has the results of jobs that go on without their submitters. */
  readonly meanwhile?: {
    readonly isAway: (job: JobId) => boolean;
    readonly keep: (work: AttemptWork, outputs: Outputs, hold: ContentHold) => Promise<OutputSummary>;
  };
  /** Keeps large results until the submitter asks for them. Null where there is no room for more. */
  readonly defer?: (work: AttemptWork, outputs: Outputs, hold: ContentHold) => Promise<OutputSummary | null>;
}

/** Brings outputs from the machine that ran an attempt to the one that asked for it. */
export class Courier {
  readonly #options: CourierOptions;
  readonly #deliveries = new Gate(deliveriesAtOnce);

  constructor(options: CourierOptions) {
    this.#options = options;
  }

  /**
   * Resolves once the submitter has all files on its disk and has said so; until then `hold` keeps them here. Tries
   * again with back-off until `signal` aborts, or the job goes on without its submitter. Throws a FailureError when that refuses
   * the attempt.
   */
  async deliver(work: AttemptWork, outputs: Outputs, hold: ContentHold, signal: AbortSignal): Promise<OutputSummary> {
    if (work.submitter === this.#options.self) return takeIn(this.#options, work, outputs, hold);
    const { meanwhile, defer } = this.#options;
    // The log has no sizes of a long job's results, so its submitter would not know that there is something to fetch.
    if (isDeferred(work.spec, sizeOf(outputs.entries)) && !isLong(work)) {
      const deferred = (await defer?.(work, outputs, hold)) ?? null;
      if (deferred !== null) return deferred;
    }
    let isKept = false;
    const summary = await withBackoff(this.#options.clock, deliverRetry, signal, async () => {
      if (meanwhile?.isAway(work.key.job) === true) {
        isKept = true;
        return meanwhile.keep(work, outputs, hold);
      }
      try {
        return await this.offer(work, outputs, signal);
      } catch (error) {
        if (error instanceof FailureError && error.failure.code === 'precondition-failed') throw error;
        this.#options.logger.debug('outputs could not be delivered yet', { job: work.key.job, reason: String(error) });
        return null;
      }
    });
    if (summary === null)
      throw new FailureError(
        fail('peer-unreachable', 'The submitter could not be reached to take the outputs.').failure,
      );
    if (isKept) return summary;
    await letGoSoon(
      this.#options.store,
      filesOf(outputs.entries).map((file) => file.hash),
    );
    return summary;
  }

  /** Null when the submitter wants to be asked again. Throws a FailureError. */
  offer(
    work: Pick<AttemptWork, 'key' | 'submitter'>,
    outputs: Outputs,
    signal: AbortSignal,
  ): Promise<OutputSummary | null> {
    return this.#deliveries.run(() => this.#offer(work, outputs, signal));
  }

  async #offer(
    work: Pick<AttemptWork, 'key' | 'submitter'>,
    { entries, remarks }: Outputs,
    signal: AbortSignal,
  ): Promise<OutputSummary | null> {
    const enclosed = await this.#enclosed(entries);
    const stream = await this.#options.streams.open(work.submitter, collectService, { signal, timeoutMs: 5_000 });
    const release = breakOnAbort(stream, signal);
    try {
      const reader = new StreamReader(stream);
      await writeMessage(stream, { key: work.key, files: entriesDocument(entries), remarks, enclosed });
      const wanted = wantedOf(await reader.message(collectMessageBytesMax));
      if (wanted === null) return null;
      for (const hash of wanted) await this.#sendContent(stream, hash, entries);
      const summary = summaryOf(await answerOnceCome(reader, collectMessageBytesMax));
      await stream.closeWrite();
      return summary;
    } catch (error) {
      stream.abort('the delivery failed');
      throw error;
    } finally {
      release();
    }
  }

  /** The one content that holds all files, where that is small. Submitters of earlier versions pass it over. */
  async #enclosed(entries: Outputs['entries']): Promise<string | undefined> {
    const hash = onlyContentOf(entries);
    if (hash === null || bytesOf(entries) > enclosedBytesMax) return undefined;
    const { store, limit } = this.#options;
    const read = await store.read(hash, enclosedBytesMax);
    if (!read.ok) return undefined;
    const text = Buffer.from(read.value).toString('base64');
    await limit?.pass(text.length);
    return text;
  }

  async #sendContent(stream: ByteStream, hash: ContentHash, files: Outputs['entries']): Promise<void> {
    const path = await this.#options.store.pathOf(hash);
    if (path === null || !filesOf(files).some((file) => file.hash === hash))
      throw malformed('a wish for a content that was not offered');
    for await (const chunk of createReadStream(path, { highWaterMark: chunkBytesMax }))
      await stream.write(chunk as Uint8Array);
  }
}

/**
 * Takes the outputs of an attempt of this machine's own job in: they are in the store, and stay there until they lie in
 * their folder, whatever happens to this machine. Throws what the disk answers.
 */
export async function takeIn(
  { store, records, replica }: Pick<CourierOptions, 'store' | 'records' | 'replica'>,
  { manifest, key, spec, submitter }: Pick<AttemptWork, 'manifest' | 'key' | 'spec' | 'submitter'>,
  { entries, remarks }: Outputs,
  hold: ContentHold,
): Promise<OutputSummary> {
  const name = attemptName(key.index, numberOf(replica.state().tasks, key));
  const summary = sizeOf(entries);
  const owner = spec.private === true ? submitter : null;
  const record = await records.read(manifest);
  if (record?.listsResults === true || (record?.listsFew === true && entries.length <= fewMax)) {
    await records.noteReceived(manifest, name, { list: entries, remarks });
    return { manifest: listHash(entries, owner), ...summary };
  }
  const list = await storeList(store, entries, { owner, hold });
  await records.noteReceived(manifest, name, { list, remarks });
  return { manifest: list, ...summary };
}

/** Stores the document that lists the outputs of an attempt. `owner`: of a private job. Throws what the disk answers. */
export async function storeList(
  store: ContentStore,
  entries: Outputs['entries'],
  { owner, hold }: { readonly owner: NodeId | null; readonly hold: ContentHold },
): Promise<ContentHash> {
  return valueOf(await store.putBytes(listText(entries, owner), hold)).hash;
}

/** Null where the files lie in several, or there are none. */
export function onlyContentOf(entries: Outputs['entries']): ContentHash | null {
  const [only = null, other] = new Set(filesOf(entries).map((file) => file.hash));
  return other === undefined ? only : null;
}

function listText(entries: Outputs['entries'], owner: NodeId | null): Uint8Array {
  const files = entriesDocument(entries);
  return Buffer.from(owner === null ? JSON.stringify(files) : privateList(owner, { files }));
}

export const listHash = (entries: Outputs['entries'], owner: NodeId | null): ContentHash =>
  contentHash(createHash('sha256').update(listText(entries, owner)).digest('hex'));

/** What an offer may say in words. */
const remarksMax = 20;
const remarkCharsMax = 1_000;

/** Machines of earlier versions send none. */
export const checkedRemarks = (value: unknown): readonly string[] =>
  (Array.isArray(value) ? value : [])
    .filter((remark) => typeof remark === 'string')
    .slice(0, remarksMax)
    .map((remark) => remark.slice(0, remarkCharsMax));

export function attemptKeyOf(value: unknown): AttemptKey | null {
  if (!isRecord(value)) return null;
  const { job, index, attempt, token } = value;
  const whole = [job, index, attempt, token].every(
    (part) => typeof part === 'number' && Number.isSafeInteger(part) && part >= 0,
  );
  return whole ? ({ job, index, attempt, token } as AttemptKey) : null;
}

/** Null when the submitter asks to come again later. */
function wantedOf(message: unknown): readonly ContentHash[] | null {
  if (!isRecord(message)) throw malformed('no answer to an offer');
  if (message['again'] === true) return null;
  if (typeof message['refused'] === 'string')
    throw new FailureError(
      fail('precondition-failed', `The submitter refused the outputs: ${message['refused'].slice(0, 300)}`).failure,
    );
  const wanted = message['wanted'];
  if (!Array.isArray(wanted) || !wanted.every((hash) => typeof hash === 'string'))
    throw malformed('an answer without wishes');
  return wanted.map((hash: string) => contentHash(hash));
}

function summaryOf(message: unknown): OutputSummary {
  if (!isRecord(message)) throw malformed('no receipt for the outputs');
  const { manifest, fileCount, bytes } = message;
  if (typeof manifest !== 'string' || typeof fileCount !== 'number' || typeof bytes !== 'number')
    throw malformed('a receipt that is none');
  return { manifest: contentHash(manifest), fileCount, bytes };
}
