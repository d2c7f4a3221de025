import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { deferredMs } from '../../../shared/domain/created-files.ts';
import { failureIn, valueOf } from '../../../shared/domain/failure.ts';
import { contentHash, nodeId, type ContentHash, type JobId, type NodeId } from '../../../shared/domain/ids.ts';
import type { AttemptKey, OutputSummary } from '../../core/tasks/commands.ts';
import { attemptWith } from '../../core/tasks/job.ts';
import { isLong } from '../../core/tasks/long-jobs.ts';
import type { Clock } from '../../ports/clock.ts';
import type { ContentHold, ContentStore } from '../../ports/content-store.ts';
import type { Logger } from '../../ports/logger.ts';
import type { ByteStream, ByteStreams } from '../../ports/streams.ts';
import { unfinishedSuffix, writeFileAtomically } from '../../swarm/atomic-file.ts';
import type { AttemptWork } from '../common/attempt-work.ts';
import { keptIn } from '../common/folder-entries.ts';
import { letGoSoon } from '../common/keeping-times.ts';
import { parseJson } from '../common/node-record.ts';
import { isRecord, malformed, StreamReader, writeMessage } from '../common/stream-messages.ts';
import type { Replica } from '../log/replica.ts';
import { outputFilesMax, type Outputs } from './attempt-folder.ts';
import type { ContentExchange } from './content-exchange.ts';
import { attemptKeyOf, checkedRemarks, deliveriesAtOnce, storeList } from './courier.ts';
import { readOutputList } from './manifest.ts';
import { bytesOf, checkedEntries, entriesDocument, filesOf, isHash, sizeOf } from './staged-entries.ts';
import { askToKeep, whileComing } from '../common/still-coming.ts';

const service = 'keep-results';
const requestService = 'send-results';
/** Other machines that have the results of a task, too, before it counts as done. */
const copiesWanted = 2;
/** Between looks whether somebody is back. */
const lookMs = 1_000;
const messageBytesMax = 64 * 1_024;
/** Whoever has not been back for so long gets them no more. */
export const keptResultMsMax = 30 * 24 * 3_600_000;

/** What an attempt brought, while its submitter does not have it. */
interface KeptResult {
  readonly key: AttemptKey;
  readonly submitter: NodeId;
  readonly list: ContentHash;
  readonly remarks: readonly string[];
  /** When it was made, by the clock of people. */
  readonly madeAt: number;
  /** It is not offered until the submitter asks for it. */
  readonly isDeferred?: boolean;
}

export interface KeptResultsOptions {
  readonly home: string;
  readonly store: ContentStore;
  readonly exchange: ContentExchange;
  readonly streams: ByteStreams;
  readonly replica: Replica;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Whether the disk has room for so many bytes of others. */
  readonly takes: (bytes: number) => Promise<boolean>;
  /** No more results are deferred while those that already are take this much. */
  readonly deferredBytesMax: () => number;
  /** Who is to have the results of a task as well, the first choice first. */
  readonly heirsOf: (key: AttemptKey) => readonly NodeId[];
  readonly isRemoved?: (node: NodeId) => boolean;
  /** Called when the amount that waits here has changed. */
  readonly changed?: () => void;
  /** Whether the submitter is back and has heard how its job went on. */
  readonly isHome: (job: JobId) => boolean;
  /** Answers null when it is to be asked again. Throws `precondition-failed` when the submitter has no use for them. */
  readonly offer: (
    to: Pick<AttemptWork, 'key' | 'submitter'>,
    outputs: Outputs,
    signal: AbortSignal,
  ) => Promise<OutputSummary | null>;
}

/**
 * Results that their submitter does not have yet. Those of tasks that went on while it was away stay on several disks until it is
 * back. Large ones that no pattern asked for are deferred: they stay on this disk until it asks, or their time is up.
 */
export class KeptResults {
  readonly #options: KeptResultsOptions;
  readonly #kept = new Map<
    string,
    { readonly result: KeptResult; readonly hold: ContentHold; readonly bytes: number }
  >();
  readonly #bytes = { waiting: 0, deferred: 0 };
  #lastError = '';
  readonly #stopping = new AbortController();
  #cancel: (() => void) | null = null;

