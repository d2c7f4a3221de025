/** Parses what is typed into the fields of the submit form. */
import type { Submission } from '../../shared/contract/submission.ts';
import { failureOf } from '../../shared/contract/client.ts';
import { parseArrayOption } from '../../shared/contract/each-options.ts';
import type { Text } from '../../shared/language/message.ts';
import { t } from '../../shared/language/i18n.ts';
import type { DraftFields } from './draft-fields.svelte.ts';

export const nameMax = 120;

export const nameOfLine = (line: string): string => line.trim().slice(0, nameMax);

export const splitLines = (text: string): string[] =>
  text
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '');

export const splitAtCommas = (text: string): string[] => splitLines(text.replaceAll(',', '\n'));

/** An empty last line is the end of the text, not a task. */
export const linesOf = (text: string): string[] =>
  text
    .replace(/\n+$/, '')
    .split('\n')
    .filter((line, _index, all) => all.length > 1 || line !== '');

/** Accepts a decimal point or comma. */
export const minutesOf = ({ timeoutMinutes }: DraftFields): number => Number(timeoutMinutes.replace(',', '.'));

/** Parses the numbers into the API's form, or returns the error. */
export function rangeOf({ numbers }: DraftFields): NonNullable<Submission['each']> | { readonly message: Text } {
  try {
    return parseArrayOption(numbers, t('newJob.numbers'));
  } catch (error) {
    return failureOf(error);
  }
}
