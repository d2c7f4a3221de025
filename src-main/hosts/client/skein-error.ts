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

/** The options of `submit` that answer a question, by the flags that the node's hint names. */
const optionsByFlag = {
  '--project': 'project',
  '--only-named': 'onlyNamed',
  '--gitignore': 'gitignore',
  '--input': 'inputs',
  '--exclude': 'exclude',
} as const;

/** Nothing was submitted, because Skein needs to know which files to send. Any one of `options` answers that. */
export class NeedsAnswerError extends SkeinError {
  declare readonly code: 'needs-answer';
  readonly options: readonly (typeof optionsByFlag)[keyof typeof optionsByFlag][];

  constructor(failure: Failure, cause?: unknown) {
    const named = Object.entries(optionsByFlag).filter(([flag]) => english(failure.hint)?.includes(flag));
    const asOptions = named.map(([flag, option]) => `${flag} is ${option}`).join(', ');
    super({ ...failure, hint: `${english(failure.hint)}. As options of submit(): ${asOptions}.` }, { cause });
    this.options = named.map(([, option]) => option);
  }
}
