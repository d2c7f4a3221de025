import { setTimeout as pause } from 'node:timers/promises';
import { formatIecSize } from '../../../../shared/domain/byte-sizes.ts';
import type { SkeinClient } from '../../../../shared/contract/client.ts';
import { failureError, type FailureError } from '../../../../shared/domain/failure.ts';
import type { NodeConnection } from '../connection/node-connection.ts';
import type { CliContext } from '../cli-context.ts';
import { reconnectorOf } from '../connection/reconnect.ts';

const waitMs = 10_000;
const bytesMax = 1_048_576;
/** The retry interval for an unreachable machine. Retries stop `unreachableTimeoutMs` after its task has ended. */
const retryMs = 500;
/** A reader renews its hold on the output at least this often, however slowly the output is consumed. */
const holdRenewalMs = 20_000;
const unreachableTimeoutMs = 30_000;

/** Included in the help of every command that deals with task output. */
export const outputRetentionHelp = 'Each output stream is stored up to 64 MiB: the first 24 MiB and the end.';

export interface LogRequest {
  readonly selector: string;
  /** The attempt number; undefined for the latest attempt, if any. */
  readonly attempt: number | undefined;
  readonly stream: 'stdout' | 'stderr';
  /** Whether to wait for more output until the stream ends. */
  readonly follow: boolean;
  readonly encoding: 'text' | 'base64';
  /** Applies backpressure: the task blocks rather than having unread output dropped. */
  readonly hold: boolean;
  readonly signal: AbortSignal;
}

export type LogChunk = Awaited<ReturnType<SkeinClient['tasks']['readLog']>>;

export interface LogPart {
  /** The task's output; unchanged with the encoding `base64`. */
  readonly bytes: Uint8Array;
  /** The node's response with metadata; null for bytes that were streamed in bulk. */
  readonly chunk: LogChunk | null;
}

/**
 * Reads one output stream from its first byte to its current end or, when following, until it ends. Only one part is
 * prefetched, so a slow reader does not increase memory use. Throws `peer-unreachable` if the requested attempt's
 * output cannot be reached.
 */
export async function* readLog(
  node: NodeConnection,
  request: LogRequest,
  from = 0,
): AsyncGenerator<LogPart, void, void> {
  const { follow, hold, signal } = request;
  let offset = from;
  const renewing = hold
    ? setInterval(() => void requestChunk(node, request, { offset, waitMs: 0 }), holdRenewalMs)
    : undefined;
  try {
    let next = requestChunk(node, request, { offset, waitMs: follow ? waitMs : 0 });
    for (;;) {
      const chunk = await awaitChunk(node, request, offset, next);
      const advanced = chunk.nextOffset > offset;
      offset = chunk.nextOffset;
      const over = (chunk.ended || !follow) && (!advanced || offset >= chunk.totalBytes);
      const hasBacklog = chunk.base64 !== undefined && offset < chunk.totalBytes;
      if (!over && !hasBacklog) next = requestChunk(node, request, { offset, waitMs: follow ? waitMs : 0 });
      const hasNotes = chunk.remarks !== undefined || describeMissingOutput(chunk, '') !== '';
      if (advanced || hasNotes) yield { bytes: bytesOf(chunk), chunk };
      if (over) return;
      // An incomplete multi-byte character yields no text yet, so pause before polling again.
      if (!advanced && request.encoding === 'text') await pause(retryMs, null, { signal });
      if (!hasBacklog) continue;
      for await (const bytes of node.output({ ...locationOf(request), hold, offset }, signal)) {
        offset += bytes.length;
        yield { bytes, chunk: null };
      }
      next = requestChunk(node, request, { offset, waitMs: follow ? waitMs : 0 });
    }
  } finally {
    clearInterval(renewing);
  }
}

/** Like `readLog`, but goes on after a restart of the node, from the same byte. */
export async function* followLog(context: CliContext, request: LogRequest): AsyncGenerator<LogPart, void, void> {
  let offset = 0;
  async function* read(node: NodeConnection): AsyncGenerator<LogPart | null> {
    yield* readLog(node, request, offset);
    yield null;
  }
  for await (const part of reconnectorOf(context).follow(request.signal, read, { hasBegun: true })) {
    if (part === null) return;
    offset = part.chunk?.nextOffset ?? offset + part.bytes.length;
    yield part;
  }
  request.signal.throwIfAborted();
}

const locationOf = ({ selector, attempt, stream }: LogRequest) => ({
  selector,
  stream,
  ...(attempt === undefined ? {} : { attempt }),
});

function requestChunk(
  { client }: NodeConnection,
  request: LogRequest,
  at: { readonly offset: number; readonly waitMs: number },
): Promise<LogChunk> {
  const { encoding, hold, signal } = request;
  const response = client.tasks.readLog({ ...locationOf(request), ...at, bytesMax, encoding, hold }, { signal });
  // Avoid an unhandled rejection if the reader stops before awaiting this prefetch.
  response.catch(() => undefined);
  return response;
}

/** Awaits a chunk, retrying for a while if the machine that has the output is unreachable. */
async function awaitChunk(
  node: NodeConnection,
  request: LogRequest,
  offset: number,
  first: Promise<LogChunk>,
): Promise<LogChunk> {
  let chunk = await first;
  for (let giveUpAt = Infinity; chunk.source === 'none';) {
    // A task that has not run has no output yet, or never will.
    if (request.attempt === undefined && (chunk.ended || !request.follow)) return chunk;
    if (!request.follow || performance.now() > giveUpAt) throw unreachableError(request);
    if (chunk.ended) giveUpAt = Math.min(giveUpAt, performance.now() + unreachableTimeoutMs);
    await pause(retryMs, null, { signal: request.signal });
    chunk = await requestChunk(node, request, { offset, waitMs });
  }
  return chunk;
}

const bytesOf = (chunk: LogChunk): Uint8Array =>
  chunk.base64 === undefined ? Buffer.from(chunk.text, 'utf8') : Buffer.from(chunk.base64, 'base64');

const unreachableError = ({ selector, attempt, stream }: LogRequest): FailureError =>
  failureError(
    'peer-unreachable',
    `the ${stream} of job ${selector}, attempt ${attempt ?? 1}, is on a machine that cannot be reached`,
    `If it is just off, try again later: skein logs ${selector}\nIf it has left the swarm since it ran the task, the output is gone, unless the job’s submitter has it.`,
  );

/**
 * Describes output that is missing before this chunk or at the end of the stream. Returns an empty string if nothing is
 * missing.
 */
export function describeMissingOutput(chunk: LogChunk | null, stream: string): string {
  if (chunk === null) return '';
  if (chunk.droppedBytes > 0)
    return `The program wrote ${formatIecSize(chunk.droppedBytes)} more to ${stream} than is kept.`;
  return chunk.missingBytes > 0 ? `… ${formatIecSize(chunk.missingBytes)} of ${stream} are not kept here …` : '';
}

/** Prints Skein's remarks on an attempt to standard error. `mark` names the task. */
export function noteRemarks(context: CliContext, chunk: LogChunk | null, mark = ''): void {
  for (const remark of chunk?.remarks ?? []) context.note(`${mark}skein: ${remark}`);
}
