import type { BulkConnection } from '../../ports/bulk-connections.ts';
import type { ByteStream } from '../../ports/streams.ts';
import { lengthPrefix, readFrame } from '../../wire/length-prefix.ts';
import { malformed } from '../common/exchange.ts';

const frameBytesMax = 1_024 * 1_024;

/**
 * Adapts a bulk connection to a stream whose directions can be closed separately. Chunks are length-prefixed, and an
 * empty one marks the end. A chunk that was read stays valid until the one after the next is requested.
 */
export function streamOverBulkConnection(connection: BulkConnection): ByteStream {
  const writeFrame = async (bytes: Uint8Array): Promise<void> => {
    await Promise.all([connection.write(lengthPrefix(bytes.length)), connection.write(bytes)]);
  };
  return {
    peer: connection.peer,
    async write(bytes) {
      for (let at = 0; at < bytes.length; at += frameBytesMax) await writeFrame(bytes.subarray(at, at + frameBytesMax));
    },
    chunks: {
      async *[Symbol.asyncIterator]() {
        // Alternate between two buffers, since allocating per chunk is too costly: one is filled while the previous one
        // is still in use.
        let buffer = Buffer.alloc(0);
        let next = Buffer.alloc(0);
        const allocate = (length: number): Buffer => {
          [buffer, next] = [next, buffer];
          if (buffer.length < length) buffer = Buffer.allocUnsafeSlow(Math.min(frameBytesMax, 2 * length));
          return buffer.subarray(0, length);
        };
        for (;;) {
          const part = await readFrame(connection, frameBytesMax, { allocate });
          if (part === null) throw malformed(`a chunk of more than ${frameBytesMax} bytes`);
          if (part.length === 0) return;
          yield part;
        }
      },
    },
    closeWrite: () => writeFrame(new Uint8Array(0)),
    abort: () => connection.close(),
  };
}
