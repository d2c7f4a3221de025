import type { ByteStream } from '../../ports/streams.ts';

type End = Omit<ByteStream, 'peer'>;

/**
 * Pipes two streams into each other, with backpressure, until both directions have ended. An error in either aborts
 * both.
 */
export async function pipeBothWays(left: End, right: End): Promise<void> {
  try {
    await Promise.all([pipe(left, right), pipe(right, left)]);
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    left.abort(reason);
    right.abort(reason);
  }
}

async function pipe(from: End, to: End): Promise<void> {
  // Read the next chunk while the previous one is being written.
  let written = Promise.resolve();
  for await (const bytes of from.chunks) {
    await written;
    written = to.write(bytes);
    // Avoids an unhandled rejection; the error surfaces where the promise is awaited.
    written.catch(() => undefined);
  }
  await written;
  await to.closeWrite();
}
