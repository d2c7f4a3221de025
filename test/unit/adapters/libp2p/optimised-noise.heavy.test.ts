import { randomBytes } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { NoiseMessageDecoder } from '../../../../src-main/adapters/libp2p/optimised-noise.ts';

const sealed = (...messages: readonly Uint8Array[]): Buffer =>
  Buffer.concat(
    messages.flatMap((message) => {
      const length = Buffer.alloc(2);
      length.writeUInt16BE(message.length);
      return [length, message];
    }),
  );

const cutBy = (decoder: NoiseMessageDecoder, arrived: Uint8Array): Uint8Array[] =>
  Array.from(decoder.decode(arrived), (message) => Uint8Array.from(message));

describe('messages of an encrypted connection', () => {
  const messages = [1, 255, 256, 65_535, 40].map((length) => new Uint8Array(randomBytes(length)));
  const bytes = sealed(...messages);

  it.each([1, 2, 3, 100, 65_537, bytes.length])('are decoded intact when %i bytes arrive at a time', (chunkBytes) => {
    const decoder = new NoiseMessageDecoder();
    const found: Uint8Array[] = [];
    for (let at = 0; at < bytes.length; at += chunkBytes)
      found.push(...cutBy(decoder, bytes.subarray(at, at + chunkBytes)));
    expect(found).toEqual(messages);
    expect(decoder.buffer).toHaveLength(0);
  });

  it('are completed from bytes that arrived before the decoder was created', () => {
    const [whole = new Uint8Array()] = messages;
    const decoder = new NoiseMessageDecoder(bytes.subarray(0, 1));
    expect(cutBy(decoder, bytes.subarray(1, 3))).toEqual([whole]);
  });

  it('are skipped when empty', () => {
    const seven = new Uint8Array([7]);
    expect(cutBy(new NoiseMessageDecoder(), sealed(new Uint8Array(), seven))).toEqual([seven]);
  });
});
