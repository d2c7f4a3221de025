/** Encrypts a job's variables or its command for a set of machines, so that any member may keep a copy. */
import { createCipheriv, createDecipheriv, hkdfSync, randomBytes } from 'node:crypto';
import type { NodeId } from '../../../../shared/domain/ids.ts';
import type { EncryptedText } from '../../../../shared/domain/job-variables.ts';
import type { KeyAgreement } from '../../../ports/key-agreement.ts';

const algorithm = 'aes-256-gcm';
const keyBytes = 32;
const nonceBytes = 12;
const tagBytes = 16;

export function encryptFor(readers: readonly NodeId[], text: string, own: KeyAgreement): EncryptedText {
  const key = randomBytes(keyBytes);
  return {
    data: encryptWith(key, text),
    keys: Object.fromEntries(readers.map((node) => [node, encrypt(key, pairwiseKey(own, node))])),
  };
}

type Reader = KeyAgreement & { readonly id: NodeId };

/** Returns null if this machine is not among the readers, or `sender` did not write this. */
export function decryptFrom(sender: NodeId, text: EncryptedText, own: Reader): string | null {
  const key = keyFrom(sender, text, own);
  return key && decryptWith(key, text.data);
}

/** The key of a text; null as for `decryptFrom`. */
export function keyFrom(sender: NodeId, { keys }: EncryptedText, own: Reader): Buffer | null {
  const encryptedKey = keys[own.id];
  return encryptedKey === undefined ? null : unlessInvalid(() => decrypt(encryptedKey, pairwiseKey(own, sender)));
}

export const encryptWith = (key: Buffer, text: string): string => encrypt(Buffer.from(text), key);

/** Returns null if `data` was not encrypted with this key. */
export const decryptWith = (key: Buffer, data: string): string | null =>
  unlessInvalid(() => decrypt(data, key))?.toString() ?? null;

function unlessInvalid(read: () => Buffer): Buffer | null {
  try {
    return read();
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
