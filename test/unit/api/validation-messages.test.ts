import { describe, expect, it } from 'vitest';
import * as z from 'zod/mini';
import { badInputFailure, formatFieldPath } from '../../../shared/contract/input-errors.ts';
import { translated } from '../../../shared/language/i18n.ts';
import { english } from '../../../shared/language/message.ts';
import { validationMessage } from '../../../src-main/api/validation-messages.ts';

const schema = z.object({
  name: z.string().check(z.minLength(1), z.maxLength(5)),
  slots: z.optional(z.number().check(z.gte(0), z.lte(8))),
  machines: z.optional(z.int()),
  names: z.optional(z.array(z.string()).check(z.maxLength(2))),
  waitMs: z.optional(z.number().check(z.gte(100))),
  code: z.optional(z.string().check(z.regex(/^\d+$/))),
  role: z.optional(z.enum(['admin', 'worker'])),
});

function complaint(input: unknown): string {
  const { error } = schema.safeParse(input, { error: (issue) => english(validationMessage(issue)) });
  const [issue] = error?.issues ?? [];
  return issue === undefined ? '' : `${english(formatFieldPath(issue.path))}: ${issue.message}`;
}

describe('validation messages for invalid input', () => {
  it.each([
    [{ name: '' }, 'name: must not be empty'],
    [{ name: 'a longer one' }, 'name: must have at most 5 characters'],
    [{}, 'name: is missing'],
    [{ name: 7 }, 'name: must be a text'],
    [{ name: 'a', machines: 1.5 }, 'machines: must be a whole number'],
    [{ name: 'a', machines: null }, 'machines: must be a number'],
    [{ name: 'a', names: 'b' }, 'names: must be an array'],
    [{ name: 'a', slots: 9 }, 'slots: must be at most 8'],
    [{ name: 'a', slots: -1 }, 'slots: must be at least 0'],
    [{ name: 'a', names: ['1', '2', '3'] }, 'names: must have at most 2 entries'],
    [{ name: 'a', role: 'king' }, 'role: must be one of: admin, worker'],
    [{ name: 'a', waitMs: 0 }, 'wait: must be at least 0.1 seconds'],
    [{ name: 'a', code: 'x' }, 'code: has a character or a form that is not allowed here'],
    [{ name: 'a' }, ''],
  ])('%j: %s', (input, words) => {
    expect(complaint(input)).toBe(words);
  });
});

describe('a mistake that can be typed into a form', () => {
  it.each([
    [{ name: '' }, 'An entry is missing.'],
    [{ name: 'a', machines: null }, 'A number is missing.'],
    [{ name: 'a', machines: 1.5 }, 'A number has decimals: it must be a whole number.'],
    [{ name: 'a', slots: 9 }, 'A number is too large: it may be at most 8.'],
    [{ name: 'a', slots: -1 }, 'A number is too small: it must be at least 0.'],
  ])('%j names its field for programs, but not in the window', (input, inWindow) => {
    const { error } = schema.safeParse(input, { error: (issue) => english(validationMessage(issue)) });
    const { message } = badInputFailure(error?.issues ?? []);
    expect([english(message), translated(message)]).toEqual([complaint(input), inWindow]);
  });
});

describe('the display name of an input field', () => {
  it.each([
    [['each', 'lines', 2], 'line 3'],
    [['argv', 0], 'program'],
    [['argv', 2], 'argument 2'],
    [['timeoutMs'], 'timeout'],
    [['outputFolder'], 'output folder'],
    [['env', 'HOME'], 'variable HOME'],
    [[], 'input'],
  ])('%j is called %s', (path, words) => {
    expect(english(formatFieldPath(path))).toBe(words);
  });
});
