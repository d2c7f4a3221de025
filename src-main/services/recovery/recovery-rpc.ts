import { fail, ok, type Result } from '../../../shared/domain/failure.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import type { ByteStreams } from '../../ports/streams.ts';
import { isRecord, malformed, StreamReader, writeMessage } from '../common/stream-messages.ts';

const recoveryService = 'recovery';
const messageBytesMax = 64 * 1_024;
const openTimeoutMs = 5_000;

type RpcRequest = Readonly<Record<string, unknown>>;

/** Recovery requests between machines: one request and one response per stream. */
export class RecoveryRpc {
  readonly #streams: ByteStreams;

  constructor(streams: ByteStreams) {
    this.#streams = streams;
  }

  /** Throws a FailureError when the machine cannot be reached or does not answer. */
  async ask(node: NodeId, request: RpcRequest): Promise<unknown> {
    const stream = await this.#streams.open(node, recoveryService, { timeoutMs: openTimeoutMs });
    try {
      await writeMessage(stream, request);
      await stream.closeWrite();
      return await new StreamReader(stream).message(messageBytesMax);
    } finally {
      stream.abort('answered');
    }
  }

  serve(answer: (request: RpcRequest, from: NodeId) => Promise<object>): void {
    this.#streams.handle(recoveryService, async (stream) => {
      const request = await new StreamReader(stream).message(messageBytesMax);
      if (!isRecord(request)) throw malformed('no question');
      await writeMessage(stream, await answer(request, stream.peer));
      await stream.closeWrite();
    });
  }
}

/** Encodes a machine's verdict on an order: how much longer it waits, or why it refuses. */
export const encodeOrderVerdict = (verdict: Result<number | null>): object =>
  verdict.ok ? { waitMs: verdict.value } : { message: verdict.failure.message, hint: verdict.failure.hint };

/** Decodes a verdict. The peer is not trusted, so a malformed response counts as a refusal. */
export function decodeOrderVerdict(answer: unknown): Result<number | null> {
  if (!isRecord(answer)) return fail('malformed', 'it did not answer');
  const { promised, waitMs, message, hint } = answer;
  if (waitMs === null || typeof waitMs === 'number') return ok(waitMs);
  // Versions without second signatures send only `promised`.
  if (promised === true) return ok(0);
  const why = typeof message === 'string' ? message : 'it did not say why';
  return fail('precondition-failed', why, typeof hint === 'string' ? hint : 'Try again.');
}
