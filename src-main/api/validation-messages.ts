import type * as z from 'zod/mini';
import type { Text } from '../../shared/language/message.ts';
import { msg } from '../../shared/language/msg.ts';

type RawIssue = Parameters<z.core.$ZodErrorMap>[0];

/**
 * Describes a validation issue for users, to follow the field's name: “name: must not be empty”. Returns null to use
 * the library's message.
 */
export function validationMessage(issue: RawIssue): Text | null {
  switch (issue.code) {
    case 'too_small':
      return issue.minimum === 1 && issue.origin !== 'number'
        ? msg('input.mustNotBeEmpty')
        : bound(issue, 'min', Number(issue.minimum));
    case 'too_big':
      return bound(issue, 'max', Number(issue.maximum));
    case 'invalid_type':
      return issue.input === undefined ? msg('input.isMissing') : wrongType(issue.expected);
    case 'invalid_value':
      return msg('input.mustBeOneOf', { values: issue.values.map(String).join(', ') });
    case 'invalid_format':
      // The library's message quotes the regular expression.
      return issue.format === 'regex' ? msg('input.wrongFormat') : null;
    default:
      return null;
  }
}

function bound({ origin, path }: RawIssue & { readonly origin: string }, side: 'min' | 'max', count: number): Text {
  if (origin === 'string') return msg(side === 'min' ? 'input.minCharacters' : 'input.maxCharacters', { count });
  if (origin === 'array' || origin === 'set')
    return msg(side === 'min' ? 'input.minEntries' : 'input.maxEntries', { count });
  return String(path?.at(-1)).endsWith('Ms')
    ? msg(side === 'min' ? 'input.minSeconds' : 'input.maxSeconds', { count: count / 1_000 })
    : msg(side === 'min' ? 'input.minValue' : 'input.maxValue', { count });
}

/** Only programs can give the wrong type for anything but a number or a text. */
function wrongType(expected: string): Text {
  if (expected === 'int') return msg('input.mustBeWholeNumber');
  if (expected === 'number') return msg('input.mustBeNumber');
  if (expected === 'string') return msg('input.mustBeText');
  return msg('input.mustBeType', { type: `${/^[aeiou]/.test(expected) ? 'an' : 'a'} ${expected}` });
}
