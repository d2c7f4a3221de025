import { fail, FailureError, ok, type Result } from '../../../shared/domain/failure.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { ByteStreams } from '../../ports/streams.ts';
import { breakOnAbort, isRecord, malformed, StreamReader, writeMessage } from './stream-messages.ts';

const responseBytesMax = 256;

type Answer = Readonly<Record<string, unknown>>;

/** Sends a best-effort query to another machine. Returns null if it is offline, times out, is too old or refuses. */
export async function queryPeerOrNull(
  streams: ByteStreams,
  node: NodeId,
  service: string,
  question: object,
  withinMs: number,
): Promise<Answer | null> {
  const answer = await queryPeer(streams, node, { service, question, withinMs });
  return answer.ok ? answer.value : null;
}

/** Like `queryPeerOrNull`, but returns the reason for a failure: `timed-out` if the machine did not respond. */
export async function queryPeer(
  streams: ByteStreams,
  node: NodeId,
  { service, question, withinMs, bytesMax = responseBytesMax }: PeerQuery,
): Promise<Result<Answer>> {
  const signal = AbortSignal.timeout(withinMs);
  try {
    const stream = await streams.open(node, service, { signal, timeoutMs: withinMs });
    const unwatch = breakOnAbort(stream, signal);
    try {
      await writeMessage(stream, question);
      const answer = await new StreamReader(stream).message(bytesMax);
      await stream.closeWrite();
      return isRecord(answer) ? ok(answer) : failureOf(malformed('no answer'));
    } finally {
      unwatch();
    }
  } catch (error) {
    if (!(error instanceof FailureError)) throw error;
    return signal.aborted ? fail('timed-out', msg('node.peerTimedOut')) : failureOf(error);
  }
}

interface PeerQuery {
  readonly service: string;
  readonly question: object;
  readonly withinMs: number;
  readonly bytesMax?: number;
}

const failureOf = (error: FailureError): Result<never> => ({ ok: false, failure: error.failure });
