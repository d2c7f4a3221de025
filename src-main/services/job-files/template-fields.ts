import type { TemplateField } from '../../../shared/contract/job-files.ts';
import { usageError } from '../../../shared/domain/failure.ts';
import { findClosestWord } from '../../../shared/domain/did-you-mean.ts';
import { fillCommand } from '../common/fill-command.ts';
import { replaceBraces } from '../common/placeholders.ts';
import { readEntry, type LineLocator, type JobFileEntry, type JobFileValue } from './yaml-entries.ts';
import { entryAsString, entryAsArgv } from './entry-values.ts';

/** The built-in placeholders, which fields cannot be named after. */
const reservedNames = ['file', 'name', 'stem', 'ext', 'dir', 'noext', 'line', 'index', 'machine', 'results'];
const fieldsMax = 50;

/** Parses a job file's `fields` section: the parameters that users fill in. Throws `bad-input`, naming the line. */
export function parseTemplateFields(entries: readonly JobFileEntry[], locate: LineLocator): readonly TemplateField[] {
  const fields = entries.find(({ key }) => key === 'fields')?.entries ?? [];
  if (fields.length > fieldsMax)
    throw usageError(`${locate(fields[0]?.line ?? 1)}: there are more than ${fieldsMax} fields.`, 'Leave some out.');
  return fields.map((field) => {
    const { key: name, line, entries: parts } = field;
    if (!/^\p{L}[\p{L}\p{N}_-]{0,39}$/u.test(name) || reservedNames.includes(name))
      throw usageError(
        `${locate(line)}: a field cannot be called “${name}”.`,
        reservedNames.includes(name)
          ? `{${name}} is a built-in placeholder.`
          : 'The name must start with a letter and contain no spaces.',
      );
    const unknownKey = parts.find(({ key }) => key !== 'default' && key !== 'about');
    if (unknownKey !== undefined)
      throw usageError(
        `${locate(unknownKey.line)}: a field has no “${unknownKey.key}”.`,
        'A field can have “default” and “about”.',
      );
    const partOf = (wanted: string): string | null => {
      const part = parts.find(({ key }) => key === wanted);
      return part === undefined ? null : readEntry(part, locate, entryAsString);
    };
    // A plain value is shorthand for the field's default.
    if (parts.length === 0)
      return { name, about: '', value: field.value === '' ? null : readEntry(field, locate, entryAsString) };
    return { name, about: partOf('about') ?? '', value: partOf('default') };
  });
}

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
      `There is no field “${unknown}” to fill in.`,
      suggestion !== null
        ? `Did you mean “${suggestion}”?`
        : names.length === 0
          ? 'It has none.'
          : `Fields are: ${names.join(', ')}.`,
    );
  }
  const values = new Map(templateFields.map(({ name, value }) => [name, provided[name] ?? value]));
  const missing = templateFields.find(({ name }) => values.get(name) === null);
  if (missing !== undefined)
    throw usageError(
      `The field “${missing.name}” needs a value${missing.about === '' ? '' : `: ${missing.about}`}.`,
      `For example: ${missing.name}=…`,
    );
  const valueOf = (name: string): string | undefined => values.get(name) ?? undefined;
  const fill = (text: string): string => replaceBraces(text, valueOf);
  const fillEntry = (entry: JobFileEntry, holdsCommand: boolean): JobFileEntry => ({
    ...entry,
    value:
      holdsCommand && entry.key === 'command'
        ? readEntry(entry, locate, (command) => fillCommandFields(entryAsArgv(command), valueOf))
        : fillValue(entry.value, fill),
    entries: entry.entries.map((part) =>
      holdsCommand && entry.key === 'steps'
        ? { ...part, entries: part.entries.map((own) => fillEntry(own, true)) }
        : fillEntry(part, false),
    ),
  });
  return entries.filter(({ key }) => key !== 'fields' && key !== 'about').map((entry) => fillEntry(entry, true));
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
  if (value === null) return null;
  if (isList(value)) return value.map((one) => fillValue(one, fill));
  return Object.fromEntries(Object.entries(value).map(([key, one]) => [key, fillValue(one, fill)]));
}

const isList = (value: JobFileValue): value is readonly JobFileValue[] => Array.isArray(value);
