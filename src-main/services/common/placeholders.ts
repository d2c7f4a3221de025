import { posix } from 'node:path';
import type { TaskItem } from '../../../shared/domain/task.ts';

/** The values of one task's placeholders. */
export type PlaceholderValues = Pick<TaskItem, 'index' | 'file' | 'line' | 'named' | 'more'>;

/** The elements of a task: one, unless it is a batch. */
export const elementsOf = (task: PlaceholderValues): readonly PlaceholderValues[] => [task, ...(task.more ?? [])];

/** `ext` is without its dot; `stem` is the last part of the path without `ext`. */
export const placeholderNames = ['file', 'name', 'stem', 'ext', 'index', 'line'] as const;
type PlaceholderName = (typeof placeholderNames)[number];

/** Matches a name in double or single braces. Braces after `$` belong to the shell, as in `${file}`. */
const inBraces = /(?<!\$)\{(?:\{([^{}]*)\}|([^{}]*))\}/g;

/**
 * Replaces each `{name}` for which `valueOf` has a value, and turns `{{name}}` into a literal `{name}` for the same names. All other
 * braces, as in `awk '{print $1}'`, are kept. It is one pass, so a file whose name holds `{line}` is left as it is.
 */
export const replaceBraces = (
  template: string,
  valueOf: (name: string) => string | undefined,
  encode: (value: string, name: string) => string = (value) => value,
): string =>
  template.replace(inBraces, (whole, literal: string | undefined, name: string | undefined) => {
    const value = valueOf(literal ?? name ?? '');
    if (value === undefined) return whole;
    return name === undefined ? whole.slice(1, -1) : encode(value, name);
  });

/** Replaces the placeholders of one task. A placeholder without a value stays as typed. */
export const expandPlaceholders = (
  template: string,
  values: PlaceholderValues,
  encode?: (value: string, name: string) => string,
): string => replaceBraces(template, (name) => valueOf(name, values), encode);

/** Pads `{index}` with leading zeros. Only the placeholder is overridden; `SKEIN_INDEX` keeps the plain number. */
export const paddedIndex = (index: number, digits = 0): Pick<TaskItem, 'named'> =>
  String(index).length < digits ? { named: { index: String(index).padStart(digits, '0') } } : {};

/** Escapes each `{name}` with one of these names, so that replacing the placeholders gives `text` again. */
export const escapeBraces = (text: string, names: readonly string[]): string =>
  text.replace(/(?<!\$)\{([^{}]*)\}/g, (whole, name: string) => (names.includes(name) ? `{${whole}}` : whole));

/** Turns `{{name}}` into `{name}` for these names, and leaves `{name}` alone. */
export const unescapeBraces = (template: string, names: readonly string[]): string =>
  replaceBraces(template, (name) => (names.includes(name) ? `{${name}}` : undefined));

/**
 * Expands the placeholders in a glob pattern. If the pattern has wildcards of its own, wildcard characters in the
 * values are escaped: `{stem}*.png` matches `a[1]-small.png`.
 */
export function expandPattern(pattern: string, values: PlaceholderValues): string {
  if (!/[*?[]/.test(pattern)) return expandPlaceholders(pattern, values);
  return expandPlaceholders(pattern, values, (value) => value.replace(/[*?[(]/g, '[$&]').replaceAll('\\', '?'));
}

/** The names in single braces, which are placeholders if the job defines them. */
export const placeholdersIn = (templates: readonly string[]): readonly string[] =>
  templates.flatMap((template) => [...template.matchAll(inBraces)].flatMap(([, , name]) => name ?? []));

/** The values that a template's placeholders have in one task, omitting placeholders without a value. */
export const placeholderValuesIn = (template: string, values: PlaceholderValues): readonly string[] =>
  placeholdersIn([template]).flatMap((name) => valueOf(name, values) ?? []);

/** The distinct names in single or double braces, in order of appearance. A task needs a value to replace either form. */
export function namesInBraces(templates: readonly string[]): readonly string[] {
  const words = templates.flatMap((template) => [...template.matchAll(inBraces)]);
  return [...new Set(words.map(([, literal, name]) => literal ?? name ?? ''))];
}

/** The placeholders in `templates` for which this kind of task has no value; using them is a user error. */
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

/** Whether a placeholder expands to the task's file or to the start of its name or path. */
export const isPathPlaceholder = (name: string, { file }: PlaceholderValues): boolean =>
  file !== undefined && !['index', 'ext', 'line'].includes(name);

/** A task's display label: its file, its line, the row cells it uses, or its index, unless planning has set `_label`. */
export const labelOf = (values: PlaceholderValues): string =>
  values.named?.['_label'] ?? values.file ?? lineOf(values) ?? `#${values.index}`;

/** A task's line, or the row cells it uses joined into one line; undefined if it has neither. */
export function lineOf({ line, named }: PlaceholderValues): string | undefined {
  const cells = Object.values(named ?? {}).join(', ');
  return line ?? (cells === '' ? undefined : cells.replace(/\s+/g, ' '));
}

/** The additional placeholders derived from a file's path. The symbolic names follow GNU Parallel. */
export function pathPlaceholders(file: string): Readonly<Record<string, string>> {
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

/** Splits a path's last segment into stem and extension. A leading dot marks a hidden file, not an extension. */
function nameParts(path: string): { name: string; stem: string; ext: string } {
  const name = path.slice(path.lastIndexOf('/') + 1);
  const dot = name.lastIndexOf('.');
  if (dot <= 0) return { name, stem: name, ext: '' };
  return { name, stem: name.slice(0, dot), ext: name.slice(dot + 1) };
}
