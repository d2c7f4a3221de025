import { FailureError, makeFailure, type Failure } from '../../../shared/domain/failure.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { LocalSocket, LocalSockets, LocalTarget } from '../../ports/local-sockets.ts';

const timeoutMs = 2_000;
const statusBytes = 64;

/**
 * Checks that an instance accepts a connection and, if it has a check path, answers it with 2xx or 3xx. Returns null if
 * it is healthy.
 */
export async function checkServiceHealth(
  sockets: LocalSockets,
  { target, checkPath }: { readonly target: LocalTarget; readonly checkPath: string | null },
): Promise<Failure | null> {
  try {
    const socket = await sockets.connect(target, timeoutMs);
    const timer = setTimeout(() => socket.abort('the check takes too long'), timeoutMs);
    try {
      if (checkPath === null) return null;
      await socket.write(Buffer.from(`GET ${checkPath} HTTP/1.1\r\nhost: localhost\r\nconnection: close\r\n\r\n`));
      const status = await firstBytes(socket.chunks);
      if (/^HTTP\/1\.[01] [23]\d\d\b/.test(status)) return null;
      const statusCode = /^HTTP\/1\.[01] (\d{3})/.exec(status)?.[1] ?? msg('messaging.noHttp');
      return makeFailure('precondition-failed', msg('messaging.healthCheckFailed', { statusCode }));
    } finally {
      // Close gracefully, because many servers log a reset connection as an error.
      void closeGracefully(socket).finally(() => clearTimeout(timer));
    }
  } catch (error) {
    if (error instanceof FailureError) return error.failure;
    throw error;
  }
}

async function closeGracefully(socket: LocalSocket): Promise<void> {
  try {
    await socket.closeWrite();
    for await (const _rest of socket.chunks);
  } catch (error) {
    if (!(error instanceof FailureError)) throw error;
  }
}

async function firstBytes(chunks: AsyncIterable<Uint8Array>): Promise<string> {
  let text = '';
  for await (const bytes of chunks) {
    text += Buffer.from(bytes).toString('latin1');
    if (text.length >= statusBytes || text.includes('\n')) break;
  }
  return text;
}
