import { peerIdFromString } from '@libp2p/peer-id';
import type { NodeId } from '../../../shared/domain/ids.ts';
import type { PeerConnection, PeerConnections } from '../../ports/peer-connections.ts';
import type { Libp2pByteStreams } from './byte-streams.ts';
import { peerOf, remoteHostOf } from './connections.ts';
import type { SkeinNode } from './create-node.ts';

export class Libp2pPeerConnections implements PeerConnections {
  readonly #streams: Libp2pByteStreams;
  readonly #watchers: ((peer: NodeId) => void)[] = [];
  #node: SkeinNode | null = null;

  constructor(streams: Libp2pByteStreams) {
    this.#streams = streams;
  }

  attach(node: SkeinNode): void {
    this.#node = node;
    node.addEventListener('connection:open', ({ detail }) => {
      for (const watcher of this.#watchers) watcher(peerOf(detail));
    });
  }

  of(peer: NodeId): readonly PeerConnection[] {
    return (this.#node?.getConnections(peerIdFromString(peer)) ?? [])
      .filter(({ status }) => status === 'open')
      .map((connection) => ({ address: remoteHostOf(connection), streams: this.#streams.over(connection) }));
  }

  watch(watcher: (peer: NodeId) => void): void {
    this.#watchers.push(watcher);
  }
}
