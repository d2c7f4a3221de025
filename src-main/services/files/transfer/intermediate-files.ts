import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import * as z from 'zod/mini';
import { FailureError, fail, unwrapResult } from '../../../../shared/domain/failure.ts';
import { contentHash, jobId, type ContentHash, type JobId, type NodeId } from '../../../../shared/domain/ids.ts';
import type { StagedEntry, TaskKey } from '../../../../shared/domain/task.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { mayReadJob, type Job } from '../../../core/tasks/job.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { BlobPin, ContentStore } from '../../../ports/content-store.ts';
import type { Logger } from '../../../ports/logger.ts';
import type { ByteStream, ByteStreams } from '../../../ports/streams.ts';
import type { AttemptWork } from '../../common/attempt-work.ts';
import { ConcurrencyLimiter } from '../../common/concurrency.ts';
import { EarliestTimer } from '../../common/earliest-timer.ts';
import { listStateFolder } from '../../common/folder-entries.ts';
import { parseJson } from '../../common/node-record.ts';
import { queryPeer, queryPeerOrNull } from '../../common/peer-query.ts';
import { expireSoon } from '../../common/retention-periods.ts';
import { StreamReader, writeMessage } from '../../common/stream-messages.ts';
import { requestRemoteCopy, withTransferKeepAlive } from '../../common/transfer-keepalive.ts';
import { readOutputList } from '../manifests/manifest-codec.ts';
import { filesOf } from '../manifests/staged-entries.ts';
import { asReceived, storeResultList } from '../results/result-uploader.ts';
import type { BlobExchange } from './blob-exchange.ts';
import { fetchListedFiles } from './fetch-listed-files.ts';
import type { Replica } from '../../replica/replica.ts';
import { temporaryFileSuffix, writeFileAtomically } from '../../../swarm/atomic-file.ts';

const service = 'held-files';
const messageBytesMax = 64 * 1_024;
const queryMs = 3_000;
const sweepMs = 30_000;
const dayMs = 24 * 3_600_000;
/** How long files are held after their job has ended, so that failed tasks and later steps can be retried. */
const afterEndMs = 7 * dayMs;
const unknownJobMs = 30 * dayMs;

const hashSchema = z.pipe(z.string().check(z.regex(/^[0-9a-f]{64}$/)), z.transform(contentHash));
const jobSchema = z.pipe(z.int(), z.transform(jobId));

const heldSetSchema = z.object({
  kind: z.enum(['checkpoint', 'intermediate']),
  job: jobSchema,
  index: z.int().check(z.gte(0)),
  /** The blob that lists the files. */
  list: hashSchema,
  /** The run time that a checkpoint embodies, over all attempts. The one with the most work wins, whatever the clocks say. */
  workMs: z.number(),
  madeAt: z.number(),
});
export type HeldSet = z.infer<typeof heldSetSchema>;

const requestSchema = z.discriminatedUnion('ask', [
  z.object({ ask: z.literal('hold'), set: heldSetSchema }),
  z.object({ ask: z.literal('checkpoint'), job: jobSchema, index: z.int() }),
  z.object({ ask: z.literal('release'), jobs: z.array(jobSchema) }),
]);

export interface IntermediateFilesOptions {
  readonly self: NodeId;
  readonly home: string;
  readonly store: ContentStore;
  readonly exchange: BlobExchange;
  readonly streams: ByteStreams;
  readonly replica: Pick<Replica, 'state'>;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Whether the disk has space for `bytes` from other machines. */
  readonly takes: (bytes: number) => Promise<boolean>;
  /** The reachable members other than observers, those that could run the job first. */
  readonly holdersFor: (job: JobId) => readonly NodeId[];
}

/**
 * Files that a task leaves for other tasks instead of for its submitter: checkpoints, and the intermediate results of a
 * workflow. They stay in the stores of the worker and of other machines until they are no longer needed.
 */
export class IntermediateFiles {
  readonly #options: IntermediateFilesOptions;
  readonly #held = new Map<
    string,
    { readonly set: HeldSet; readonly pin: BlobPin; readonly blobs: readonly ContentHash[] }
  >();
  /** Keeps the records on disk in the same order as the changes in memory. */
  readonly #writing = new ConcurrencyLimiter(1);
  readonly #sweep: EarliestTimer;

