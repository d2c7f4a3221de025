import crypto, { randomBytes } from 'node:crypto';
import { syncBuiltinESMExports } from 'node:module';
import { defaultCrypto } from '@chainsafe/libp2p-noise/crypto';
import { afterEach, expect, it, vi } from 'vitest';
import { noiseCipher } from '../../../../src-main/adapters/libp2p/noise-cipher.ts';

afterEach(() => {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
});

it.each([0, 1_199, 1_200, 65_519])(
  '%i bytes encrypt to the same result as in the library, and decrypt again',
  (length) => {
    const [plaintext, nonce, ad, key] = [length, 12, 32, 32].map((bytes) => Uint8Array.from(randomBytes(bytes))) as [
      ...[Uint8Array, Uint8Array, Uint8Array, Uint8Array],
    ];
    const [ours, theirs] = [noiseCipher, defaultCrypto].map((cipher) =>
      cipher.chaCha20Poly1305Encrypt(plaintext, nonce, ad, key).subarray(),
    ) as [Uint8Array, Uint8Array];
    expect(Buffer.compare(ours, theirs)).toBe(0);
    expect(Buffer.compare(noiseCipher.chaCha20Poly1305Decrypt(ours, nonce, ad, key).subarray(), plaintext)).toBe(0);
    const changed = Uint8Array.from(ours);
    changed[0] = (changed[0] ?? 0) ^ 1;
    expect(() => noiseCipher.chaCha20Poly1305Decrypt(changed, nonce, ad, key)).toThrow();
  },
);

it('a Node without chacha20-poly1305 exchanges messages of every size with one that has it', async () => {
  const nonce = randomBytes(12);
  const ad = randomBytes(32);
  const key = randomBytes(32);
  // The WebAssembly implementation works in chunks of 512 bytes.
  const messages = [0, 1_199, 1_200, 1_535, 1_536, 1_537, 16_384, 65_519].map((length) => {
    const plaintext = randomBytes(length);
    return {
      plaintext,
      sealed: Buffer.from(noiseCipher.chaCha20Poly1305Encrypt(plaintext, nonce, ad, key).subarray()),
    };
  });
  const refuse = (): never => {
    throw new Error('Unknown cipher');
  };
  vi.spyOn(crypto, 'getCipherInfo').mockReturnValue(undefined);
  vi.spyOn(crypto, 'createCipheriv').mockImplementation(refuse);
  vi.spyOn(crypto, 'createDecipheriv').mockImplementation(refuse);
  syncBuiltinESMExports();
  vi.resetModules();
  const { noiseCipher: fallback } = await import('../../../../src-main/adapters/libp2p/noise-cipher.ts');

  for (const { plaintext, sealed } of messages) {
    expect(sealed.equals(fallback.chaCha20Poly1305Encrypt(plaintext, nonce, ad, key).subarray())).toBe(true);
    expect(plaintext.equals(fallback.chaCha20Poly1305Decrypt(sealed, nonce, ad, key).subarray())).toBe(true);
    sealed[0] = (sealed[0] ?? 0) ^ 1;
    expect(() => fallback.chaCha20Poly1305Decrypt(sealed, nonce, ad, key)).toThrow('Invalid chacha20poly1305');
  }
});
