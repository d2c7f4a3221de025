import type { MachineLinks } from '../../../shared/contract/peers.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import { requests } from '../../formats/requests.ts';
import type { PeerNetwork } from '../common/peer-network.ts';
import type { PeerRpc } from '../common/peer-rpc.ts';
import type { TrafficCounter } from '../files/transfer/traffic-counter.ts';

interface Options {
  readonly self: NodeId;
  readonly rpc: PeerRpc;
  readonly network: Pick<PeerNetwork, 'peers'>;
  readonly traffic: TrafficCounter;
}

/** Answers queries for this machine's connections, and returns the query for everyone's. Nothing is sent unasked. */
export function createLinkQueries({ self, rpc, network, traffic }: Options): () => Promise<MachineLinks[]> {
  const own = () =>
    network
      .peers()
      .filter(({ connected }) => connected)
      .map(({ id, via }) => ({
        id,
        via: via ?? undefined,
        sentBytes: traffic.sent.get(id) ?? 0,
        receivedBytes: traffic.received.get(id) ?? 0,
      }));
  rpc.serve(requests.links, () => ({ links: own() }));
  return async () => {
    const links = own();
    const answers = await rpc.askAll(
      requests.links,
      links.map(({ id }) => id),
      {},
    );
    return [{ id: self, links }, ...[...answers].map(([id, answer]) => ({ id, ...answer }))];
  };
}
