import { once } from 'node:events';
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { BulkOutput } from '../../api/service-interfaces.ts';
import { FailureError } from '../../../shared/domain/failure.ts';

/**
 * Streams the task output that is available, as raw bytes and with backpressure. The query takes the same parameters as
 * `tasks.readLog`, which also reports errors; a failure here only ends the response.
 */
export async function sendOutput(
  output: BulkOutput | undefined,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const query = new URL(request.url ?? '', 'http://localhost').searchParams;
  const attempt = query.get('attempt');
  const position = {
    selector: query.get('selector') ?? '',
    stream: query.get('stream') === 'stderr' ? ('stderr' as const) : ('stdout' as const),
    offset: wholeNumber(query.get('offset')),
    hold: query.get('hold') === 'true',
    ...(attempt === null ? {} : { attempt: wholeNumber(attempt) }),
  };
  const disconnected = new AbortController();
  response.once('close', () => disconnected.abort());
  try {
    for await (const bytes of output?.(position, { signal: disconnected.signal }) ?? [])
      if (!response.write(bytes)) await once(response, 'drain', { signal: disconnected.signal });
  } catch (error) {
    if (!disconnected.signal.aborted && !(error instanceof FailureError)) throw error;
  }
  response.end();
}

function wholeNumber(text: string | null): number {
  const value = Number(text ?? 0);
  return Number.isSafeInteger(value) && value >= 0 ? value : 0;
}
