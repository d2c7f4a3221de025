import * as z from 'zod/mini';
import { fallbackOnFailure } from '../../../../shared/domain/failure.ts';
import { nodeId, type NodeId } from '../../../../shared/domain/ids.ts';
import { parseJson } from '../../../../shared/domain/json.ts';
import { lineLogs } from '../../../formats/records.ts';
import { requests } from '../../../formats/requests.ts';
import { readReportSchema, readReportsBytesMax, type ReadReport } from '../../../formats/view-requests.ts';
import { LineLog } from '../../../store/line-log.ts';
import type { PeerRpc } from '../../common/peer-rpc.ts';
import { succeeds } from '../../common/succeeds.ts';

export interface ReadReporterOptions {
  readonly self: NodeId;
  readonly home: string;
  readonly rpc: Pick<PeerRpc, 'ask' | 'retry'>;
  readonly connected: () => readonly NodeId[];
  readonly isMember: (node: NodeId) => boolean;
  /** Takes the reports about this machine's own jobs. */
  readonly receive: (report: ReadReport) => Promise<unknown>;
}

interface Pending {
  readonly report: ReadReport;
  readonly bytes: number;
  /** Resolves once the submitter has the report, or it is on this machine's disk. */
  readonly handled: PromiseWithResolvers<void>;
  isStored: boolean;
}

interface Queue {
  readonly pending: Pending[];
  /** Whether the last try has failed. */
  isWaiting: boolean;
  /** Ends the pause before the next try. */
  wake?: AbortController;
}

/** Beyond this, reports are dropped, which only makes `--new-only` repeat their tasks. */
const pendingBytesMax = 64 * 1_024 * 1_024;
const batchBytesMax = readReportsBytesMax / 2;
const storedSchema = z.object({ submitter: z.string(), report: readReportSchema });

const bytesOf = (report: ReadReport): number => Buffer.byteLength(JSON.stringify(report));

/**
 * On a worker, tells each submitter what its tasks have read. Only the worker knows that: it rules out names by their hashes, and gets
 * listings and files ahead of need. Reports for a submitter that is away wait on disk.
 */
export class ReadReporter {
  readonly #options: ReadReporterOptions;
  readonly #log: LineLog;
  readonly #queues = new Map<NodeId, Queue>();
  readonly #stopping = new AbortController();
  #pendingBytes = 0;
  #storedBytes = 0;

  constructor(options: ReadReporterOptions) {
    this.#options = options;
    this.#log = new LineLog(lineLogs.unsentReads, options.home, '');
  }

  /** Resumes the reports of an earlier run. */
  async start(): Promise<void> {
    const stored = await Array.fromAsync(this.#log.lines()).catch(() => []);
    for (const { line } of stored) {
      this.#storedBytes += line.length;
      const { data } = storedSchema.safeParse(parseJson(line.toString()));
      if (data !== undefined) void this.#enqueue(nodeId(data.submitter), data.report, true);
    }
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    for (const [submitter, queue] of this.#queues) await this.#store(submitter, queue);
    await this.#log.close();
  }

  /** Resolves after one try, so that a submitter which is there has the report before the attempt ends. Never rejects. */
  async report(submitter: NodeId, whole: ReadReport): Promise<void> {
    const report = bytesOf(whole) > batchBytesMax ? { ...whole, reads: null } : whole;
    if (submitter === this.#options.self) await succeeds(this.#options.receive(report));
    else await this.#enqueue(submitter, report, false);
  }

  /** Call when a job log has changed. A submitter that is back may run `--new-only` at once, as for a schedule that it has missed. */
  retryNow(): void {
    for (const [submitter, { isWaiting, wake }] of this.#queues)
      if (isWaiting && this.#options.connected().includes(submitter)) wake?.abort();
  }

  async #enqueue(submitter: NodeId, report: ReadReport, isStored: boolean): Promise<void> {
    const pending: Pending = { report, bytes: bytesOf(report), handled: Promise.withResolvers(), isStored };
    if (this.#pendingBytes + pending.bytes > pendingBytesMax) return;
    this.#pendingBytes += pending.bytes;
    const known = this.#queues.get(submitter);
    const queue = known ?? { pending: [], isWaiting: false };
    this.#queues.set(submitter, queue);
    queue.pending.push(pending);
    if (known === undefined) void this.#sendAll(submitter, queue);
    if (queue.isWaiting || this.#stopping.signal.aborted) await this.#store(submitter, { pending: [pending] });
    await pending.handled.promise;
  }

  async #sendAll(submitter: NodeId, queue: Queue): Promise<void> {
    const { rpc } = this.#options;
    while (queue.pending.length > 0) {
      if (this.#stopping.signal.aborted) return;
      queue.wake = new AbortController();
      const signal = AbortSignal.any([this.#stopping.signal, queue.wake.signal]);
      await rpc.retry(requests.viewReads, signal, async () => {
        queue.isWaiting = !(await this.#sendBatch(submitter, queue));
        if (!queue.isWaiting) return true;
        await this.#store(submitter, queue);
        return null;
      });
    }
    this.#queues.delete(submitter);
    if (this.#queues.size > 0 || this.#storedBytes === 0) return;
    this.#storedBytes = 0;
    await succeeds(this.#log.remove());
  }

  /** Returns whether the queue has become shorter. */
  async #sendBatch(submitter: NodeId, { pending }: Queue): Promise<boolean> {
    const { rpc, connected, isMember } = this.#options;
    let bytes = 0;
    const beyond = pending.findIndex((each) => (bytes += each.bytes) > batchBytesMax);
    const batch = beyond < 0 ? [...pending] : pending.slice(0, Math.max(1, beyond));
    const request = { reports: batch.map(({ report }) => report) };
    const answer = connected().includes(submitter)
      ? await rpc.ask(requests.viewReads, submitter, request, this.#stopping.signal).catch(fallbackOnFailure(null))
      : null;
    if (answer === null && isMember(submitter)) return false;

    const again = new Set(answer?.again);
    const lengthBefore = pending.length;
    for (const [index, each] of pending.splice(0, batch.length).entries()) {
      if (again.has(index)) pending.push(each);
      else {
        this.#pendingBytes -= each.bytes;
        each.handled.resolve();
      }
    }
    return pending.length < lengthBefore;
  }

  async #store(submitter: NodeId, { pending }: Pick<Queue, 'pending'>): Promise<void> {
    const store = async (each: Pending): Promise<void> => {
      each.isStored = true;
      this.#storedBytes += each.bytes;
      if (this.#storedBytes <= pendingBytesMax)
        await succeeds(this.#log.append(JSON.stringify({ submitter, report: each.report }), false));
      each.handled.resolve();
    };
    await Promise.all(pending.filter(({ isStored }) => !isStored).map(store));
  }
}
