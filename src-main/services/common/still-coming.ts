import type { NodeId } from '../../../shared/domain/ids.ts';
import type { Clock } from '../../ports/clock.ts';
import type { ByteStream, ByteStreams } from '../../ports/streams.ts';
import { pause } from './backoff.ts';
import { breakOnAbort, isRecord, StreamReader, writeMessage } from './stream-messages.ts';

/** Whoever offers something gives up after a minute of silence. */
const tellMs = 10_000;
const openMs = 5_000;
const answerBytesMax = 4 * 1_024;

/** Tells the other side from time to time that its files are coming. The signal aborts when it has left. */
export async function whileComing<Value>(
  stream: ByteStream,
  clock: Clock,
  work: (signal: AbortSignal) => Promise<Value>,
): Promise<Value> {
  const over = new AbortController();
  const telling = (async () => {
    while (await pause(clock, tellMs, over.signal)) await writeMessage(stream, { coming: true });
  })().catch(() => over.abort());
  try {
    return await work(over.signal);
  } finally {
    over.abort('they have come');
    await telling;
  }
}

/** What the other side of `whileComing` answers in the end. */
export async function answerOnceCome(reader: StreamReader, bytesMax: number): Promise<unknown> {
  let answer = await reader.message(bytesMax);
  while (isRecord(answer) && answer['coming'] === true) answer = await reader.message(bytesMax);
  return answer;
}

/** Offers another machine something that it fetches from here. Answers whether it keeps that. */
export async function askToKeep(
  streams: ByteStreams,
  node: NodeId,
  service: string,
  offer: object,
  signal: AbortSignal,
): Promise<boolean> {
  const stream = await streams.open(node, service, { signal, timeoutMs: openMs });
  const unwatch = breakOnAbort(stream, signal);
  try {
    await writeMessage(stream, offer);
    const answer = await answerOnceCome(new StreamReader(stream), answerBytesMax);
    await stream.closeWrite();
    return isRecord(answer) && answer['kept'] === true;
  } catch (error) {
    stream.abort('the offer failed');
    throw error;
  } finally {
    unwatch();
  }
}
