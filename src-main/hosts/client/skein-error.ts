import { english } from '../../../shared/language/message.ts';
import type { Failure, FailureCode } from './contract.ts';

/**
 * The error thrown by the client library. Compare `code` in programs; show users `message` and `hint`, which suggests a
 * next step.
 */
export class SkeinError extends Error {
  override readonly name = 'SkeinError';
  readonly code: FailureCode;
  readonly hint: string | undefined;

  constructor({ code, message, hint }: Failure, options?: { readonly cause?: unknown }) {
    super(english(message), options);
    this.code = code;
    this.hint = english(hint);
  }
}
