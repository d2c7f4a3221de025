import { failureError } from '../../../shared/domain/failure.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import { systemClock } from '../../../src-main/adapters/system/system-clock.ts';
import { PeerRpc, type PeerRpcOptions } from '../../../src-main/services/common/peer-rpc.ts';
import { streamPair as pairOfStreams } from '../../stream-pair.ts';
import { StreamBulkConnection } from '../../../src-main/adapters/libp2p/stream-bulk-connection.ts';
import type { BulkConnections } from '../../../src-main/ports/bulk-connections.ts';
import type { ByteStream, ByteStreams } from '../../../src-main/ports/streams.ts';
import { silentLogger } from './fakes.ts';

/** Returns the two ends of a stream. Data is split into small pieces, so that readers meet every chunk boundary. */
export const streamPair = (left: NodeId, right: NodeId, pieceBytes = 7): ReturnType<typeof pairOfStreams> =>
  pairOfStreams(left, right, pieceBytes);

/** An in-memory network without latency. A machine that has no handler or is cut off is unreachable. */
export class StreamSwitch {
  readonly #handlers = new Map<string, (stream: ByteStream) => Promise<void>>();
  readonly cut = new Set<NodeId>();

  /** Returns bulk connections that run over the same streams. */
  bulkConnectionsOf(self: NodeId): BulkConnections {
    const streams = this.of(self);
    return {
      open: async (to, service, signal) =>
        new StreamBulkConnection(await streams.open(to, `line ${service}`, { signal })),
      handle: (service, handler) =>
        streams.handle(`line ${service}`, (stream) => handler(new StreamBulkConnection(stream))),
    };
  }

  /** Every machine is an admin, unless `roleOf` says otherwise. */
  rpcOf(self: NodeId, options: Partial<PeerRpcOptions> = {}): PeerRpc {
    return new PeerRpc({
      streams: this.of(self),
      roleOf: () => 'admin',
      clock: systemClock,
      logger: silentLogger,
      ...options,
    });
  }

  of(self: NodeId): ByteStreams {
    return {
      open: async (to, service) => {
        const handler = this.cut.has(to) ? undefined : this.#handlers.get(`${to} ${service}`);
        if (handler === undefined) throw failureError('peer-unreachable', `${to} does not answer`);
        const { atLeft, atRight } = streamPair(self, to, 1_000);
        handler(atRight).catch((error: unknown) => atRight.abort(String(error)));
        return atLeft;
      },
      handle: (service, handler) => {
        this.#handlers.set(`${self} ${service}`, handler);
      },
    };
  }
}
