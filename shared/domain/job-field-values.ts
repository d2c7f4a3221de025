import { toDurationOption, parseDuration } from './duration.ts';
import { usageError } from './failure.ts';
import type { FieldKind } from './job-fields.ts';
import { parseByteSize, toSizeOption } from './byte-sizes.ts';
import { taskMemoryMin } from './task.ts';
import { parseIntegerOption } from './parse-integer.ts';
import { msg } from '../language/msg.ts';

/** The context in which the user entered a field. */
export interface FieldParseContext {
  /** The field's name as the user wrote it: `--retries`, or `retries` in a job file. */
  readonly name: string;
  folder(path: string): string;
  /** Looks up one of the user's environment variables, for `--env NAME` without a value. */
  variable(name: string): string | undefined;
}

/**
 * Converts user input (a string, several for a repeatable option, or `true` for a switch) to the contract's value.
 * Returns undefined for the default choice. Throws `bad-input`, naming the field.
 */
export function parseFieldValue(kind: FieldKind, input: unknown, context: FieldParseContext): unknown {
  const { name } = context;
  switch (kind.type) {
    case 'text':
    case 'texts':
    case 'switch':
      return input;
    case 'machines': {
      const machines = toStrings(input);
      return machines.length === 1 ? machines[0] : machines;
    }
    case 'folder':
      return context.folder(String(input));
    case 'variables':
      return parseEnvPairs(toStrings(input), context);
    case 'duration':
      return parseDuration(String(input), name);
    case 'size':
      return parseMemorySize(String(input), name);
    case 'count':
      return parseIntegerOption(name, String(input), kind.least, kind.most);
    case 'choice':
      if (!kind.words.includes(String(input)))
        throw usageError(
          msg('jobFile.invalidValue', { key: name, text: String(input) }),
          msg('messaging.choosePolicy', { choices: kind.words.join(', ') }),
        );
      return input === kind.usual ? undefined : input;
  }
}

/** The inverse of `parseFieldValue`: one string per occurrence of the option, and none for the default value. */
export function formatFieldValue(kind: FieldKind, value: unknown): readonly string[] {
  switch (kind.type) {
    case 'variables':
      return Object.entries(value as Readonly<Record<string, string>>).map(([key, text]) => `${key}=${text}`);
    case 'duration':
      return [toDurationOption(Number(value))];
    case 'size':
      return [toSizeOption(Number(value))];
    case 'count':
      return value === kind.usual ? [] : [String(value)];
    case 'choice':
      return value === kind.usual ? [] : [String(value)];
    default:
      return toStrings(value);
  }
}

const toStrings = (value: unknown): readonly string[] => [value].flat().map(String);

function parseMemorySize(input: string, name: string): number {
  const bytes = parseByteSize(input);
  if (bytes === null || bytes < taskMemoryMin)
    throw usageError(msg('jobFile.invalidValue', { key: name, text: input }), msg('input.sizeExamples'));
  return bytes;
}

function parseEnvPairs(pairs: readonly string[], { name: field, variable }: FieldParseContext): Record<string, string> {
  const env: Record<string, string> = {};
  for (const pair of pairs) {
    const at = pair.indexOf('=');
    const name = at < 0 ? pair : pair.slice(0, at);
    const value = at < 0 ? variable(name) : pair.slice(at + 1);
    if (name === '')
      throw usageError(msg('jobFile.invalidValue', { key: field, text: pair }), msg('input.variableSyntax'));
    if (value === undefined)
      throw usageError(msg('input.noSuchVariable', { field, name }), msg('input.setVariable', { field, name }));
    env[name] = value;
  }
  return env;
}

const padded = (number: number, digits = 0): string => String(number).padStart(digits, '0');

/** Formats numbers as a value for `--array`. */
export const formatArrayOption = (
  each:
    | { readonly type: 'numbers'; readonly numbers: readonly number[]; readonly digits?: readonly number[] | undefined }
    | {
        readonly type: 'range';
        readonly from: number;
        readonly to: number;
        readonly step?: number | undefined;
        readonly digits?: number | undefined;
      },
): string =>
  each.type === 'numbers'
    ? each.numbers.map((number, at) => padded(number, each.digits?.[at])).join(',')
    : `${padded(each.from, each.digits)}-${padded(each.to, each.digits)}${(each.step ?? 1) === 1 ? '' : `:${each.step ?? 1}`}`;