  constructor(options: KeptResultsOptions) {
    this.#options = options;
    options.streams.handle(service, (stream) =>
      this.#take(stream).catch((error: unknown) => {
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

  /** What waits here, and why the last offer to a submitter that is back failed; empty if none did. */
  get waiting(): { readonly tasks: number; readonly bytes: number; readonly lastError: string } {
    return { tasks: this.#kept.size, bytes: this.#bytes.waiting + this.#bytes.deferred, lastError: this.#lastError };
  }

  /** What an earlier run of this machine has promised to keep. Throws a FailureError of the disk. */
  async open(): Promise<void> {
    const { home, logger } = this.#options;
    const names = await keptIn(home);
    for (const name of names.filter((each) => !each.endsWith(unfinishedSuffix)))
      try {
        const result = resultIn(parseJson(await readFile(join(home, name), 'utf8')));
        if (result === null) throw new Error('the file is damaged');
        await this.#hold(result);
      } catch (error) {
        logger.warn('results of a machine that is away are lost here', { name, reason: String(error) });
      }
    this.#look();
  }

  stop(): void {
    this.#stopping.abort();
    this.#cancel?.();
  }

  /** Resolves once this disk has them, and those of two others where there are any. Throws a FailureError of the disk. */
  async keep(
    { key, submitter, spec, taskCount }: AttemptWork,
    outputs: Outputs,
    hold: ContentHold,
    isDeferred = false,
  ): Promise<OutputSummary> {
    const { remarks } = outputs;
    // As it will be read, so that the submitter finds the same list.
    const entries = checkedEntries(JSON.parse(JSON.stringify(entriesDocument(outputs.entries))), outputFilesMax) ?? [];
    const isPrivate = spec.private === true;
    const list = await storeList(this.#options.store, entries, { owner: isPrivate ? submitter : null, hold });
    const result = { key, submitter, list, remarks, madeAt: this.#options.clock.wall(), isDeferred };
    await this.#note(result);
    // The log has no hashes of a long job's results, so its submitter could not verify a copy.
    if (!isDeferred && !isPrivate && !isLong({ taskCount })) await this.#copy(result);
    return { manifest: list, ...sizeOf(entries) };
  }

  /** Keeps results until the submitter asks for them. Null where too much is kept that way already. */
  async defer(work: AttemptWork, outputs: Outputs, hold: ContentHold): Promise<OutputSummary | null> {
    return this.#bytes.deferred < this.#options.deferredBytesMax() ? this.keep(work, outputs, hold, true) : null;
  }

  /** Asks a worker to send the deferred results of a job of this machine. False if it has none; throws if it is unreachable. */
  request(worker: NodeId, job: JobId, signal: AbortSignal): Promise<boolean> {
    return askToKeep(this.#options.streams, worker, requestService, { job }, signal);
  }

  async #answerRequest(stream: ByteStream): Promise<void> {
    const request = await new StreamReader(stream).message(messageBytesMax);
    if (!isRecord(request)) throw malformed('a request without a job');
    const results = [...this.#kept.values()]
      .map(({ result }) => result)
      .filter(({ key, submitter }) => key.job === request['job'] && submitter === stream.peer);
    for (const result of results) if (result.isDeferred === true) await this.#note({ ...result, isDeferred: false });
    await writeMessage(stream, { kept: results.length > 0 });
    await stream.closeWrite();
  }

  async #copy(result: KeptResult): Promise<void> {
    const { heirsOf, streams, logger } = this.#options;
    const { signal } = this.#stopping;
    let copies = 0;
    for (const heir of heirsOf(result.key)) {
      if (copies === copiesWanted || signal.aborted) return;
      const isTaken = await askToKeep(streams, heir, service, result, signal).catch((error: unknown) => {
        logger.debug('results were not copied', { heir, reason: String(error) });
        return false;
      });
      if (isTaken) copies += 1;
    }
  }

  async #take(stream: ByteStream): Promise<void> {
    const { clock, replica, store } = this.#options;
    const result = resultIn(await new StreamReader(stream).message(messageBytesMax));
    if (result === null) throw malformed('results that are none');
    const task = replica.state().tasks.task(result.key.job, result.key.index);
    const isTheirs = attemptWith(task, result.key)?.node === stream.peer;
    const hold = store.hold();
    try {
      const isKept =
        isTheirs && (await whileComing(stream, clock, (signal) => this.#fetch(result, stream.peer, hold, signal)));
      if (isKept) await this.#note(result);
      await writeMessage(stream, { kept: isKept });
      await stream.closeWrite();
    } finally {
      hold.release();
    }
  }

  async #fetch({ list }: KeptResult, from: NodeId, hold: ContentHold, signal: AbortSignal): Promise<boolean> {
    const { exchange, store, takes } = this.#options;
    const options = { sources: () => [from], signal };
    hold.keep([list]);
    valueOf(await exchange.fetch([list], { ...options, isLittle: true }));
    const files = filesOf(await readOutputList(store, list));
    if (!(await takes(bytesOf(files)))) return false;
    hold.keep(files.map(({ hash }) => hash));
    const lengths = new Map(files.map(({ hash, bytes }) => [hash, bytes]));
    valueOf(await exchange.fetch([...lengths.keys()], { ...options, lengths }));
    return true;
  }

  /** On disk when it resolves. */
  async #note(result: KeptResult): Promise<void> {
    valueOf(await writeFileAtomically(this.#pathOf(result), JSON.stringify(result)));
    await this.#hold(result);
    this.#look();
  }

  async #hold(result: KeptResult): Promise<void> {
    const { store } = this.#options;
    const files = filesOf(await readOutputList(store, result.list));
    const [hold, bytes] = [store.hold(), bytesOf(files)];
    hold.keep([result.list, ...files.map(({ hash }) => hash)]);
    this.#release(result);
    this.#kept.set(nameOf(result), { result, hold, bytes });
    this.#bytes[result.isDeferred === true ? 'deferred' : 'waiting'] += bytes;
    this.#options.changed?.();
  }

  #release(result: KeptResult): void {
    const kept = this.#kept.get(nameOf(result));
    kept?.hold.release();
    this.#bytes[kept?.result.isDeferred === true ? 'deferred' : 'waiting'] -= kept?.bytes ?? 0;
    this.#kept.delete(nameOf(result));
  }

  #look(): void {
    if (this.#cancel !== null || this.#kept.size === 0 || this.#stopping.signal.aborted) return;
    this.#cancel = this.#options.clock.setTimer(lookMs, () => {
      void this.#bringHome().finally(() => {
        this.#cancel = null;
        this.#look();
      });
    });
  }

