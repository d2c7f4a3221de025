import { isIndeterminate, FailureError, isFailure } from '../../shared/domain/failure.ts';
import { failureOf } from '../../shared/contract/client.ts';
import { ORPCError } from '@orpc/client';

/** Whether a write's error promises its client that it never takes effect. The workload's own timeout promises nothing. */
export function isDefinite(error: unknown): boolean {
  if (error instanceof ORPCError || error instanceof FailureError) return !isIndeterminate(failureOf(error).code);
  // The client library's errors have the fields of a failure.
  return isFailure(error) && !isIndeterminate(error.code);
}
