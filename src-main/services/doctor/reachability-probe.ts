import type { NodeId } from '../../../shared/domain/ids.ts';
import type { Clock } from '../../ports/clock.ts';
import type { ByteStream, ByteStreams } from '../../ports/streams.ts';
import { queryPeerOrNull } from '../common/peer-query.ts';
import { StreamReader, writeMessage } from '../common/stream-messages.ts';

const service = 'reach';
const requestBytesMax = 256;
/** Leaves time for the other machine's dial-back, which takes up to two seconds. */
const responseTimeoutMs = 4_000;
const probedPeersMax = 8;

/** The result of another member's attempt to connect to this machine. */
export interface ReachabilityReport {
  readonly node: NodeId;
  /** Whether a new connection from that member succeeds; null if the member has no address to dial. */
  readonly arrives: boolean | null;
  /** How far that member's clock is ahead of this machine's. */
  readonly aheadMs: number;
}

export interface ReachabilityProbeOptions {
  readonly streams: ByteStreams;
  readonly connected: () => readonly NodeId[];
  /** Dials the listen address of a connected member and returns whether that succeeded. */
  readonly reaches: (node: NodeId) => Promise<boolean | null>;
  readonly clock: Clock;
}

/** Members dial each other back to test reachability, because a machine cannot see its own firewall. */
export class ReachabilityProbe {
  readonly #options: ReachabilityProbeOptions;

  constructor(options: ReachabilityProbeOptions) {
    this.#options = options;
    options.streams.handle(service, (stream) => this.#serve(stream));
  }

  /** Asks connected members to dial this machine and returns their reports. Members on an older version do not respond. */
  async ask(): Promise<readonly ReachabilityReport[]> {
    const { connected, streams, clock } = this.#options;
    const answers = connected()
      .slice(0, probedPeersMax)
      .map(async (node): Promise<ReachabilityReport[]> => {
        const answer = await queryPeerOrNull(streams, node, service, { wanted: 'reach' }, responseTimeoutMs);
        const [arrives, wall] = [answer?.['arrives'] ?? null, answer?.['wall']];
        if (typeof wall !== 'number' || (arrives !== null && typeof arrives !== 'boolean')) return [];
        return [{ node, arrives, aheadMs: wall - clock.wall() }];
      });
    return (await Promise.all(answers)).flat();
  }

  async #serve(stream: ByteStream): Promise<void> {
    const { reaches, clock } = this.#options;
    await new StreamReader(stream).message(requestBytesMax);
    const arrives = await reaches(stream.peer);
    await writeMessage(stream, { arrives, wall: clock.wall() });
    await stream.closeWrite();
  }
}
