import { durationText, parseDuration } from './duration.ts';
import { usage } from './failure.ts';
import type { FieldKind } from './job-fields.ts';
import { bytesIn, typedSize } from './sizes.ts';
import { taskMemoryMin } from './task.ts';
import { wholeNumber } from './whole-number.ts';

/** What is known where something was typed. */
export interface Typing {
  /** The name of the field, as whoever typed it knows it: `--retries`, or `retries` in a file. */
  readonly name: string;
  folder(path: string): string;
  /** A variable of their own, which a name alone passes on. */
  variable(name: string): string | undefined;
}

/**
 * What was typed for a field as the contract takes it: a text, several for what may be repeated, `true` for a switch. Undefined for
 * what holds anyway. Throws `bad-input` and names the field.
 */
export function fieldValue(kind: FieldKind, typed: unknown, typing: Typing): unknown {
  const { name } = typing;
  switch (kind.type) {
    case 'text':
    case 'texts':
    case 'switch':
      return typed;
    case 'machines': {
      const machines = textsOf(typed);
      return machines.length === 1 ? machines[0] : machines;
    }
    case 'folder':
      return typing.folder(String(typed));
    case 'variables':
      return variablesOf(textsOf(typed), typing);
    case 'duration':
      return parseDuration(String(typed), name);
    case 'size':
      return sizeOf(String(typed), name);
    case 'count':
      return wholeNumber(name, String(typed), kind.least, kind.most);
    case 'choice':
      if (!kind.words.includes(String(typed)))
        throw usage(`${name} cannot be “${String(typed)}”`, `Give one of ${kind.words.join(', ')}.`);
      return typed === kind.usual ? undefined : typed;
  }
}

/** What to type for a value, once for each time that it is said: not at all for what holds anyway. */
export function typedOf(kind: FieldKind, value: unknown): readonly string[] {
  switch (kind.type) {
    case 'variables':
      return Object.entries(value as Readonly<Record<string, string>>).map(([key, text]) => `${key}=${text}`);
    case 'duration':
      return [durationText(Number(value))];
    case 'size':
      return [typedSize(Number(value))];
    case 'count':
      return value === kind.usual ? [] : [String(value)];
    case 'choice':
      return value === kind.usual ? [] : [String(value)];
    default:
      return textsOf(value);
  }
}

const textsOf = (value: unknown): readonly string[] => [value].flat().map(String);

function sizeOf(typed: string, name: string): number {
  const bytes = bytesIn(typed);
  if (bytes === null || bytes < taskMemoryMin)
    throw usage(`${name} cannot be “${typed}”`, 'Give a size such as 4G or 500 MB.');
  return bytes;
}

function variablesOf(pairs: readonly string[], { name: field, variable }: Typing): Record<string, string> {
  const env: Record<string, string> = {};
  for (const pair of pairs) {
    const at = pair.indexOf('=');
    const name = at < 0 ? pair : pair.slice(0, at);
    const value = at < 0 ? variable(name) : pair.slice(at + 1);
    if (name === '')
      throw usage(`${field} cannot be “${pair}”`, 'Give NAME=VALUE, or NAME to pass on your own variable.');
    if (value === undefined)
      throw usage(
        `${field} ${name}: there is no such variable here`,
        `Set it, or give its value: ${field} ${name}=VALUE`,
      );
    env[name] = value;
  }
  return env;
}

const padded = (number: number, digits = 0): string => String(number).padStart(digits, '0');

/** Numbers as `--array` takes them. */
export const arrayText = (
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
