import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { Readable } from 'node:stream';
import { finished } from 'node:stream/promises';
import { serviceCallHeaders } from '../../../../shared/contract/service-calls.ts';
import { abortResponse } from '../../abort-response.ts';
import { CallSlots, readAheadBytes } from '../../call-slots.ts';
import { listenPrivately, type PrivateSocket } from '../../private-socket.ts';
import { startGroup } from '../child-processes/process-group.ts';

/**
 * Initial output is buffered for this long, or up to `holdBytes`, so that a command that fails immediately gets status
 * 500.
 */
const holdMs = 100;
const holdBytes = 65_536;
const graceMs = 2_000;
/** Percent-encoding makes at most nine characters of a byte, and HTTP clients accept 16 KiB of headers. */
const stderrBytesMax = 1_500;
/** How long to wait for the end of stderr after the exit, since a background process may keep it open. */
const stderrWaitMs = 200;

export interface ServedCommand {
  readonly argv: readonly string[];
  readonly cwd: string;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** The maximum number of concurrent runs; further calls are queued. */
  readonly slots: number;
  /** Called with the reason when the command cannot be started. */
  readonly onProblem: (problem: string) => void;
  /** Receives all that the command writes to stderr. */
  readonly onStderr: (bytes: Buffer) => void;
}

/** Serves each HTTP request by running a command: the request body is its stdin and its stdout is the response. */
export async function serveCommand(command: ServedCommand): Promise<PrivateSocket> {
  const slots = new CallSlots(command.slots);
  const options = { requestTimeout: 0, keepAliveTimeout: 30_000, highWaterMark: readAheadBytes };
  const server = createServer(options, (request, response) => {
    const gone = new AbortController();
    response.once('close', () => gone.abort());
    const slot = {
      signal: gone.signal,
      mayWait: request.headers[serviceCallHeaders.noWait] === undefined,
      timeoutMs: Number(request.headers[serviceCallHeaders.timeoutMs]),
    };
    void slots
      .run(slot, () => handleRequest(command, request, response))
      .then((hasRun) => {
        if (!hasRun) response.writeHead(503, { connection: 'close', [serviceCallHeaders.busy]: '1' }).end('busy\n');
      });
  });
  return listenPrivately(server);
}

async function handleRequest(
  command: ServedCommand,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const { url = '/', method = '' } = request;
  const env = { ...command.env, SKEIN_CALL_PATH: url, SKEIN_CALL_METHOD: method };
  const group = startGroup({ ...command, env, isPiped: true, pipesErrors: true });
  const readStderr = followStderr(group.errors, command.onStderr);
  // Stop the command if the caller has disconnected or timed out.
  response.once('close', () => group.stop(graceMs));
  // A command need not read its input.
  group.input?.on('error', () => undefined);
  if (group.input !== null) request.pipe(group.input);

  // Once the status has been sent, only a chunked body can still signal a failure.
  const isChunked = request.httpVersion !== '1.0' && method !== 'HEAD';
  const held: Buffer[] = [];
  let heldBytes = 0;
  let timer: NodeJS.Timeout | undefined;
  const release = async (): Promise<void> => {
    if (!response.headersSent) await write(response, Buffer.concat(held));
  };
  for await (const part of (group.output ?? []) as AsyncIterable<Buffer>) {
    if (response.headersSent) await write(response, part);
    else if (method !== 'HEAD') {
      held.push(part);
      heldBytes += part.length;
      if (heldBytes >= holdBytes) await release();
      else if (isChunked) timer ??= setTimeout(() => void release(), holdMs);
    }
  }
  const { code, problem } = await group.exit;
  clearTimeout(timer);
  if (problem !== '') command.onProblem(problem);
  const stderr = code === 0 ? '' : problem || (await readStderr());
  const result = {
    [serviceCallHeaders.exitCode]: String(code),
    ...(stderr !== '' && isFromNode(request) ? { [serviceCallHeaders.stderr]: encodeURIComponent(stderr) } : {}),
  };

  if (!response.headersSent) {
    // A command that could not start has done nothing, so 503 passes the call to another instance.
    const failureStatus = problem === '' ? 500 : 503;
    response.writeHead(code === 0 ? 200 : failureStatus, result);
    response.end(Buffer.concat(held));
  } else if (code === 0 || isFromNode(request)) {
    response.addTrailers(result);
    response.end();
  } else abortResponse(response);
}

/** Passes stderr on, and returns a function that reads its end after the command has exited. */
function followStderr(errors: Readable | null, onStderr: ServedCommand['onStderr']): () => Promise<string> {
  let tail = Buffer.alloc(0);
  let totalBytes = 0;
  errors?.on('data', (bytes: Buffer) => {
    onStderr(bytes);
    totalBytes += bytes.length;
    tail = Buffer.concat([tail, bytes]).subarray(-stderrBytesMax);
  });
  return async () => {
    if (errors !== null) await finished(errors, { signal: AbortSignal.timeout(stderrWaitMs) }).catch(() => undefined);
    return `${totalBytes > tail.length ? '…' : ''}${tail.toString('utf8')}`;
  };
}

/**
 * Whether the caller is a node, which reads the exit code from the trailer; clients behind a forwarded port would
 * ignore it. Nodes send `Host: localhost`, whereas those clients also include their port.
 */
const isFromNode = (request: IncomingMessage): boolean => request.headers.host === 'localhost';

const write = (response: ServerResponse, bytes: Buffer): Promise<void> =>
  new Promise((resolve) => response.write(bytes, () => resolve()));
