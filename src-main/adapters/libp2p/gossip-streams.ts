import type { Connection, PeerId, Stream } from '@libp2p/interface';
import { bestConnection } from './connections.ts';
import type { SkeinNode } from './create-node.ts';
import { batchWindowUpdates } from './window-updates.ts';

/** Private members of gossipsub. */
interface Internals {
  readonly streamsOutbound: Map<string, { readonly rawStream: Stream }>;
  createOutboundStream(peer: PeerId, connection: Connection): Promise<void>;
  handlePeerReadStreamError(error: Error, peer: PeerId): void;
}

/** Limits the rate at which a stream that keeps breaking is reopened. */
const reopenAfterMs = 500;

const gossipStreams = (connections: readonly Connection[], direction: Stream['direction']): readonly Stream[] =>
  connections
    .flatMap(({ streams }) => streams)
    .filter((one) => one.protocol.startsWith('/meshsub/') && one.direction === direction && one.status === 'open');

/**
 * Keeps a gossip stream open in each direction while a peer is connected. Gossipsub opens its stream once and never again, neither
 * after a reset nor when that connection closes while another remains, as after an address change or when a relay is left.
 */
export function keepGossipStreamsOpen(node: SkeinNode): void {
  const pubsub = node.services.pubsub as unknown as Internals;
  const streamsWith = (peer: PeerId, direction: Stream['direction']): readonly Stream[] =>
    gossipStreams(node.getConnections(peer), direction);
  const scheduled = new Set<string>();
  const reopenLater = (peer: PeerId): void => {
    if (scheduled.has(peer.toString())) return;
    scheduled.add(peer.toString());
    setTimeout(() => {
      scheduled.delete(peer.toString());
      if (streamsWith(peer, 'outbound').length === 0) reopen(peer);
    }, reopenAfterMs).unref();
  };
  const reopen = (peer: PeerId): void => {
    const connection = bestConnection(node.getConnections(peer));
    // Running identify on a connection registers it with gossipsub again.
    if (connection !== undefined) node.services.identify.identify(connection).catch(() => reopenLater(peer));
  };
  node.addEventListener('connection:close', ({ detail }) => reopen(detail.remotePeer));

  const create = pubsub.createOutboundStream.bind(pubsub);
  pubsub.createOutboundStream = async (peer, connection) => {
    // Gossipsub misses a reset that arrives while it opens the stream, and would never open another.
    if (pubsub.streamsOutbound.get(peer.toString())?.rawStream.status !== 'open')
      pubsub.streamsOutbound.delete(peer.toString());
    const before = streamsWith(peer, 'outbound');
    await create(peer, connection);
    const after = streamsWith(peer, 'outbound');
    if (after.length === 0) reopenLater(peer);
    for (const stream of after.filter((one) => !before.includes(one)))
      stream.addEventListener('close', () => reopenLater(peer), { once: true });
  };

  // Gossipsub's own handler forgets the peer's subscriptions. That still happens when its last connection closes.
  pubsub.handlePeerReadStreamError = (error, peer) => {
    // After a frame with a bad length nothing reads the stream any more, but it is still open.
    if (error.name.startsWith('Invalid')) for (const stream of streamsWith(peer, 'inbound')) stream.abort(error);
  };

  // Subscriptions are the first thing that a peer sends on a new stream.
  node.services.pubsub.addEventListener('subscription-change', ({ detail: { peerId } }) => {
    for (const stream of [...streamsWith(peerId, 'inbound'), ...streamsWith(peerId, 'outbound')])
      batchWindowUpdates(stream);
  });
}
