import { callTimedOutFailure } from '../../../shared/contract/service-calls.ts';
import { FailureError, type Failure } from '../../../shared/domain/failure.ts';

/** Parses the caller's timeout in milliseconds; null means no timeout. */
export function parseTimeoutHeader(header: string | string[] | undefined): number | null {
  const timeoutMs = Number(header);
  return timeoutMs > 0 && Number.isFinite(timeoutMs) ? timeoutMs : null;
}

/** Converts the error of a service call into a Failure. `timedOutAfterMs` is set if the call was aborted by its timeout. */
export function callFailure(error: unknown, timedOutAfterMs: number | null): Failure {
  if (timedOutAfterMs !== null) return callTimedOutFailure(timedOutAfterMs);
  if (error instanceof FailureError) return error.failure;
  return { code: 'peer-unreachable', message: `The call could not be sent: ${String(error)}` };
}