  async #bringHome(): Promise<void> {
    const { isHome, isRemoved, clock, logger } = this.#options;
    const results = [...this.#kept.values()].values();
    const lane = async (): Promise<void> => {
      for (const { result } of results) {
        const isDeferred = result.isDeferred === true;
        const isExpired = clock.wall() - result.madeAt > (isDeferred ? deferredMs : keptResultMsMax);
        const isOver = isExpired || isRemoved?.(result.submitter) === true;
        if (isOver || (!isDeferred && isHome(result.key.job) && (await this.#isDone(result))))
          await this.#forget(result).catch((error: unknown) =>
            logger.warn('results that got home leave files behind', { job: result.key.job, reason: String(error) }),
          );
      }
    };
    await Promise.all(Array.from({ length: deliveriesAtOnce }, lane));
  }

  /** Whether the submitter has the results, or wants no others than it has. */
  async #isDone(result: KeptResult): Promise<boolean> {
    const { store, offer, logger } = this.#options;
    try {
      const entries = await readOutputList(store, result.list);
      return (await offer(result, { entries, remarks: result.remarks }, this.#stopping.signal)) !== null;
    } catch (error) {
      logger.debug('results did not get home yet', { job: result.key.job, reason: String(error) });
      const { code, message } = failureIn(error);
      this.#lastError = message;
      return code === 'precondition-failed';
    }
  }

  async #forget(result: KeptResult): Promise<void> {
    const { store } = this.#options;
    this.#release(result);
    this.#lastError = '';
    this.#options.changed?.();
    await rm(this.#pathOf(result), { force: true });
    const files = filesOf(await readOutputList(store, result.list));
    await letGoSoon(
      store,
      files.map(({ hash }) => hash),
    );
  }

  #pathOf(result: KeptResult): string {
    return join(this.#options.home, nameOf(result));
  }
}

const nameOf = ({ key: { job, index, attempt, token } }: KeptResult): string => `${job}.${index}.${attempt}.${token}`;

function resultIn(value: unknown): KeptResult | null {
  if (!isRecord(value)) return null;
  const { submitter, list, remarks, madeAt } = value;
  const key = attemptKeyOf(value['key']);
  if (key === null || typeof submitter !== 'string' || !isHash(list) || typeof madeAt !== 'number') return null;
  const isDeferred = value['isDeferred'] === true;
  return {
    key,
    submitter: nodeId(submitter),
    list: contentHash(list),
    remarks: checkedRemarks(remarks),
    madeAt,
    isDeferred,
  };
}
