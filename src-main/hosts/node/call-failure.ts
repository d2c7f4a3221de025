import { timedOut } from '../../../shared/contract/service-calls.ts';
import { FailureError, type Failure } from '../../../shared/domain/failure.ts';

/** What a caller says of how long it waits; null: for ever. */
export function timeoutIn(header: string | string[] | undefined): number | null {
  const timeoutMs = Number(header);
  return timeoutMs > 0 && Number.isFinite(timeoutMs) ? timeoutMs : null;
}

/** Why a call has no answer. `lateMs`: it has waited for so long, which is why it was given up. */
export function callFailure(error: unknown, lateMs: number | null): Failure {
  if (lateMs !== null) return timedOut(lateMs);
  if (error instanceof FailureError) return error.failure;
  return { code: 'peer-unreachable', message: `The call broke off: ${String(error)}` };
}
