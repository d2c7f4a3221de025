import { generateKeyPairSync, sign } from 'node:crypto';
import { nodeId, type NodeId } from '../../../shared/domain/ids.ts';
import type { Signer } from '../../../src-main/swarm/signature.ts';

/** Creates a signer with a new key, whose id is derived as libp2p would derive it. */
export function createSigner(): Signer {
  const { publicKey, privateKey } = generateKeyPairSync('ed25519');
  const raw = publicKey.export({ format: 'der', type: 'spki' }).subarray(-32);
  return {
    id: base58(Buffer.concat([Buffer.from('002408011220', 'hex'), raw])),
    sign: (bytes) => new Uint8Array(sign(null, bytes, privateKey)),
  };
}

/** Implemented independently of the decoder under test. */
function base58(bytes: Buffer): NodeId {
  const alphabet = '123456789ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz';
  let text = '';
  for (let value = BigInt(`0x${bytes.toString('hex')}`); value > 0n; value /= 58n)
    text = (alphabet[Number(value % 58n)] ?? '') + text;
  return nodeId(`1${text}`);
}
