import { FailureError, fail, type Failure } from '../../../shared/domain/failure.ts';
import type { LocalSocket, LocalSockets, LocalTarget } from '../../ports/local-sockets.ts';

const answerWithinMs = 2_000;
const statusBytes = 64;

/** Whether a program can take calls: it accepts a connection and, where a path is to be asked for, answers it with 2xx or 3xx. */
export async function checkProgram(
  sockets: LocalSockets,
  { target, checkPath }: { readonly target: LocalTarget; readonly checkPath: string | null },
): Promise<Failure | null> {
  try {
    const socket = await sockets.connect(target, answerWithinMs);
    const late = setTimeout(() => socket.abort('the check takes too long'), answerWithinMs);
    try {
      if (checkPath === null) return null;
      await socket.write(Buffer.from(`GET ${checkPath} HTTP/1.1\r\nhost: localhost\r\nconnection: close\r\n\r\n`));
      const status = await firstBytes(socket.chunks);
      if (/^HTTP\/1\.[01] [23]\d\d\b/.test(status)) return null;
      const said = /^HTTP\/1\.[01] (\d{3})/.exec(status)?.[1] ?? 'no HTTP';
      return fail('precondition-failed', `The program answers its check with ${said}.`).failure;
    } finally {
      // A connection that is reset would stand as an error in the log of many servers.
      void leave(socket).finally(() => clearTimeout(late));
    }
  } catch (error) {
    if (error instanceof FailureError) return error.failure;
    throw error;
  }
}

async function leave(socket: LocalSocket): Promise<void> {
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
