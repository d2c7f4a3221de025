import type { NodeId } from '../../../shared/domain/ids.ts';
import type { Clock } from '../../ports/clock.ts';
import type { ByteStream, ByteStreams } from '../../ports/streams.ts';
import { pause } from './backoff.ts';
import { breakOnAbort, isRecord, StreamReader, writeMessage } from './stream-messages.ts';

/** The keep-alive interval. The sender gives up after a minute of silence. */
const keepAliveMs = 10_000;
const openTimeoutMs = 5_000;
const responseBytesMax = 4 * 1_024;

/**
 * Runs `work`, which fetches files, while sending keep-alives to the other side. The signal aborts if the other side
 * disconnects.
 */
export async function withTransferKeepAlive<Value>(
  stream: ByteStream,
  clock: Clock,
  work: (signal: AbortSignal) => Promise<Value>,
): Promise<Value> {
  const finished = new AbortController();
  const keepingAlive = (async () => {
    while (await pause(clock, keepAliveMs, finished.signal)) await writeMessage(stream, { coming: true });
  })().catch(() => finished.abort());
  try {
    return await work(finished.signal);
  } finally {
    finished.abort('they have come');
    await keepingAlive;
  }
}

/** Reads the final response of a peer that uses `withTransferKeepAlive`, skipping the keep-alives. */
export async function readAfterKeepAlives(reader: StreamReader, bytesMax: number): Promise<unknown> {
  let response = await reader.message(bytesMax);
  while (isRecord(response) && response['coming'] === true) response = await reader.message(bytesMax);
  return response;
}

/** Asks another machine to fetch something from this one and store it. Returns whether it did. */
export async function requestRemoteCopy(
  streams: ByteStreams,
  node: NodeId,
  service: string,
  request: object,
  signal: AbortSignal,
): Promise<boolean> {
  const stream = await streams.open(node, service, { signal, timeoutMs: openTimeoutMs });
  const unwatch = breakOnAbort(stream, signal);
  try {
    await writeMessage(stream, request);
    const response = await readAfterKeepAlives(new StreamReader(stream), responseBytesMax);
    await stream.closeWrite();
    return isRecord(response) && response['kept'] === true;
  } catch (error) {
    stream.abort('the offer failed');
    throw error;
  } finally {
    unwatch();
  }
}
