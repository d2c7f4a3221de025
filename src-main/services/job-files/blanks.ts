import type { Blank } from '../../../shared/contract/job-files.ts';
import { usage } from '../../../shared/domain/failure.ts';
import { nearestOf } from '../../../shared/domain/nearest.ts';
import { fillCommand } from '../common/fill-command.ts';
import { replaceBraces } from '../common/placeholders.ts';
import { readEntry, type Place, type TextEntry, type TextValue } from './job-text.ts';
import { textOf, wordsOf } from './typed-values.ts';

/** Words in braces that stand for something in every job. */
const taken = ['file', 'name', 'stem', 'ext', 'dir', 'noext', 'line', 'index', 'machine', 'results'];
const blanksMax = 50;

/** The fields of a text that are to be filled in. Throws `bad-input`, naming the line. */
export function blanksOf(entries: readonly TextEntry[], place: Place): readonly Blank[] {
  const fields = entries.find(({ key }) => key === 'fields')?.entries ?? [];
  if (fields.length > blanksMax)
    throw usage(`${place(fields[0]?.line ?? 1)}: there are more than ${blanksMax} fields.`, 'Leave some out.');
  return fields.map((field) => {
    const { key: name, line, entries: parts } = field;
    if (!/^\p{L}[\p{L}\p{N}_-]{0,39}$/u.test(name) || taken.includes(name))
      throw usage(
        `${place(line)}: a field cannot be called “${name}”.`,
        taken.includes(name) ? `{${name}} stands for something in every job.` : 'Begin with a letter, without spaces.',
      );
    const odd = parts.find(({ key }) => key !== 'default' && key !== 'about');
    if (odd !== undefined)
      throw usage(`${place(odd.line)}: a field has no “${odd.key}”.`, 'It has a default, and a sentence: about.');
    const partOf = (wanted: string): string | null => {
      const part = parts.find(({ key }) => key === wanted);
      return part === undefined ? null : readEntry(part, place, textOf);
    };
    // A value alone is what holds where nothing is said.
    if (parts.length === 0)
      return { name, about: '', value: field.value === '' ? null : readEntry(field, place, textOf) };
    return { name, about: partOf('about') ?? '', value: partOf('default') };
  });
}

/** Puts values into the places of the fields. A value stays one word of a command, also in a script for a shell. Throws `bad-input`. */
export function filled(
  entries: readonly TextEntry[],
  blanks: readonly Blank[],
  given: Readonly<Record<string, string>>,
  place: Place,
): readonly TextEntry[] {
  const names = blanks.map(({ name }) => name);
  const unknown = Object.keys(given).find((name) => !names.includes(name));
  if (unknown !== undefined) {
    const meant = nearestOf(names, unknown);
    throw usage(
      `There is no field “${unknown}” to fill in.`,
      meant !== null
        ? `Did you mean “${meant}”?`
        : names.length === 0
          ? 'It has none.'
          : `Fields are: ${names.join(', ')}.`,
    );
  }
  const values = new Map(blanks.map(({ name, value }) => [name, given[name] ?? value]));
  const open = blanks.find(({ name }) => values.get(name) === null);
  if (open !== undefined)
    throw usage(
      `The field “${open.name}” is to be filled in${open.about === '' ? '' : `: ${open.about}`}.`,
      `Such as: ${open.name}=…`,
    );
  const valueOf = (name: string): string | undefined => values.get(name) ?? undefined;
  const fill = (text: string): string => replaceBraces(text, valueOf);
  const fillEntry = (entry: TextEntry, holdsCommand: boolean): TextEntry => ({
    ...entry,
    value:
      holdsCommand && entry.key === 'command'
        ? readEntry(entry, place, (command) => filledCommand(wordsOf(command), valueOf))
        : filledValue(entry.value, fill),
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

const filledCommand = (argv: readonly string[], valueOf: (name: string) => string | undefined): readonly string[] =>
  fillCommand(
    (mark) =>
      argv.map((word) =>
        replaceBraces(word, valueOf, (text) => (isTemplate(text) ? text : mark({ text, isPath: false }))),
      ),
    'if-needed',
  );

function filledValue(value: TextValue, fill: (text: string) => string): TextValue {
  if (typeof value === 'string') return fill(value);
  if (value === null) return null;
  if (isList(value)) return value.map((one) => filledValue(one, fill));
  return Object.fromEntries(Object.entries(value).map(([key, one]) => [key, filledValue(one, fill)]));
}

const isList = (value: TextValue): value is readonly TextValue[] => Array.isArray(value);
