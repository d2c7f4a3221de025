import type { IncomingMessage } from 'node:http';

const bytesMax = 1_048_576;
/** A body of unknown length that takes longer than this is a stream. */
const endsWithinMs = 100;

/**
 * The whole body of a short request: it can be sent again elsewhere, and with its length, which simple servers need. Null for a
 * long or slow one, which can then still be read from its start.
 */
export function shortBody(request: IncomingMessage): Promise<Buffer | null> {
  const { 'content-length': length = '0', 'transfer-encoding': encoding } = request.headers;
  if (Number(length) > bytesMax) return Promise.resolve(null);
  return new Promise((resolve, reject) => {
    const parts: Buffer[] = [];
    let bytes = 0;
    const take = (part: Buffer): void => {
      parts.push(part);
      bytes += part.length;
      if (bytes > bytesMax) giveBack();
    };
    const end = (): void => {
      clearTimeout(timer);
      resolve(Buffer.concat(parts));
    };
    const giveBack = (): void => {
      clearTimeout(timer);
      request
        .off('data', take)
        .off('end', end)
        .pause()
        .unshift(Buffer.concat(parts.splice(0)));
      resolve(null);
    };
    const timer = encoding === undefined ? undefined : setTimeout(giveBack, endsWithinMs);
    request.on('data', take).once('end', end).once('error', reject);
  });
}
