import type { NodeId } from '../../../../shared/domain/ids.ts';
import { unlessAborted } from '../../common/concurrency.ts';
import type { OutputRange } from './output-chunks.ts';

/** A long poll holds one of the 256 streams that a connection allows, which other jobs need too. */
export const longPollsPerWorkerMax = 64;
/** Polls beyond that limit take turns, so that together they ask a worker at most 100 times a second. */
const pauseMsPerPoll = 10;
const pauseMsMin = 100;

/** A wait for output after some offset. */
export interface OutputPoll {
  /** Polls with the same key have the same answer. */
  readonly key: string;
  /** Null for a task of this machine. */
  readonly worker: NodeId | null;
  /** Waits at the worker. */
  readLong(signal: AbortSignal): Promise<OutputRange>;
  /** Returns what is there now. */
  readNow(signal: AbortSignal): Promise<OutputRange>;
  /** Waits on this machine, for at most `ms`. */
  pause(ms: number, signal: AbortSignal): Promise<void>;
}

interface SharedPoll {
  readonly result: Promise<OutputRange>;
  readonly stop: AbortController;
  followers: number;
}

/**
 * Bounds what followers of running tasks cost. Those that wait for the same bytes share one poll. Only some polls hold
 * a stream to their worker; the others read, pause if there is nothing, and leave it to their followers to ask again.
 */
export class LongPolls {
  readonly #shared = new Map<string, SharedPoll>();
  readonly #counts = new Map<NodeId, { long: number; paused: number }>();

  async run(poll: OutputPoll, signal: AbortSignal): Promise<OutputRange> {
    signal.throwIfAborted();
    const shared = this.#shared.get(poll.key) ?? this.#start(poll);
    shared.followers += 1;
    try {
      return await unlessAborted(shared.result, signal);
    } finally {
      shared.followers -= 1;
      if (shared.followers === 0 && this.#forget(poll.key, shared)) shared.stop.abort();
    }
  }

  #start(poll: OutputPoll): SharedPoll {
    const stop = new AbortController();
    const result = this.#read(poll, stop.signal).finally(() => this.#forget(poll.key, shared));
    const shared: SharedPoll = { result, stop, followers: 0 };
    this.#shared.set(poll.key, shared);
    return shared;
  }

  /** Returns false if the poll has been forgotten already. */
  #forget(key: string, shared: SharedPoll): boolean {
    return this.#shared.get(key) === shared && this.#shared.delete(key);
  }

  async #read(poll: OutputPoll, signal: AbortSignal): Promise<OutputRange> {
    const { worker } = poll;
    if (worker === null) return poll.readLong(signal);
    const counts = this.#counts.get(worker) ?? { long: 0, paused: 0 };
    this.#counts.set(worker, counts);
    const kind = counts.long < longPollsPerWorkerMax ? 'long' : 'paused';
    counts[kind] += 1;
    try {
      if (kind === 'long') return await poll.readLong(signal);
      const piece = await poll.readNow(signal);
      if (piece.bytes.length === 0 && !piece.ended)
        await poll.pause(Math.max(pauseMsMin, counts.paused * pauseMsPerPoll), signal);
      return piece;
    } finally {
      counts[kind] -= 1;
      if (counts.long + counts.paused === 0) this.#counts.delete(worker);
    }
  }
}
