import { createPrivateKey, sign } from 'node:crypto';
import { generateKeyPair, privateKeyFromProtobuf, privateKeyToProtobuf } from '@libp2p/crypto/keys';
import type { Ed25519PrivateKey } from '@libp2p/interface';
import { peerIdFromPrivateKey } from '@libp2p/peer-id';
import { ed25519, x25519 } from '@noble/curves/ed25519.js';
import { assert } from '../../../shared/assert.ts';
import { fail, ok, toResult, unwrapResult } from '../../../shared/domain/failure.ts';
import type { Result } from '../../../shared/domain/failure.ts';
import { nodeId, type NodeId } from '../../../shared/domain/ids.ts';
import { msg } from '../../../shared/language/msg.ts';
import { records } from '../../formats/records.ts';
import { StoredRecord } from '../../store/record.ts';
import { publicKeyOf, type Signer } from '../../swarm/signature.ts';
import type { KeyAgreement } from '../../ports/key-agreement.ts';

/** This machine's private key and the node id derived from it. */
export interface Identity extends Signer, KeyAgreement {
  readonly privateKey: Ed25519PrivateKey;
}

/** The fixed prefix of an Ed25519 private key in PKCS #8 (RFC 8410 §7). */
const pkcs8Prefix = Buffer.from('302e020100300506032b657004220420', 'hex');

/**
 * Loads the machine's identity, creating it on first use. Fails with `corrupt` if the file is damaged, because silently
 * generating a new key would cost the machine its membership.
 */
export const openIdentity = (home: string): Promise<Result<Identity>> =>
  toResult(async () => {
    const file = new StoredRecord(records.identity, home);
    const stored = await file.read();
    if (stored !== null) return unwrapResult(parseKey(file.path, stored));
    const privateKey = await generateKeyPair('Ed25519');
    await file.write(Buffer.from(privateKeyToProtobuf(privateKey)));
    return identityOf(privateKey);
  });

/** Creates an identity that is not stored on disk. */
export const createIdentity = async (): Promise<Identity> => identityOf(await generateKeyPair('Ed25519'));

function parseKey(path: string, bytes: Uint8Array): Result<Identity> {
  const damaged = fail('corrupt', msg('network.invalidKeyFile', { path }), msg('network.restoreKey'));
  try {
    const privateKey = privateKeyFromProtobuf(bytes);
    return privateKey.type === 'Ed25519' ? ok(identityOf(privateKey)) : damaged;
  } catch {
    return damaged;
  }
}

function identityOf(privateKey: Ed25519PrivateKey): Identity {
  const seed = privateKey.raw.subarray(0, 32);
  const key = createPrivateKey({ key: Buffer.concat([pkcs8Prefix, seed]), format: 'der', type: 'pkcs8' });
  return {
    id: nodeId(peerIdFromPrivateKey(privateKey).toString()),
    privateKey,
    sign: (bytes) => new Uint8Array(sign(null, bytes, key)),
    sharedSecretWith: keyAgreementOf(seed),
  };
}

/** X25519 on the machines' Ed25519 keys, converted as in libsodium. Each secret takes milliseconds, and members are few. */
function keyAgreementOf(seed: Uint8Array): KeyAgreement['sharedSecretWith'] {
  const { toMontgomery, toMontgomerySecret } = ed25519.utils;
  const secrets = new Map<NodeId, Uint8Array>();
  return (node) => {
    const publicKey = publicKeyOf(node);
    assert(publicKey !== null, 'a member’s id is an Ed25519 key');
    const secret = secrets.get(node) ?? x25519.getSharedSecret(toMontgomerySecret(seed), toMontgomery(publicKey));
    secrets.set(node, secret);
    return secret;
  };
}
