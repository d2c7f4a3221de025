import type { NodeId } from '../../../shared/domain/ids.ts';
import type { ByteStreams } from '../../ports/streams.ts';
import { queryPeerOrNull } from '../common/peer-query.ts';
import { isRecord, StreamReader, writeMessage } from '../common/stream-messages.ts';

const listenersService = 'topic-listeners';
const requestBytesMax = 1_024;
const responseTimeoutMs = 2_000;

export interface SubscriberCountsOptions {
  readonly self: NodeId;
  readonly streams: ByteStreams;
  readonly connected: () => readonly NodeId[];
  /** Returns how many clients and windows on this machine subscribe to a topic. */
  readonly countHere: (topic: string) => number;
}

/**
 * Counts a topic's current subscribers on each machine. Counts are queried on demand, so nothing is sent until someone
 * asks.
 */
export class SubscriberCounts {
  readonly #options: SubscriberCountsOptions;

  constructor(options: SubscriberCountsOptions) {
    this.#options = options;
    options.streams.handle(listenersService, async (stream) => {
      const request = await new StreamReader(stream).message(requestBytesMax);
      const topic = isRecord(request) ? request['topic'] : null;
      await writeMessage(stream, { count: typeof topic === 'string' ? options.countHere(topic) : 0 });
      await stream.closeWrite();
    });
  }

  /** Returns each machine's subscriber count, omitting machines that have none or do not respond. */
  async query(topic: string): Promise<readonly { readonly node: NodeId; readonly count: number }[]> {
    const { self, streams, connected, countHere } = this.#options;
    const others = connected().map(async (node) => {
      const answer = await queryPeerOrNull(streams, node, listenersService, { topic }, responseTimeoutMs);
      return { node, count: Number(answer?.['count'] ?? 0) };
    });
    const all = [{ node: self, count: countHere(topic) }, ...(await Promise.all(others))];
    return all.filter(({ count }) => Number.isSafeInteger(count) && count > 0);
  }
}
