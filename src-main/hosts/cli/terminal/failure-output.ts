import type { Failure } from '../../../../shared/domain/failure.ts';
import { escapeJsonControls } from '../../../../shared/domain/escape-controls.ts';
import { english } from '../../../../shared/language/message.ts';
import type { CliEnvironment } from '../cli-context.ts';
import { isRetryable } from '../exit-codes.ts';
import { sanitizeForTerminal } from './sanitize-output.ts';

export const failureDocument = (failure: Failure): object => ({
  code: failure.code.toUpperCase().replaceAll('-', '_'),
  message: failure.message,
  hint: failure.hint,
  retryable: isRetryable(failure),
});

/** Prints a failure and its hint to standard error, as text or as one JSON object. */
export function printFailure(world: CliEnvironment, failure: Failure, json: boolean): void {
  const { message, hint } = failure;
  if (json) {
    world.stderr.write(`${escapeJsonControls(JSON.stringify({ error: failureDocument(failure) }))}\n`);
    return;
  }
  world.stderr.write(`skein: ${sanitizeForTerminal(english(message))}\n`);
  if (hint !== undefined && hint !== '') world.stderr.write(`  ${sanitizeForTerminal(english(hint))}\n`);
}
