import { outputPatterns } from '../../../shared/domain/created-files.ts';
import { readableName } from '../../../shared/domain/file-names.ts';
import { failureIn, unlessFailure, valueOf } from '../../../shared/domain/failure.ts';
import type { ContentHash, JobId, NodeId } from '../../../shared/domain/ids.ts';
import type { StagedEntry, StagedFile, TaskItem } from '../../../shared/domain/task.ts';
import type { AttemptKey } from '../../core/tasks/commands.ts';
import type { Clock } from '../../ports/clock.ts';
import type { ContentStore } from '../../ports/content-store.ts';
import type { Logger } from '../../ports/logger.ts';
import type { ByteStream, ByteStreams } from '../../ports/streams.ts';
import { isDiskFailure } from '../common/file-failure.ts';
import { outputFilesMax } from './attempt-folder.ts';
import { askedOutputs } from './asked-outputs.ts';
import { isBrought } from './delivery.ts';
import { IncomingRoom } from './incoming-room.ts';
import type { KeptTails } from './kept-tails.ts';
import type { Manifests } from './manifests.ts';
import type { RateLimit } from './rate-limit.ts';
import { bytesOf, checkedEntries, filesOf } from './staged-entries.ts';
import {
  attemptKeyOf,
  checkedRemarks,
  collectMessageBytesMax,
  collectService,
  deliveriesAtOnce,
  enclosedBytesMax,
  listHash,
  onlyContentOf,
  takeIn,
} from './courier.ts';
import { Gates } from '../common/concurrency.ts';
import { bytesText } from '../../../shared/domain/sizes.ts';
import { attemptWith, isOpen, type Job } from '../../core/tasks/job.ts';
import { whileComing } from '../common/still-coming.ts';
import type { Transfers } from './transfers.ts';
import type { ContentExchange } from './content-exchange.ts';
import { takesTrees } from './storing.ts';
import type { Replica } from '../log/replica.ts';
import { isRecord, malformed, StreamReader, writeMessage } from '../common/stream-messages.ts';
import { attemptName, numberOf } from './attempt-numbers.ts';
import { itemOf } from './long-list.ts';
import type { SubmissionRecords } from './submission-records.ts';
import { checkedTail, tailMessageBytesMax, tailService } from './tail-messages.ts';

/** Of what nobody asked for, so much is named. */
const strangeNamesMax = 3;
const strangeNameCharsMax = 100;

/**
 * Offers of one machine that are looked at together; others of it wait. Twice what it makes at once: some may have broken off at
 * its end only.
 */
export const offersAtOnce = 2 * deliveriesAtOnce;

/** How long an offer waits for the log to name it. */
const catchUpMs = 1_000;
/** The same for the list of its tasks. */
const listMs = 20_000;

export interface CollectorOptions {
  readonly self: NodeId;
  readonly tails: KeptTails;
  readonly replica: Replica;
  readonly store: ContentStore;
  readonly exchange: ContentExchange;
  readonly transfers: Transfers;
  readonly records: SubmissionRecords;
  readonly manifests: Manifests;
  readonly streams: ByteStreams;
  readonly clock: Clock;
  readonly logger: Logger;
  /** How fast files may come to this machine. */
  readonly limit?: Pick<RateLimit, 'pass'>;
  /** Whether the disk has room for so many bytes of others. */
  readonly takes: (bytes: number) => Promise<boolean>;
  /** Told why the results of a job are not taken in yet; empty once they are. */
  readonly waits: (job: JobId, reason: string) => void;
  /** Called when the results of an attempt are on this disk. */
  readonly received?: (key: AttemptKey) => void;
}

type Verdict =
  /** `list`: what its task ended with while this machine was away; null while it has not ended. */
  | ({ readonly type: 'ours'; readonly list: ContentHash | null } & Pick<Job, 'manifest' | 'spec'>)
  | { readonly type: 'again' }
  | { readonly type: 'refused'; readonly reason: string };

/**
 * Takes in what the attempts of this machine's own jobs bring back. An open attempt is delivered by its own machine; one that
 * ended while this machine was away, by any that has the results which the log names.
 */
export class Collector {
  readonly #options: CollectorOptions;
  /** A list of outputs may be long, and is in memory until they are here. */
  readonly #offers = new Gates(offersAtOnce);
  readonly #room: IncomingRoom;

  constructor(options: CollectorOptions) {
    this.#options = options;
    this.#room = new IncomingRoom(options);
    options.streams.handle(collectService, (stream) =>
      this.#guarded(stream, () => this.#offers.run(stream.peer, () => this.#collect(stream))),
    );
    options.streams.handle(tailService, (stream) => this.#guarded(stream, () => this.#takeTails(stream)));
  }

  async #guarded(stream: ByteStream, work: () => Promise<void>): Promise<void> {
    try {
      await work();
    } catch (error) {
      this.#options.logger.debug('a delivery failed', { peer: stream.peer, reason: String(error) });
      stream.abort('the delivery failed');
    }
  }

