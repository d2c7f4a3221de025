import type { ServerResponse } from 'node:http';

/** Delivers what was written, then closes the connection without ending the response, so that the client sees it as incomplete. */
export function abortResponse(response: ServerResponse): void {
  const { socket } = response;
  if (socket === null) response.destroy();
  // Without chunks, as in HTTP/1.0, a regular close marks the end of the body. Only TCP has a reset.
  else if (response.chunkedEncoding || socket.remotePort === undefined) socket.destroySoon();
  else socket.write('', () => socket.resetAndDestroy());
}
