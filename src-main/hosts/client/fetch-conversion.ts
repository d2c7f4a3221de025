import type { IncomingMessage } from 'node:http';

export function toFetchHeaders(message: IncomingMessage): Headers {
  const headers = new Headers();
  for (const [name, values = []] of Object.entries(message.headersDistinct))
    for (const value of values) headers.append(name, value);
  return headers;
}

/** Wraps an HTTP message's body as a web stream with backpressure. Cancelling the stream destroys the message. */
export function toFetchBody(
  message: IncomingMessage,
  chunks: AsyncIterator<Uint8Array> = message[Symbol.asyncIterator](),
): ReadableStream<Uint8Array> {
  return new ReadableStream({
    async pull(controller) {
      const next = await chunks.next();
      if (next.done === true) controller.close();
      else controller.enqueue(next.value);
    },
    cancel: () => void message.destroy(),
  });
}

const withoutBody: ReadonlySet<number> = new Set([204, 205, 304]);

/** Whether the method or status rules out a body, in which case `Response` must not be given one. */
export const isWithoutBody = (method: string, status: number): boolean => method === 'HEAD' || withoutBody.has(status);