  async #collect(stream: ByteStream): Promise<void> {
    const reader = new StreamReader(stream);
    const offer = await reader.message(collectMessageBytesMax);
    const key = isRecord(offer) ? attemptKeyOf(offer['key']) : null;
    const offered = isRecord(offer) ? checkedEntries(offer['files'], outputFilesMax) : null;
    if (!isRecord(offer) || key === null || offered === null) throw malformed('an offer that is none');
    await this.#caughtUp(key);
    const judged = this.#compared(this.#judge(key, stream.peer, true), offered);
    const verdict = await this.#withItem(judged, key, stream.peer);
    if (verdict.type !== 'ours') {
      await writeMessage(stream, verdict.type === 'again' ? { again: true } : { refused: verdict.reason });
      await stream.closeWrite();
      return;
    }
    const { manifest, spec, item, list } = verdict;
    const name = attemptName(key.index, numberOf(this.#options.replica.state().tasks, key));
    if (list !== null && (await this.#options.records.read(manifest))?.received.has(name) === true) {
      await writeMessage(stream, { wanted: [] });
      await writeMessage(stream, { manifest: list, fileCount: offered.length, bytes: bytesOf(offered) });
      return stream.closeWrite();
    }
    const { asked: files, strange } = askedOutputs(offered, outputPatterns(spec), item);
    const remarks = [...strangeWords(key, strange), ...checkedRemarks(offer['remarks'])];
    const hold = this.#options.store.hold();
    try {
      hold.keep(filesOf(files).map((file) => file.hash));
      const taken = await this.#room.use(filesOf(files), async (arrived) => {
        this.#options.waits(key.job, '');
        if (await this.#takeEnclosed(offer['enclosed'], files)) await writeMessage(stream, { wanted: [] });
        else if (takesTrees(this.#options.replica.state().levels.level)) await this.#fetch(stream, key, files, arrived);
        else await this.#takeRaw(stream, reader, files);
        return takeIn(
          this.#options,
          { manifest, key, spec, submitter: this.#options.self },
          { entries: files, remarks },
          hold,
        );
      });
      if (taken === null) this.#options.waits(key.job, waitingWords(key, files));
      else this.#options.received?.(key);
      await writeMessage(stream, taken ?? { again: true });
      await stream.closeWrite();
    } catch (error) {
      const failure = failureIn(error);
      if (isDiskFailure(failure)) this.#options.waits(key.job, failure.message);
      throw error;
    } finally {
      hold.release();
    }
  }

  /** Several machines may have what a task brought while this one was away. It is what whoever ran it has said, or nothing. */
  #compared(verdict: Verdict, offered: readonly StagedEntry[]): Verdict {
    if (verdict.type !== 'ours' || verdict.list === null) return verdict;
    const list = listHash(offered, verdict.spec.private === true ? this.#options.self : null);
    return list === verdict.list ? verdict : { type: 'refused', reason: 'the task has brought something else' };
  }

  /** What an attempt may bring depends on its task. Whoever ran it has the list of tasks, should it be lost here. */
  async #withItem(
    verdict: Verdict,
    { index }: AttemptKey,
    worker: NodeId,
  ): Promise<(Verdict & { readonly type: 'ours'; readonly item: TaskItem }) | Exclude<Verdict, { type: 'ours' }>> {
    if (verdict.type !== 'ours') return verdict;
    const { manifests, exchange } = this.#options;
    const { manifest } = verdict;
    const fetching = () => ({ sources: () => [worker], signal: AbortSignal.timeout(listMs) });
    const list =
      (await manifests.read(manifest)) ??
      (await manifests.fetch(manifest, exchange, fetching()).catch(unlessFailure(null)));
    const item = list === null ? undefined : itemOf(list, index);
    return item === undefined
      ? { type: 'refused', reason: 'the list of its tasks is lost there' }
      : { ...verdict, item };
  }

  /** False where nothing came with the offer, or not what these files are in: they are fetched then. */
  async #takeEnclosed(enclosed: unknown, files: readonly StagedEntry[]): Promise<boolean> {
    const hash = onlyContentOf(files);
    if (hash === null || typeof enclosed !== 'string') return false;
    const { store, limit } = this.#options;
    const bytes = Buffer.from(enclosed, 'base64');
    if (bytes.length > enclosedBytesMax) return false;
    await limit?.pass(enclosed.length);
    return (await store.putBytes(bytes, undefined, hash)).ok;
  }

  /** Takes the contents as any other, from the machine that offers them, and tells it from time to time that they are coming. */
  async #fetch(
    stream: ByteStream,
    key: AttemptKey,
    files: readonly StagedEntry[],
    came: (bytes: number) => void,
  ): Promise<void> {
    const { exchange, clock, transfers } = this.#options;
    await writeMessage(stream, { wanted: [] });
    const hashes = filesOf(files).map((file) => file.hash);
    const transfer = transfers.begin(key, bytesOf(files));
    const arrived = (bytes: number): void => {
      transfer.arrived(bytes);
      came(bytes);
    };
    const lengths = new Map(filesOf(files).map((file) => [file.hash, file.bytes]));
    const sources = (): readonly NodeId[] => [stream.peer];
    const fetched = await whileComing(stream, clock, (signal) =>
      exchange.fetch(hashes, { sources, signal, arrived, lengths, givesUp: isDiskFailure }),
    ).finally(() => transfer.end());
    valueOf(fetched);
  }

  /** From machines of before feature level 4 the bytes come on the same stream. */
  async #takeRaw(stream: ByteStream, reader: StreamReader, files: readonly StagedEntry[]): Promise<void> {
    const wanted = await this.#missing(files);
    await writeMessage(stream, { wanted: wanted.map((file) => file.hash) });
    for (const { hash, bytes } of wanted)
      valueOf(await this.#options.store.putStream({ hash, bytes }, reader.bytes(bytes)));
  }

  async #missing(files: readonly StagedEntry[]): Promise<readonly StagedFile[]> {
    const byHash = new Map(filesOf(files).map((file) => [file.hash, file]));
    return [...(await this.#options.store.missing(byHash.keys()))].flatMap((hash) => byHash.get(hash) ?? []);
  }

  async #takeTails(stream: ByteStream): Promise<void> {
    const message = await new StreamReader(stream).message(tailMessageBytesMax);
    const more: readonly unknown[] = isRecord(message) && Array.isArray(message['more']) ? message['more'] : [];
    const tails = [message, ...more].map((said) => {
      const key = isRecord(said) ? attemptKeyOf(said['key']) : null;
      if (key === null || !isRecord(said)) throw malformed('a tail that is none');
      const attempt = numberOf(this.#options.replica.state().tasks, key);
      return { key: { ...key, attempt }, tail: checkedTail(said), verdict: this.#judge(key, stream.peer, false).type };
    });
    const isEarly = tails.some(({ verdict }) => verdict === 'again');
    await this.#options.tails.keep(tails.filter(({ verdict }) => verdict === 'ours'));
    await writeMessage(stream, isEarly ? { again: true } : { taken: tails.length });
    await stream.closeWrite();
  }

  /** The worker is often a moment ahead in the log: waiting for that moment is quicker than being asked again. */
  #caughtUp(key: AttemptKey): Promise<void> {
    const { replica, clock } = this.#options;
    if (replica.hasReached(key)) return Promise.resolve();
    return new Promise((resolve) => {
      const stop = (): void => {
        unsubscribe();
        cancel();
        resolve();
      };
      const unsubscribe = replica.onJobEvent(() => (replica.hasReached(key) ? stop() : undefined));
      const cancel = clock.setTimer(catchUpMs, stop);
    });
  }

  #judge(key: AttemptKey, from: NodeId, isResult: boolean): Verdict {
    const { replica, self } = this.#options;
    // The worker may be ahead of this machine in the log.
    if (!replica.hasReached(key)) return { type: 'again' };
    const job = replica.state().tasks.job(key.job);
    const task = replica.state().tasks.task(key.job, key.index);
    if (job === null || task === null || job.submitter !== self)
      return { type: 'refused', reason: 'it is no job of this machine' };
    const attempt = attemptWith(task, key);
    if (attempt === undefined) return { type: 'refused', reason: 'the attempt is not of that machine' };
    const counts = isOpen(attempt) || (attempt === task.attempts.at(-1) && isBrought(task));
    if (isResult && !counts) return { type: 'refused', reason: 'the attempt is over' };
    const list = isResult ? (task.outputs?.manifest ?? null) : null;
    if (attempt.node === from || list !== null) return { type: 'ours', manifest: job.manifest, spec: job.spec, list };
    // A copy can only be verified once the log has the hash of the results.
    return isResult && isOpen(attempt)
      ? { type: 'again' }
      : { type: 'refused', reason: 'the attempt is not of that machine' };
  }
}

/** Said by this machine, so that nobody can bring what was not asked for and keep quiet about it. */
function strangeWords({ job, index }: AttemptKey, strange: readonly StagedEntry[]): readonly string[] {
  if (strange.length === 0) return [];
  const names = strange.slice(0, strangeNamesMax).map(({ path }) => readableName(path).slice(0, strangeNameCharsMax));
  const more = strange.length > names.length ? ` and ${strange.length - names.length} more` : '';
  return [`Task ${job}.${index} brought what the job did not ask for, which was left out: ${names.join(', ')}${more}.`];
}

const waitingWords = ({ job, index }: AttemptKey, files: readonly StagedEntry[]): string =>
  `Task ${job}.${index} brings ${bytesText(bytesOf(files))}: free some space on this disk for it.`;
