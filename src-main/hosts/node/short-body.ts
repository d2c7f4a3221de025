import type { IncomingMessage } from 'node:http';

const bytesMax = 1_048_576;
/** A body of unknown length that takes longer than this is treated as a stream. */
const endsWithinMs = 100;

/**
 * Buffers a short request's body, so that it can be retried elsewhere and sent with a content length, which simple
 * servers need. Returns null for a long or slow body, which can still be read from its start.
 */
export function bufferShortBody(request: IncomingMessage): Promise<Buffer | null> {
  const { 'content-length': length = '0', 'transfer-encoding': encoding } = request.headers;
  if (Number(length) > bytesMax) return Promise.resolve(null);
  return new Promise((resolve, reject) => {
    const parts: Buffer[] = [];
    let bytes = 0;
    const onData = (part: Buffer): void => {
      parts.push(part);
      bytes += part.length;
      if (bytes > bytesMax) unread();
    };
    const end = (): void => {
      clearTimeout(timer);
      resolve(Buffer.concat(parts));
    };
    const unread = (): void => {
      clearTimeout(timer);
      request
        .off('data', onData)
        .off('end', end)
        .pause()
        .unshift(Buffer.concat(parts.splice(0)));
      resolve(null);
    };
    const timer = encoding === undefined ? undefined : setTimeout(unread, endsWithinMs);
    request.on('data', onData).once('end', end).once('error', reject);
  });
}
