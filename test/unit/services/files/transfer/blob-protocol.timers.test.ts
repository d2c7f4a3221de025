import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { contentHash, nodeId } from '../../../../../shared/domain/ids.ts';
import { BlobClient } from '../../../../../src-main/services/files/transfer/blob-protocol.ts';

const kibibyte = 1_024;
const hash = contentHash('ab'.repeat(32));

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** A connection that responds with `bytes` bytes, at 64 KiB per `everyMs`. */
function slowConnection(bytes: number, everyMs: number) {
  const text = Buffer.from(JSON.stringify({ bytes }));
  const head = Buffer.alloc(4);
  head.writeUInt32BE(text.length);
  const first = [head, text];
  const broken = Promise.withResolvers<never>();
  broken.promise.catch(() => undefined);
  return {
    peer: nodeId('far'),
    write: async () => undefined,
    read: async (into: Uint8Array) => {
      const known = first.shift();
      if (known !== undefined) return void into.set(known);
      const takesMs = (everyMs * into.length) / (64 * kibibyte);
      await Promise.race([broken.promise, new Promise((resolve) => setTimeout(resolve, takesMs))]);
    },
    close: () => broken.reject(new Error('it was closed')),
  };
}

const asked = (everyMs: number): Promise<string> =>
  new BlobClient(slowConnection(4_096 * kibibyte, everyMs))
    .ask({ ask: 'content', hash }, async ({ bytes }, line) => line.read(new Uint8Array(bytes)))
    .then(
      () => 'it came',
      (error: Error) => error.message,
    );

it('waits for a piece as long as bytes keep arriving, however slowly, but times out on silence', async () => {
  const slow = asked(20_000);
  const silent = asked(40_000);
  await vi.advanceTimersByTimeAsync(65 * 20_000);
  expect(await slow).toBe('it came');
  expect(await silent).toBe('it was closed');
});
