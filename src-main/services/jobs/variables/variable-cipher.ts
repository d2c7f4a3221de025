/** Encrypts a job's variables for a set of machines, so that they can travel in the manifest, which any member may copy. */
import { createCipheriv, createDecipheriv, hkdfSync, randomBytes } from 'node:crypto';
import type { NodeId } from '../../../../shared/domain/ids.ts';
import type { EncryptedVariables } from '../../../../shared/domain/job-variables.ts';
import type { KeyAgreement } from '../../../ports/key-agreement.ts';

const algorithm = 'aes-256-gcm';
const keyBytes = 32;
const nonceBytes = 12;
const tagBytes = 16;

export function encryptFor(readers: readonly NodeId[], text: string, own: KeyAgreement): EncryptedVariables {
  const key = randomBytes(keyBytes);
  return {
    data: encrypt(Buffer.from(text), key),
    keys: Object.fromEntries(readers.map((node) => [node, encrypt(key, pairwiseKey(own, node))])),
  };
}

/** Returns null if `self` is not among the readers, or `sender` did not write this. */
export function decryptFrom(
  sender: NodeId,
  { data, keys }: EncryptedVariables,
  own: KeyAgreement & { readonly id: NodeId },
): string | null {
  const encryptedKey = keys[own.id];
  if (encryptedKey === undefined) return null;
  try {
    return decrypt(data, decrypt(encryptedKey, pairwiseKey(own, sender))).toString();
  } catch {
    // The library throws for a text that is cut short or fails authentication.
    return null;
  }
}

const pairwiseKey = (own: KeyAgreement, other: NodeId): Buffer =>
  Buffer.from(hkdfSync('sha256', own.sharedSecretWith(other), '', 'skein-job-variables-1', keyBytes));

function encrypt(plain: Buffer, key: Buffer): string {
  const nonce = randomBytes(nonceBytes);
  const cipher = createCipheriv(algorithm, key, nonce);
  return Buffer.concat([nonce, cipher.update(plain), cipher.final(), cipher.getAuthTag()]).toString('base64');
}

function decrypt(encrypted: string, key: Buffer): Buffer {
  const bytes = Buffer.from(encrypted, 'base64');
  const decipher = createDecipheriv(algorithm, key, bytes.subarray(0, nonceBytes), { authTagLength: tagBytes });
  decipher.setAuthTag(bytes.subarray(-tagBytes));
  return Buffer.concat([decipher.update(bytes.subarray(nonceBytes, -tagBytes)), decipher.final()]);
}
