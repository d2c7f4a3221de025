import { usage } from '../../../shared/domain/failure.ts';
import type { FieldKind } from '../../../shared/domain/job-fields.ts';
import { commandOfText } from './command-text.ts';
import type { TextEntry, TextValue } from './job-text.ts';

/** The value of an entry as the command line would hand it over. Throws `bad-input`. */
export function typedValue(type: FieldKind['type'], entry: TextEntry): unknown {
  switch (type) {
    case 'texts':
    case 'machines':
      return textsOf(entry);
    case 'variables':
      return isMap(entry.value)
        ? Object.entries(entry.value).map(([name, value]) => `${name}=${textOf({ ...entry, value })}`)
        : textsOf(entry);
    case 'switch':
      return switchOf(entry);
    default:
      return textsOf(entry).join(', ');
  }
}

/** One text, or several. */
export const textsOf = (entry: TextEntry): string[] =>
  isList(entry.value) ? entry.value.map((value) => textOf({ ...entry, value })) : [textOf(entry)];

/** The words of a command, which is a list of them or a text. */
export const wordsOf = (entry: TextEntry): string[] =>
  isList(entry.value) ? textsOf(entry) : commandOfText(textOf(entry));

export function switchOf(entry: TextEntry): true | undefined {
  const text = textOf(entry).toLowerCase();
  if (text === 'true') return true;
  if (text === 'false') return undefined;
  throw usage(`${entry.key} cannot be “${text}”`, 'Give true or false.');
}

export function textOf({ key, value }: TextEntry): string {
  if (typeof value === 'string') return value;
  if (value === null) return '';
  // YAML reads {stem} without quotes as a key of its own.
  const [name = '', ...more] = isMap(value) ? Object.keys(value) : [];
  if (name !== '' && more.length === 0) throw usage(`${key} needs quotes`, `Write '{${name}}'.`);
  throw usage(`${key} must be a text`, 'Put it into quotes.');
}

const isMap = (value: TextValue): value is { readonly [key: string]: TextValue } =>
  typeof value === 'object' && value !== null && !isList(value);

const isList = (value: TextValue): value is readonly TextValue[] => Array.isArray(value);
