import { once } from 'node:events';
import { request as httpRequest, type IncomingMessage } from 'node:http';
import { controlPath, refusedStatus } from '../connection/control-socket-path.ts';

/** Identifies a task's output, using the same parameters as `tasks.readLog`. */
export type OutputLocation = Readonly<Record<string, string | number | boolean>>;

/** Streams the output that is already available at `location` as raw bytes over the control socket. */
export async function* readOutput(
  home: string,
  location: OutputLocation,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array> {
  const query = new URLSearchParams();
  for (const [name, value] of Object.entries(location)) query.set(name, String(value));
  const path = `/control/output?${query.toString()}`;
  const request = httpRequest({ socketPath: await controlPath(home), path, signal, headers: { host: 'localhost' } });
  request.end();
  const [response] = (await once(request, 'response')) as [IncomingMessage];
  // A node that has no connection to spare still sends the output through `tasks.readLog`.
  if (response.statusCode === refusedStatus) return void response.resume();
  if (response.statusCode !== 200) throw new Error(`the node answered ${response.statusCode ?? 0} for ${path}`);
  yield* response as AsyncIterable<Buffer>;
}
