import { english, isText, storedText, type Text } from '../language/message.ts';

/**
 * Expected failures, as opposed to bugs. Callers match on `code`; users read `message` (what happened) and `hint` (the
 * next step).
 */
export const failureCodes = [
  'bad-input',
  'not-found',
  'not-a-member',
  'not-authorised',
  'no-quorum',
  'no-coordinator',
  'timed-out',
  'unknown-outcome',
  'precondition-failed',
  'refused-by-owner',
  'peer-unreachable',
  'already-exists',
  'limit-reached',
  'disk-full',
  'disk-failed',
  'corrupt',
  'unsupported-version',
  'malformed',
  'invitation-malformed',
  'invitation-expired',
  'invitation-used',
  'invitation-wrong-secret',
  'invitation-foreign',
  'invitation-denied',
  'port-in-use',
  'cancelled',
  'not-running',
  'internal',
  'needs-answer',
  'results-pending',
  'task-failed',
] as const;

export type FailureCode = (typeof failureCodes)[number];

/** What a node answers while it stops. */
export const isInterruption = (code: FailureCode): boolean => code === 'unknown-outcome' || code === 'cancelled';

/** Whether a write that failed with this code may have taken effect, or still may. After any other code it never does. */
export const isIndeterminate = (code: FailureCode): boolean => isInterruption(code) || code === 'internal';

/** Whether a failure passes when the majority is back, or the node has recovered. */
export const isOutage = (code: FailureCode): boolean =>
  isInterruption(code) || ['no-quorum', 'no-coordinator', 'timed-out', 'disk-full', 'disk-failed'].includes(code);

export interface Failure {
  readonly code: FailureCode;
  readonly message: Text;
  readonly hint?: Text | undefined;
}

/** Whether an untrusted value has the shape of a `Failure`. */
export function isFailure(value: unknown): value is Failure {
  if (typeof value !== 'object' || value === null) return false;
  const { code, message, hint } = value as { readonly [Name in keyof Failure]?: unknown };
  const isKnown = failureCodes.some((known) => known === code);
  return isKnown && isText(message) && (hint === undefined || isText(hint));
}

/** A failure that may have arrived as English text. */
export const storedFailure = ({ code, message, hint }: Failure): Failure => ({
  code,
  message: storedText(message),
  ...(hint !== undefined && { hint: storedText(hint) }),
});

/** Carries an expected failure through code that throws. Its `failure` reaches API clients unchanged. */
export class FailureError extends Error {
  override readonly name = 'FailureError';
  readonly failure: Failure;

  constructor(failure: Failure, options?: { cause?: unknown }) {
    super(english(failure.message), options);
    this.failure = failure;
  }
}

export type Result<Value> =
  { readonly ok: true; readonly value: Value } | { readonly ok: false; readonly failure: Failure };

export const ok = <Value>(value: Value): Result<Value> => ({ ok: true, value });

export const makeFailure = (code: FailureCode, message: Text, hint?: Text): Failure => ({ code, message, hint });

export const fail = (code: FailureCode, message: Text, hint?: Text): { ok: false; failure: Failure } => ({
  ok: false,
  failure: makeFailure(code, message, hint),
});

/** Like `fail`, for code that throws. */
export const failureError = (code: FailureCode, message: Text, hint?: Text, cause?: unknown): FailureError =>
  new FailureError(makeFailure(code, message, hint), cause === undefined ? undefined : { cause });

/** Invalid user input: `message` says what is wrong, `hint` how to correct it. */
export const usageError = (message: Text, hint: Text): FailureError => failureError('bad-input', message, hint);

/** Returns the result's value or throws its failure. Used at the boundary between services and the API. */
export function unwrapResult<Value>(result: Result<Value>): Value {
  if (!result.ok) throw new FailureError(result.failure);
  return result.value;
}

/** Returns a catch handler that yields `value` for an expected failure and rethrows any other error. */
export const fallbackOnFailure =
  <Value>(value: Value) =>
  (error: unknown): Value => {
    if (error instanceof FailureError) return value;
    throw error;
  };

/** Converts a thrown value to a `Failure`; unexpected errors become `internal`. */
export const toFailure = (error: unknown): Failure =>
  error instanceof FailureError ? error.failure : makeFailure('internal', String(error));

/** Returns the failure that `work` throws. Other errors are bugs, and pass. */
export const toResult = <Value>(work: () => Promise<Value>): Promise<Result<Value>> =>
  work().then(ok, (error: unknown) => {
    if (error instanceof FailureError) return { ok: false, failure: error.failure };
    throw error;
  });
