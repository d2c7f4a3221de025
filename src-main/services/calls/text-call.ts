import { once } from 'node:events';
import { request, type IncomingMessage } from 'node:http';
import { Duplex } from 'node:stream';
import { ReadableStream, WritableStream } from 'node:stream/web';
import {
  callInterruptedFailure,
  callTimedOutFailure,
  commandResultOf,
  isRedirect,
  outcomeOfAnswer,
} from '../../../shared/contract/service-calls.ts';
import { FailureError } from '../../../shared/domain/failure.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { ServiceRouter } from './service-router.ts';

const timeoutMs = 30_000;
const answerCharsMax = 65_536;

/** A service may redirect instead of acting on a request (307), or after it has (303). */
class RedirectError extends FailureError {
  constructor(service: string, status: number, location = '?') {
    super({ code: 'unknown-outcome', message: msg('messaging.callRedirected', { service, status, location }) });
  }
}

/** One call whose request and answer are short texts, for clients that cannot speak HTTP to the node. */
export async function callWithText(
  router: Pick<ServiceRouter, 'connect'>,
  { name, path, body, on = null }: { name: string; path: string; body: string; on?: NodeId | null },
  cancelled: AbortSignal,
) {
  const { pathname, search } = new URL(`http://localhost/${path.replace(/^\//, '')}`);
  const { selection, connection } = await router.connect({ service: name, on });
  const writable = new WritableStream<Buffer>({ write: (bytes) => connection.write(bytes) });
  // The connection reuses the memory of its chunks.
  async function* readable(): AsyncGenerator<Buffer> {
    for await (const chunk of connection.chunks) yield Buffer.from(chunk);
  }
  const timeout = AbortSignal.timeout(timeoutMs);
  const outgoing = request({
    createConnection: () => Duplex.fromWeb({ readable: ReadableStream.from(readable()), writable }),
    method: body === '' ? 'GET' : 'POST',
    path: `${pathname}${search}`,
    headers: { host: 'localhost', 'content-type': 'text/plain;charset=UTF-8' },
    signal: AbortSignal.any([cancelled, timeout]),
  });
  try {
    // Later errors also end the response.
    const [response] = (await once(outgoing.on('error', () => undefined).end(body), 'response')) as [IncomingMessage];
    let text = '';
    for await (const part of response.setEncoding('utf8')) if ((text += part).length > answerCharsMax) break;
    const { exitCode = 0, stderr = '' } = commandResultOf(response) ?? {};
    const status = response.statusCode ?? 0;
    selection.end(outcomeOfAnswer(status, exitCode));
    if (isRedirect(status)) throw new RedirectError(name, status, response.headers.location);
    return {
      node: selection.instance.node,
      status,
      exitCode,
      stderr,
      text: text.slice(0, answerCharsMax),
      isCut: text.length > answerCharsMax,
    };
  } catch (cause) {
    if (cause instanceof RedirectError) throw cause;
    selection.end(cancelled.aborted ? 'done' : 'broken');
    throw new FailureError(timeout.aborted ? callTimedOutFailure(timeoutMs) : callInterruptedFailure(name), { cause });
  } finally {
    connection.abort('the call has ended');
  }
}
