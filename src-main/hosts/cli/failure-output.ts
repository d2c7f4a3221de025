import type { Failure } from '../../../shared/domain/failure.ts';
import { escapeJsonControls } from '../../../shared/domain/escape-controls.ts';
import { english } from '../../../shared/language/message.ts';
import type { CliEnvironment } from './cli-context.ts';
import { isRetryable } from './exit-codes.ts';
import { sanitizeForTerminal } from './sanitize-output.ts';

/** Prints a failure and its hint to standard error, as text or as one JSON object. */
export function printFailure(world: CliEnvironment, failure: Failure, json: boolean): void {
  const { code, message, hint } = failure;
  if (json) {
    const error = {
      code: code.toUpperCase().replaceAll('-', '_'),
      message,
      ...(hint === undefined ? {} : { hint }),
      retryable: isRetryable(failure),
    };
    world.stderr.write(`${escapeJsonControls(JSON.stringify({ error }))}\n`);
    return;
  }
  world.stderr.write(`skein: ${sanitizeForTerminal(english(message))}\n`);
  if (hint !== undefined && hint !== '') world.stderr.write(`  ${sanitizeForTerminal(english(hint))}\n`);
}
