import { createPublicKey, verify, type KeyObject } from 'node:crypto';
import { base58btc } from 'multiformats/bases/base58';
import { nodeId, type NodeId } from '../../shared/domain/ids.ts';

/** Signs with one machine's private key. */
export interface Signer {
  readonly id: NodeId;
  /** Returns the 64-byte Ed25519 signature over exactly these bytes. */
  sign(bytes: Uint8Array): Uint8Array;
}

const base58Alphabet = '123456789ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz';
/** An identity multihash of 36 bytes holding a protobuf of type Ed25519 with 32 key bytes (libp2p peer id specification). */
const peerIdPrefix = Uint8Array.from([0x00, 0x24, 0x08, 0x01, 0x12, 0x20]);
const peerIdBytes = 38;
const nodeIdCharsMax = 64;
/** The fixed prefix of an Ed25519 SubjectPublicKeyInfo (RFC 8410 §4). */
const spkiPrefix = Buffer.from('302a300506032b6570032100', 'hex');

/** The size of the cache of parsed keys. Members are few, and other keys are used only briefly. */
const cachedKeysMax = 1_024;
const keys = new Map<NodeId, KeyObject>();

/** The 32 public key bytes inside a node id, or null if it is not the id of an Ed25519 key. */
export function publicKeyOf(id: string): Uint8Array | null {
  if (id.length === 0 || id.length > nodeIdCharsMax) return null;
  const bytes = decodeBase58(id);
  if (bytes === null || bytes.length !== peerIdBytes) return null;
  if (!peerIdPrefix.every((byte, index) => bytes[index] === byte)) return null;
  return bytes.subarray(peerIdPrefix.length);
}

/** Returns the node id for a 32-byte public key. */
export const nodeIdOf = (publicKey: Uint8Array): NodeId =>
  nodeId(base58btc.baseEncode(Buffer.concat([peerIdPrefix, publicKey])));

/** True only for text that is the canonical id of an Ed25519 machine. */
export const isNodeId = (text: unknown): text is NodeId => typeof text === 'string' && publicKeyOf(text) !== null;

/** Verifies a signature against the key inside the id. Never throws, whatever the input. */
export function verifySignature(id: NodeId, bytes: Uint8Array, signature: Uint8Array): boolean {
  if (signature.length !== 64) return false;
  const key = keyOf(id);
  if (key === null) return false;
  try {
    return verify(null, bytes, key, signature);
  } catch {
    // The library throws for a point that is not on the curve; treat that as an invalid signature.
    return false;
  }
}

function keyOf(id: NodeId): KeyObject | null {
  const known = keys.get(id);
  if (known !== undefined) return known;
  const raw = publicKeyOf(id);
  if (raw === null) return null;
  const key = createPublicKey({ key: Buffer.concat([spkiPrefix, raw]), format: 'der', type: 'spki' });
  if (keys.size >= cachedKeysMax) keys.clear();
  keys.set(id, key);
  return key;
}

function decodeBase58(text: string): Uint8Array | null {
  let value = 0n;
  for (const character of text) {
    const digit = base58Alphabet.indexOf(character);
    if (digit < 0) return null;
    value = value * 58n + BigInt(digit);
  }
  const zeros = /^1*/.exec(text)?.[0].length ?? 0;
  const hex = value === 0n ? '' : value.toString(16);
  const body = Buffer.from(hex.length % 2 === 0 ? hex : `0${hex}`, 'hex');
  return Buffer.concat([Buffer.alloc(zeros), body]);
}
