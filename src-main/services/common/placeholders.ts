import { posix } from 'node:path';
import type { TaskItem } from '../../../shared/domain/task.ts';

/** What the placeholders of one task stand for. */
export type PlaceholderValues = Pick<TaskItem, 'index' | 'file' | 'line' | 'named'>;

/** `ext` is without its dot; `stem` is the last part of the path without `ext`. */
export const placeholderNames = ['file', 'name', 'stem', 'ext', 'index', 'line'] as const;
type PlaceholderName = (typeof placeholderNames)[number];

/** A word in double braces, or in single ones. After `$` braces belong to a shell: `${file}`. */
const inBraces = /(?<!\$)\{(?:\{([^{}]*)\}|([^{}]*))\}/g;

/**
 * Replaces each `{name}` for which `valueOf` has a value, and turns `{{name}}` into a literal `{name}` for the same names. All other
 * braces, as in `awk '{print $1}'`, are kept. It is one pass, so a file whose name holds `{line}` is left as it is.
 */
export const replaceBraces = (
  template: string,
  valueOf: (name: string) => string | undefined,
  written: (value: string, name: string) => string = (value) => value,
): string =>
  template.replace(inBraces, (whole, literal: string | undefined, name: string | undefined) => {
    const value = valueOf(literal ?? name ?? '');
    if (value === undefined) return whole;
    return name === undefined ? whole.slice(1, -1) : written(value, name);
  });

/** Replaces the placeholders of one task. A placeholder without a value stays as typed. */
export const expandPlaceholders = (
  template: string,
  values: PlaceholderValues,
  written?: (value: string, name: string) => string,
): string => replaceBraces(template, (name) => valueOf(name, values), written);

/** What workers below `safeDefaultsLevel` make of a text: they know no double braces. */
export const expandUnquoted = (template: string, values: PlaceholderValues): string =>
  template.replace(/(?<!\$)\{([^{}]*)\}/g, (whole, name: string) => valueOf(name, values) ?? whole);

/** Gives `{index}` leading zeros. It takes the place of the number, which stays as it is for `SKEIN_INDEX`. */
export const paddedIndex = (index: number, digits = 0): Pick<TaskItem, 'named'> =>
  String(index).length < digits ? { named: { index: String(index).padStart(digits, '0') } } : {};

/** Turns `{{name}}` into `{name}` for these names, and leaves `{name}` alone. */
export const unescapeBraces = (template: string, names: readonly string[]): string =>
  replaceBraces(template, (name) => (names.includes(name) ? `{${name}}` : undefined));

/**
 * Replaces the placeholders of a pattern for files. Where it holds wildcards of its own, letters of names that would be some are
 * taken as they are: `{stem}*.png` finds `a[1]-small.png`.
 */
export function expandPattern(pattern: string, values: PlaceholderValues): string {
  if (!/[*?[]/.test(pattern)) return expandPlaceholders(pattern, values);
  return expandPlaceholders(pattern, values, (value) => value.replace(/[*?[(]/g, '[$&]').replaceAll('\\', '?'));
}

/** The words in single braces: those that are placeholders if the job gives them a meaning. */
export const placeholdersIn = (templates: readonly string[]): readonly string[] =>
  templates.flatMap((template) => [...template.matchAll(inBraces)].flatMap(([, , name]) => name ?? []));

/** What the words in braces of a text stand for in one task, without those that stay as they are. */
export const valuesIn = (template: string, values: PlaceholderValues): readonly string[] =>
  placeholdersIn([template]).flatMap((name) => valueOf(name, values) ?? []);

/** Words in single or double braces, in the order in which they appear: a task needs a value to replace either. */
export function wordsInBraces(templates: readonly string[]): readonly string[] {
  const words = templates.flatMap((template) => [...template.matchAll(inBraces)]);
  return [...new Set(words.map(([, literal, name]) => literal ?? name ?? ''))];
}

/** Placeholders in `templates` that tasks of this kind have no value for: their use is a mistake of the person. */
export function missingPlaceholders(
  templates: readonly string[],
  has: { readonly file: boolean; readonly line: boolean },
): readonly PlaceholderName[] {
  const used = placeholdersIn(templates);
  return placeholderNames.filter((name) => {
    if (!used.includes(name) || name === 'index') return false;
    return name === 'line' ? !has.line : !has.file;
  });
}

/** Whether a placeholder stands for the task's file or for the beginning of its name or path. */
export const isPathPlaceholder = (name: string, { file }: PlaceholderValues): boolean =>
  file !== undefined && !['index', 'ext', 'line'].includes(name);

/** What a task is about, for people: its file, its line, the cells of its row that it uses, or its index. */
export const labelOf = (values: PlaceholderValues): string => values.file ?? lineOf(values) ?? `#${values.index}`;

/** The line of a task, or the cells of its row that it uses, as one line; undefined where it has none. */
export function lineOf({ line, named }: PlaceholderValues): string | undefined {
  const cells = Object.values(named ?? {}).join(', ');
  return line ?? (cells === '' ? undefined : cells.replace(/\s+/g, ' '));
}

/** What the words stand for that a file gives a meaning beside those that every job knows; signs as in GNU Parallel. */
export function partsOfPath(file: string): Readonly<Record<string, string>> {
  const dir = posix.dirname(file);
  const { name, stem } = nameParts(file);
  const whole = posix.join(dir, stem);
  return { '.': whole, noext: whole, unique: whole, dir, '//': dir, '/': name, '/.': stem };
}

function valueOf(name: string, values: PlaceholderValues): string | undefined {
  const { index, file, line, named } = values;
  if (named !== undefined && Object.hasOwn(named, name)) return named[name];
  switch (name) {
    case 'index':
      return String(index);
    case 'line':
      return line;
    case 'file':
      return file;
    case 'name':
    case 'stem':
    case 'ext':
      return file === undefined ? undefined : nameParts(file)[name];
    default:
      return undefined;
  }
}

/** A leading dot begins a hidden file's name, not an extension. */
function nameParts(path: string): { name: string; stem: string; ext: string } {
  const name = path.slice(path.lastIndexOf('/') + 1);
  const dot = name.lastIndexOf('.');
  if (dot <= 0) return { name, stem: name, ext: '' };
  return { name, stem: name.slice(0, dot), ext: name.slice(dot + 1) };
}
