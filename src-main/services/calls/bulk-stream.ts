import type { BulkConnection } from '../../ports/bulk-connections.ts';
import type { ByteStream } from '../../ports/streams.ts';
import { malformed } from '../common/exchange.ts';

const headBytes = 4;
const frameBytesMax = 1_024 * 1_024;

/**
 * Adapts a bulk connection to a stream whose directions can be closed separately. Chunks are length-prefixed, and an
 * empty one marks the end. A chunk that was read stays valid until the one after the next is requested.
 */
export function streamOverBulkConnection(connection: BulkConnection): ByteStream {
  const writeFrame = async (bytes: Uint8Array): Promise<void> => {
    const head = Buffer.alloc(headBytes);
    head.writeUInt32BE(bytes.length);
    await Promise.all([connection.write(head), connection.write(bytes)]);
  };
  return {
    peer: connection.peer,
    async write(bytes) {
      for (let at = 0; at < bytes.length; at += frameBytesMax) await writeFrame(bytes.subarray(at, at + frameBytesMax));
    },
    chunks: {
      async *[Symbol.asyncIterator]() {
        const head = Buffer.alloc(headBytes);
        // Alternate between two buffers, since allocating per chunk is too costly: one is filled while the previous one
        // is still in use.
        let buffer = Buffer.alloc(0);
        let next = Buffer.alloc(0);
        for (;;) {
          await connection.read(head);
          const length = head.readUInt32BE();
          if (length === 0) return;
          if (length > frameBytesMax) throw malformed(`a chunk of ${length} bytes, which exceeds the limit`);
          [buffer, next] = [next, buffer];
          if (buffer.length < length) buffer = Buffer.allocUnsafeSlow(Math.min(frameBytesMax, 2 * length));
          const part = buffer.subarray(0, length);
          await connection.read(part);
          yield part;
        }
      },
    },
    closeWrite: () => writeFrame(new Uint8Array(0)),
    abort: () => connection.close(),
  };
}
