import { usageError } from '../../../shared/domain/failure.ts';
import type { FieldKind } from '../../../shared/domain/job-fields.ts';
import { msg } from '../../../shared/language/msg.ts';
import { parseCommandText } from './parse-command.ts';
import type { JobFileEntry, JobFileValue } from './yaml-entries.ts';

/** Converts an entry's value to the form that the command line would provide. Throws `bad-input`. */
export function entryAsFlagValue(type: FieldKind['type'], entry: JobFileEntry): unknown {
  switch (type) {
    case 'texts':
    case 'machines':
      return entryAsStrings(entry);
    case 'variables':
      return isMap(entry.value)
        ? Object.entries(entry.value).map(([name, value]) => `${name}=${entryAsString({ ...entry, value })}`)
        : entryAsStrings(entry);
    case 'switch':
      return entryAsSwitch(entry);
    default:
      return entryAsStrings(entry).join(', ');
  }
}

/** Reads a string or a list of strings. */
export const entryAsStrings = (entry: JobFileEntry): string[] =>
  isList(entry.value) ? entry.value.map((value) => entryAsString({ ...entry, value })) : [entryAsString(entry)];

/** Reads a command, given either as a list of arguments or as one string. */
export const entryAsArgv = (entry: JobFileEntry): string[] =>
  isList(entry.value) ? entryAsStrings(entry) : parseCommandText(entryAsString(entry));

export function entryAsSwitch(entry: JobFileEntry): true | undefined {
  const text = entryAsString(entry).toLowerCase();
  if (text === 'true') return true;
  if (text === 'false') return undefined;
  throw usageError(msg('jobFile.invalidValue', { key: entry.key, text }), msg('jobFile.giveBoolean'));
}

export function entryAsString({ key, value }: JobFileEntry): string {
  if (typeof value === 'string') return value;
  // YAML parses an unquoted {stem} as a mapping.
  const [name = '', ...more] = isMap(value) ? Object.keys(value) : [];
  if (name !== '' && more.length === 0)
    throw usageError(msg('jobFile.needsQuotes', { key }), msg('jobFile.writeQuoted', { quoted: `'{${name}}'` }));
  throw usageError(msg('jobFile.mustBeString', { key }), msg('jobFile.putInQuotes'));
}

const isMap = (value: JobFileValue): value is { readonly [key: string]: JobFileValue } =>
  typeof value === 'object' && !isList(value);

const isList = (value: JobFileValue): value is readonly JobFileValue[] => Array.isArray(value);
