import { FailureError } from '../../shared/domain/failure.ts';
import { english } from '../../shared/language/message.ts';

/** Rejects like `call`, but with the failure's messages as text. */
export const failingInEnglish = (call: unknown): Promise<unknown> =>
  Promise.resolve(call).catch((error: unknown) => {
    throw error instanceof FailureError ? new FailureError(english(error.failure)) : error;
  });
