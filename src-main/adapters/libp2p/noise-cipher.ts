import { createSecretKey, getCipherInfo, type KeyObject } from 'node:crypto';
import type { ICryptoInterface } from '@chainsafe/libp2p-noise';
import { asCrypto, defaultCrypto, nodeCrypto } from '@chainsafe/libp2p-noise/crypto';

/**
 * From this size on node:crypto is faster than libp2p's WebAssembly implementation. A Node built with BoringSSL, as Electron's is,
 * lacks the cipher, and libp2p detects that only in Electron's main process.
 */
const nativeBytesMin = getCipherInfo('chacha20-poly1305') === undefined ? Infinity : 1_200;

const keys = new WeakMap<Uint8Array, KeyObject>();

/**
 * Returns the key as a cached KeyObject. Given raw bytes, Node throws and catches two errors per message while
 * detecting the key's type, which takes as long as encrypting several kilobytes.
 */
function cachedKeyObject(key: Uint8Array): Uint8Array {
  const known = keys.get(key) ?? createSecretKey(key);
  keys.set(key, known);
  // libp2p passes the key on to node:crypto, which accepts either type.
  return known as unknown as Uint8Array;
}

/** Noise's crypto implementation, faster than the default for all but small messages. */
export const noiseCipher: ICryptoInterface = {
  ...defaultCrypto,
  chaCha20Poly1305Encrypt: (plaintext, nonce, ad, key) =>
    plaintext.byteLength < nativeBytesMin
      ? asCrypto.chaCha20Poly1305Encrypt(plaintext, nonce, ad, key)
      : nodeCrypto.chaCha20Poly1305Encrypt(plaintext, nonce, ad, cachedKeyObject(key)),
  chaCha20Poly1305Decrypt: (ciphertext, nonce, ad, key, into) =>
    ciphertext.byteLength < nativeBytesMin
      ? asCrypto.chaCha20Poly1305Decrypt(ciphertext, nonce, ad, key, into)
      : nodeCrypto.chaCha20Poly1305Decrypt(ciphertext, nonce, ad, cachedKeyObject(key), into),
};
