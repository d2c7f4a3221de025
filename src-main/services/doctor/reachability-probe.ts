import { fallbackOnFailure } from '../../../shared/domain/failure.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import { requests } from '../../formats/requests.ts';
import type { Clock } from '../../ports/clock.ts';
import type { PeerRpc } from '../common/peer-rpc.ts';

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
  readonly rpc: PeerRpc;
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
    options.rpc.serve(requests.dialBack, async (_, { peer }) => ({
      arrives: await options.reaches(peer),
      wall: options.clock.wall(),
    }));
  }

  /** Asks connected members to dial this machine and returns their reports. */
  async ask(): Promise<readonly ReachabilityReport[]> {
    const { connected, rpc, clock } = this.#options;
    const answers = connected()
      .slice(0, probedPeersMax)
      .map(async (node): Promise<ReachabilityReport[]> => {
        const answer = await rpc.ask(requests.dialBack, node, { wanted: 'reach' }).catch(fallbackOnFailure(null));
        return answer === null ? [] : [{ node, arrives: answer.arrives, aheadMs: answer.wall - clock.wall() }];
      });
    return (await Promise.all(answers)).flat();
  }
}