  constructor(options: IntermediateFilesOptions) {
    this.#options = options;
    this.#sweep = new EarliestTimer(options.clock, () => void this.#dropAll((set) => this.#isObsolete(set)));
    options.streams.handle(service, (stream) =>
      this.#serve(stream).catch((error: unknown) => {
        options.logger.debug('a request about held files failed', { peer: stream.peer, reason: String(error) });
        stream.abort('the request failed');
      }),
    );
  }

  /** Pins what an earlier run promised to hold. Throws a FailureError on disk errors. */
  async open(): Promise<void> {
    const { home, logger } = this.#options;
    for (const name of await listStateFolder(home))
      try {
        if (!name.endsWith(temporaryFileSuffix))
          await this.#pin(heldSetSchema.parse(parseJson(await readFile(join(home, name), 'utf8'))));
      } catch (error) {
        logger.warn('files held for a task are lost here', { name, reason: String(error) });
      }
  }

  stop(): void {
    this.#sweep.stop();
  }

  /**
   * Holds stored files here, and on up to `copies` other machines. Returns the hash of their list. Throws a FailureError
   * on local disk errors.
   */
  async put(
    { key, spec, submitter }: AttemptWork,
    entries: readonly StagedEntry[],
    options: Pick<HeldSet, 'kind' | 'workMs'> & {
      readonly copies: number;
      readonly hold: BlobPin;
      readonly signal: AbortSignal;
    },
  ): Promise<ContentHash> {
    const { store, streams, clock, holdersFor, logger } = this.#options;
    const { kind, workMs, hold, signal } = options;
    const list = await storeResultList(store, asReceived(entries), {
      owner: spec.private === true ? submitter : null,
      hold,
    });
    const set = { kind, job: key.job, index: key.index, list, workMs, madeAt: clock.wall() };
    await this.#keep(set);
    let wanted = options.copies;
    for (const node of holdersFor(key.job).filter((other) => this.#mayRead(key.job, other))) {
      if (wanted === 0 || signal.aborted) break;
      const isCopied = await requestRemoteCopy(streams, node, service, { ask: 'hold', set }, signal).catch(
        (error: unknown) => logger.debug('a machine did not take a copy', { node, reason: String(error) }),
      );
      if (isCopied === true) wanted -= 1;
    }
    return list;
  }

  /** Fetches the most advanced checkpoint of a task that any reachable machine has; null if none has one. */
  async latestCheckpoint(
    { job, index }: TaskKey,
    hold: BlobPin,
    signal: AbortSignal,
  ): Promise<{ readonly entries: readonly StagedEntry[]; readonly workMs: number } | null> {
    const { self, streams, holdersFor, store } = this.#options;
    const query = {
      service,
      question: { ask: 'checkpoint', job, index },
      withinMs: queryMs,
      bytesMax: messageBytesMax,
    };
    const answers = await Promise.all(
      holdersFor(job).map(async (node) => {
        const answer = await queryPeer(streams, node, query);
        return { node, set: answer.ok ? heldSetSchema.safeParse(answer.value['set']).data : undefined };
      }),
    );
    const [best] = [{ node: self, set: this.#checkpointOf({ job, index }) }, ...answers]
      .flatMap(({ node, set }) => (set === undefined ? [] : { node, ...set }))
      .sort((one, other) => other.workMs - one.workMs);
    if (best === undefined) return null;
    if (best.node !== self && !(await fetchListedFiles(this.#options, best.list, best.node, hold, signal)))
      throw new FailureError(fail('disk-full', msg('run.noSpaceForState')).failure);
    return { entries: await readOutputList(store, best.list), workMs: best.workMs };
  }

  /** Reads a list of intermediate results without fetching the files. Throws a FailureError if no holder is reachable. */
  async readList(job: JobId, list: ContentHash, signal: AbortSignal): Promise<readonly StagedEntry[]> {
    const { exchange, holdersFor, store } = this.#options;
    const givesUp = (_: unknown, stalledMs: number): boolean => stalledMs > queryMs;
    unwrapResult(await exchange.fetch([list], { sources: () => holdersFor(job), isLittle: true, givesUp, signal }));
    return readOutputList(store, list);
  }

  /** Lets go of the intermediate results of this machine's jobs. Holders that are away keep theirs until they expire. */
  async release(jobs: readonly JobId[]): Promise<void> {
    const { self, streams, holdersFor } = this.#options;
    const holders = jobs[0] === undefined ? [] : holdersFor(jobs[0]);
    await Promise.all([
      this.#releaseFor(self, jobs),
      ...holders.map((node) => queryPeerOrNull(streams, node, service, { ask: 'release', jobs }, queryMs)),
    ]);
  }

  async #serve(stream: ByteStream): Promise<void> {
    const request = requestSchema.parse(await new StreamReader(stream).message(messageBytesMax));
    if (request.ask === 'hold') await writeMessage(stream, { kept: await this.#acceptCopy(request.set, stream) });
    else if (request.ask === 'checkpoint')
      await writeMessage(stream, this.#mayRead(request.job, stream.peer) ? { set: this.#checkpointOf(request) } : {});
    else {
      await this.#releaseFor(stream.peer, request.jobs);
      await writeMessage(stream, {});
    }
    await stream.closeWrite();
  }

  /** Only a machine that runs the task can have its files held. */
  async #acceptCopy(set: HeldSet, stream: ByteStream): Promise<boolean> {
    const { replica, store, clock } = this.#options;
    const attempts = replica.state().tasks.task(set.job, set.index)?.attempts ?? [];
    if (!attempts.some(({ node, endedAt }) => node === stream.peer && endedAt === null)) return false;
    const hold = store.hold();
    try {
      const isFetched = await withTransferKeepAlive(stream, clock, (signal) =>
        fetchListedFiles(this.#options, set.list, stream.peer, hold, signal),
      );
      if (isFetched) await this.#keep(set);
      return isFetched;
    } finally {
      hold.release();
    }
  }

  #keep(set: HeldSet): Promise<void> {
    const { home, store } = this.#options;
    return this.#writing.run(async () => {
      const before = this.#held.get(nameOf(set));
      if (before !== undefined && before.set.workMs >= set.workMs) return;
      unwrapResult(await writeFileAtomically(join(home, nameOf(set)), JSON.stringify(set)));
      await this.#pin(set);
      before?.pin.release();
      await expireSoon(store, before?.blobs ?? []);
    });
  }

  async #pin(set: HeldSet): Promise<void> {
    const { store } = this.#options;
    const blobs = [set.list, ...filesOf(await readOutputList(store, set.list)).map(({ hash }) => hash)];
    const pin = store.hold();
    pin.keep(blobs);
    this.#held.set(nameOf(set), { set, pin, blobs });
    this.#sweep.within(sweepMs);
  }

  #releaseFor(submitter: NodeId, jobs: readonly JobId[]): Promise<void> {
    const own = new Set(jobs.filter((id) => this.#job(id)?.submitter === submitter));
    return this.#dropAll(({ kind, job }) => kind === 'intermediate' && own.has(job));
  }

  async #dropAll(isUnwanted: (set: HeldSet) => boolean): Promise<void> {
    const { home, store, logger } = this.#options;
    await this.#writing
      .run(async () => {
        for (const [name, { set, pin, blobs }] of this.#held) {
          if (!isUnwanted(set)) continue;
          await rm(join(home, name), { force: true });
          this.#held.delete(name);
          pin.release();
          await expireSoon(store, blobs);
        }
      })
      .catch((error: unknown) => logger.warn('held files could not be dropped', { reason: String(error) }));
    if (this.#held.size > 0) this.#sweep.within(sweepMs);
  }

  #isObsolete({ kind, job: id, index, madeAt }: HeldSet): boolean {
    const { clock, replica } = this.#options;
    const job = this.#job(id);
    if (job === null) return clock.wall() - madeAt > unknownJobMs;
    if (kind === 'checkpoint' && replica.state().tasks.task(id, index)?.state === 'succeeded') return true;
    return job.endedAt !== null && clock.wall() - job.endedAt > afterEndMs;
  }

  #checkpointOf(task: TaskKey): HeldSet | undefined {
    return this.#held.get(checkpointName(task))?.set;
  }

  #mayRead(id: JobId, node: NodeId): boolean {
    const job = this.#job(id);
    return job !== null && mayReadJob(job, node);
  }

  #job(id: JobId): Job | null {
    return this.#options.replica.state().tasks.job(id);
  }
}

const checkpointName = ({ job, index }: TaskKey): string => `${job}.${index}`;

/** A task has one checkpoint, but each of its attempts may leave different results. */
const nameOf = (set: HeldSet): string => checkpointName(set) + (set.kind === 'checkpoint' ? '' : `.${set.list}`);
