import type { TemplateField } from '../../../shared/contract/job-files.ts';
import { usageError } from '../../../shared/domain/failure.ts';
import { findClosestWord } from '../../../shared/domain/did-you-mean.ts';
import { msg } from '../../../shared/language/msg.ts';
import { fillCommand } from '../common/fill-command.ts';
import { replaceBraces } from '../common/placeholders.ts';
import { readEntry, type LineLocator, type JobFileEntry, type JobFileValue } from './yaml-entries.ts';
import { entryAsString, entryAsStrings, entryAsArgv } from './entry-values.ts';

/** The built-in placeholders, which fields cannot be named after. */
const reservedNames = ['file', 'name', 'stem', 'ext', 'dir', 'noext', 'line', 'index', 'machine', 'results'];
const fieldsMax = 50;
/** A long value in many placeholders could make a small file huge. */
const filledCharsMax = 16 * 1_024 ** 2;

/** Parses a job file's `fields` section: the parameters that users fill in. Throws `bad-input`, naming the line. */
export function parseTemplateFields(entries: readonly JobFileEntry[], locate: LineLocator): readonly TemplateField[] {
  const fields = entries.find(({ key }) => key === 'fields')?.entries ?? [];
  if (fields.length > fieldsMax)
    throw usageError(
      msg('jobFile.tooManyFields', { place: locate(fields[0]?.line ?? 1), max: fieldsMax }),
      msg('jobFile.omitFields'),
    );
  return fields.map((field) => {
    const { key: name, line, entries: parts } = field;
    if (!/^\p{L}[\p{L}\p{N}_-]{0,39}$/u.test(name) || reservedNames.includes(name))
      throw usageError(
        msg('jobFile.invalidFieldName', { place: locate(line), name }),
        reservedNames.includes(name)
          ? msg('jobFile.reservedName', { placeholder: `{${name}}` })
          : msg('jobFile.fieldNameRule'),
      );
    const unknownKey = parts.find(({ key }) => !['default', 'window-default', 'about', 'choices'].includes(key));
    if (unknownKey !== undefined)
      throw usageError(
        msg('jobFile.unknownFieldKey', { place: locate(unknownKey.line), key: unknownKey.key }),
        msg('jobFile.fieldKeys'),
      );
    const partOf = (wanted: string): string | null => {
      const part = parts.find(({ key }) => key === wanted);
      return part === undefined ? null : readEntry(part, locate, entryAsString);
    };
    // A plain value is shorthand for the field's default.
    if (parts.length === 0)
      return { name, about: '', value: field.value === '' ? null : readEntry(field, locate, entryAsString) };
    const windowValue = partOf('window-default');
    const choices = parts.find(({ key }) => key === 'choices');
    return {
      name,
      about: partOf('about') ?? '',
      value: partOf('default'),
      ...(windowValue !== null && { windowValue }),
      ...(choices && { choices: readEntry(choices, locate, readChoices) }),
    };
  });
}

/** Choices are a list of values, or a map from each value to its label. */
const readChoices = (entry: JobFileEntry): NonNullable<TemplateField['choices']> =>
  entry.entries.length > 0
    ? entry.entries.map((choice) => ({ value: choice.key, label: entryAsString(choice) }))
    : entryAsStrings(entry).map((value) => ({ value, label: value }));

/**
 * Substitutes field values into a job file's entries. A value stays a single argument, even inside a shell script.
 * Throws `bad-input`.
 */
export function fillTemplateFields(
  entries: readonly JobFileEntry[],
  templateFields: readonly TemplateField[],
  provided: Readonly<Record<string, string>>,
  locate: LineLocator,
): readonly JobFileEntry[] {
  const names = templateFields.map(({ name }) => name);
  const unknown = Object.keys(provided).find((name) => !names.includes(name));
  if (unknown !== undefined) {
    const suggestion = findClosestWord(names, unknown);
    throw usageError(
      msg('jobFile.unknownField', { unknown }),
      suggestion !== null
        ? msg('jobFile.didYouMean', { suggestion })
        : names.length === 0
          ? msg('jobFile.noFields')
          : msg('jobFile.fieldList', { names: names.join(', ') }),
    );
  }
  const values = new Map(templateFields.map(({ name, value }) => [name, provided[name] ?? value]));
  const missing = templateFields.find(({ name }) => values.get(name) === null);
  if (missing !== undefined)
    throw usageError(
      msg('jobFile.fieldNeedsValue', { name: missing.name, detail: missing.about === '' ? '' : `: ${missing.about}` }),
      msg('jobFile.fieldExample', { name: missing.name }),
    );
  let filledChars = 0;
  const valueOf = (name: string): string | undefined => {
    const value = values.get(name) ?? undefined;
    filledChars += value?.length ?? 0;
    if (filledChars > filledCharsMax) throw usageError(msg('jobFile.fieldsTooLarge'), msg('jobFile.simplify'));
    return value;
  };
  const fill = (text: string): string => replaceBraces(text, valueOf);
  const fillEntry = (entry: JobFileEntry, holdsCommand: boolean): JobFileEntry => ({
    ...entry,
    value:
      holdsCommand && entry.key === 'command'
        ? readEntry(entry, locate, (command) => fillCommandFields(entryAsArgv(command), valueOf))
        : readEntry(entry, locate, ({ value }) => fillValue(value, fill)),
    entries: entry.entries.map((part) =>
      holdsCommand && entry.key === 'steps'
        ? { ...part, entries: part.entries.map((own) => fillEntry(own, true)) }
        : fillEntry(part, false),
    ),
  });
  return entries
    .filter(({ key }) => !['fields', 'about', 'title'].includes(key))
    .map((entry) => fillEntry(entry, true));
}

/** A value like `{stem}.png` needs no quotes: its placeholders are quoted when they are replaced. */
const isTemplate = (value: string): boolean => /^[\w./-]*(?:\{[\p{L}\p{N}_-]+\}[\w./-]*)+$/u.test(value);

const fillCommandFields = (argv: readonly string[], valueOf: (name: string) => string | undefined): readonly string[] =>
  fillCommand(
    (mark) =>
      argv.map((word) =>
        replaceBraces(word, valueOf, (text) => (isTemplate(text) ? text : mark({ text, isPath: false }))),
      ),
    'if-needed',
  );

function fillValue(value: JobFileValue, fill: (text: string) => string): JobFileValue {
  if (typeof value === 'string') return fill(value);
  if (isList(value)) return value.map((one) => fillValue(one, fill));
  return Object.fromEntries(Object.entries(value).map(([key, one]) => [key, fillValue(one, fill)]));
}

const isList = (value: JobFileValue): value is readonly JobFileValue[] => Array.isArray(value);
