import { once } from 'node:events';
import type { ConnectionEncrypter, SecuredConnection } from '@libp2p/interface';
import { nodeId, type NodeId } from '../../../shared/domain/ids.ts';
import { Libp2pByteStream } from './byte-stream.ts';
import type { optimisedNoise } from './optimised-noise.ts';

type EncrypterFactory = ReturnType<typeof optimisedNoise>;

const timeoutMs = 2_000;
/**
 * The bytes that open a `MembershipSync` exchange: multistream-select, then the service
 * name.
 */
const preamble = Buffer.concat(
  ['/multistream/1.0.0\n', '/skein/bytes/1\n', 'membership'].flatMap((text) => [
    Uint8Array.of(text.length),
    Buffer.from(text),
  ]),
);

/**
 * Sends a removed machine the signed proof of its removal when it dials this node. That happens between the handshake and
 * the connection gater: the peer is authenticated, but libp2p never gets the connection and serves none of its streams.
 */
export function withRemovalNotices(
  create: EncrypterFactory,
  proofFor: (peer: NodeId) => string | null,
): EncrypterFactory {
  return (components) => {
    const encrypter = create(components);
    const secure = encrypter.secureInbound.bind(encrypter);
    const secureInbound: ConnectionEncrypter['secureInbound'] = async (connection, options) => {
      const secured = await secure(connection, options);
      const peer = nodeId(secured.remotePeer.toString());
      const proof = proofFor(peer);
      if (proof === null) return secured;
      await Promise.race([sendProof(secured, peer, proof), once(AbortSignal.timeout(timeoutMs), 'abort')]);
      throw new Error('the peer was removed from the swarm');
    };
    return Object.assign(encrypter, { secureInbound });
  };
}

async function sendProof({ connection, streamMuxer }: SecuredConnection, peer: NodeId, proof: string): Promise<void> {
  if (streamMuxer === undefined) return;
  const stream = new Libp2pByteStream(peer, await streamMuxer.createStreamMuxer(connection).createStream());
  await stream.write(Buffer.concat([preamble, Buffer.from(JSON.stringify({ version: 1, membership: proof }))]));
  await stream.closeWrite();
  // Closing before the peer has answered could discard the proof unread.
  for await (const chunk of stream.chunks) void chunk;
}
