/**
 * Checks and normalises the placeholders of a command, such as `{}`, `{file}` and a table's `{column}`. Workers fill
 * them in for each task. An "element" is the file, line or number that one task is for.
 */
import type { CheckedSubmission } from '../../../../../shared/contract/submission.ts';
import { usageError } from '../../../../../shared/domain/failure.ts';
import { phrase, type Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import {
  missingPlaceholders,
  pathPlaceholders,
  placeholderNames,
  placeholdersIn,
  replaceBraces,
  unescapeBraces,
  namesInBraces,
} from '../../../common/placeholders.ts';
import { isPosixShell, shellScriptsIn } from '../../../common/shell-scripts.ts';
import { findColumn, type ParsedTable } from './table-parser.ts';

/**
 * A submission's command and outputs, normalised to the placeholders that every worker knows, plus the values of named
 * placeholders.
 */
export interface CommandTemplate {
  readonly argv: readonly string[];
  readonly outputs: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** The values of one task's named placeholders; undefined if there are none. */
  named(element: {
    readonly file?: string;
    readonly row?: readonly string[];
  }): Readonly<Record<string, string>> | undefined;
  /** The placeholder that was appended to a shell script which does not read it. */
  readonly unusedElement?: string;
}

export type TemplateInput = Pick<CheckedSubmission, 'argv' | 'outputs' | 'env' | 'each' | 'split'>;

/** The placeholder that is the whole element, as `{}` is in GNU Parallel. */
const wholeElement = {
  files: '{file}',
  lines: '{line}',
  messages: '{line}',
  machines: '{line}',
  range: '{index}',
  numbers: '{index}',
} as const;
const placeholdersShown = 12;

/** Resolves the placeholders of a job that has a list. Throws `bad-input` for one that has no meaning. */
export function buildCommandTemplate(input: TemplateInput, table: ParsedTable | null): CommandTemplate {
  const { each } = input;
  if (table === null) checkPlaceholdersHaveValues(input);
  const template = templateFor(input, table);
  // A worker unescapes only the names that its task has a value for.
  const valueless = missingPlaceholders(
    placeholderNames.map((name) => `{${name}}`),
    elementsOf(each),
  ).filter((name) => table === null || findColumn(table, name) === null);
  const unescaped = (texts: readonly string[]): string[] => texts.map((text) => unescapeBraces(text, valueless));
  return { ...template, argv: unescaped(template.argv), outputs: unescaped(template.outputs) };
}

function templateFor(input: TemplateInput, table: ParsedTable | null): CommandTemplate {
  const { each, argv, outputs, env } = input;
  if (table !== null) return templateForRows(input, table);
  if (each.type === 'once' || each.type === 'rows') return { argv, outputs, env, named: () => undefined };
  return templateForElements(input, wholeElement[each.type], each.type);
}

/**
 * `{}` stands for the element, unless the command already uses the element's named placeholder: then `{}` belongs to
 * the command, as in `find {file} -exec cat {} +`. A command over files or lines that uses no placeholder gets the
 * element as its last argument.
 */
function templateForElements(
  { argv, outputs, env, split = 'auto' }: TemplateInput,
  elementPlaceholder: string,
  type: keyof typeof wholeElement,
): CommandTemplate {
  const replaceEmptyBraces = (value: string) => (text: string) =>
    replaceBraces(text, (name) => (name === '' ? value : undefined));
  const namesElement = placeholdersIn(argv).includes(elementPlaceholder.slice(1, -1));
  const command = argv.map(replaceEmptyBraces(namesElement ? '{}' : elementPlaceholder));
  const results = outputs.map(replaceEmptyBraces(elementPlaceholder));
  const envValues = Object.values(env);
  const isPathPart = (word: string): boolean => type === 'files' && Object.hasOwn(pathPlaceholders(''), word);
  const pathParts = namesInBraces([...command, ...results, ...envValues]).filter(isPathPart);
  const getsElement = placeholdersIn([...command, ...envValues]).some(
    (word) => isPathPart(word) || placeholderNames.some((name) => name === word),
  );
  // A command that does not name its piece of a split file reads it from standard input.
  const appendsElement = !getsElement && split === 'auto' && (type === 'files' || type === 'lines');
  return {
    ...(appendsElement ? withLastArgument(command, elementPlaceholder) : { argv: command }),
    outputs: results,
    env,
    named: ({ file }) =>
      file === undefined || pathParts.length === 0 ? undefined : pick(pathPlaceholders(file), pathParts),
  };
}

/** The first argument after the script of `sh -c` is `$0`, so a script that reads `$1` needs a name before the element. */
function withLastArgument(argv: readonly string[], element: string): Pick<CommandTemplate, 'argv' | 'unusedElement'> {
  const script = shellScriptsIn(argv).at(-1);
  const appended = { argv: [...argv, element] };
  if (script?.language !== 'posix' || script.to < argv.length || !argv.some(isPosixShell)) return appended;
  // In `awk '{print $0}'` the variable is not the shell's.
  const text = argv.at(-1)?.replace(/("(?:\\.|[^"\\])*")|\\.|'[^']*'/gs, '$1') ?? '';
  if (/\$\{?0/.test(text)) return appended;
  if (/\$\{?[1@*]/.test(text)) return { argv: [...argv, 'sh', element] };
  return { ...appended, unusedElement: element };
}

function templateForRows({ argv, outputs, env }: TemplateInput, table: ParsedTable): CommandTemplate {
  const columnIndicesOf = (texts: readonly string[]): ReadonlyMap<string, number> =>
    new Map(
      namesInBraces(texts).flatMap((word) => {
        const columnIndex = findColumn(table, word);
        return columnIndex === null ? [] : [[word, columnIndex] as const];
      }),
    );
  const used = placeholdersIn([...argv, ...Object.values(env)]).filter((word) => findColumn(table, word) !== null);
  if (used.length === 0)
    throw usageError(msg('submit.noColumnUsed'), msg('submit.columnList', formatPlaceholders(table.columns)));
  const all = [...argv, ...outputs, ...Object.values(env)];
  const columnIndices = columnIndicesOf(all);
  return {
    argv,
    outputs,
    env,
    named: ({ row }) =>
      row === undefined
        ? undefined
        : Object.fromEntries([...columnIndices].map(([word, columnIndex]) => [word, row[columnIndex] ?? ''])),
  };
}

/** The values of a message that lists placeholders. */
export function formatPlaceholders(names: readonly string[]): { readonly names: string; readonly more: Text } {
  const placeholders = names.filter((name) => name !== '').map((name) => `{${name}}`);
  return {
    names: placeholders.slice(0, placeholdersShown).join(', '),
    more: placeholders.length > placeholdersShown ? phrase` ${msg('submit.andMore')}` : '',
  };
}

const elementsOf = ({ type }: TemplateInput['each']): { readonly file: boolean; readonly line: boolean } => ({
  file: type === 'files',
  line: ['lines', 'messages', 'machines'].includes(type),
});

const pick = (values: Readonly<Record<string, string>>, names: readonly string[]): Readonly<Record<string, string>> =>
  Object.fromEntries(names.map((name) => [name, values[name] ?? '']));

function checkPlaceholdersHaveValues({ each, argv, outputs, env }: TemplateInput): void {
  const missing = missingPlaceholders([...argv, ...outputs, ...Object.values(env)], elementsOf(each))[0];
  if (missing === undefined) return;
  const option = missing === 'line' ? '--each-line' : '--each-file';
  throw usageError(
    msg(missing === 'line' ? 'submit.jobHasNoLines' : 'submit.jobHasNoFiles', { placeholder: `{${missing}}` }),
    msg('submit.useOptionOrEscape', { option, escaped: `{{${missing}}}` }),
  );
}
