import type { CheckedSubmission } from '../../../../shared/contract/tasks.ts';
import { FailureError, fail } from '../../../../shared/domain/failure.ts';
import {
  missingPlaceholders,
  partsOfPath,
  placeholderNames,
  placeholdersIn,
  replaceBraces,
  unescapeBraces,
  wordsInBraces,
} from '../../common/placeholders.ts';
import { isPosixShell, shellScriptsIn } from '../../common/shell-scripts.ts';
import { columnAt, type Table } from './rows.ts';

/** The words of a submission, with placeholders that every machine knows, and what further ones stand for. */
export interface Wording {
  readonly argv: readonly string[];
  readonly outputs: readonly string[];
  /** What the further placeholders of one task stand for; undefined where there are none. */
  named(element: {
    readonly file?: string;
    readonly row?: readonly string[];
  }): Readonly<Record<string, string>> | undefined;
  readonly remarks: readonly string[];
}

type Words = Pick<CheckedSubmission, 'argv' | 'outputs' | 'env' | 'each' | 'isFollowed'>;

/** The placeholder that is the whole element, as `{}` is in GNU Parallel. */
const wholeElement = {
  files: '{file}',
  lines: '{line}',
  messages: '{line}',
  machines: '{line}',
  range: '{index}',
  numbers: '{index}',
} as const;
const columnsShown = 12;

/** Finds out what the placeholders of a submission mean. Throws `bad-input` for one that has no meaning. */
export function wordingOf(words: Words, table: Table | null): Wording {
  const { each, argv, outputs } = words;
  // Whoever runs one command has no elements to name: braces are the program's own.
  if (table === null && words.isFollowed !== true) checkMissing(words);
  const wording =
    table !== null
      ? wordingOfRows(words, table)
      : each.type === 'once' || each.type === 'rows'
        ? { argv, outputs, named: () => undefined, remarks: [] }
        : wordingOfElements(words, wholeElement[each.type], each.type);
  if (words.isFollowed === true) return wording;
  // A worker unescapes only the names that its task has a value for.
  const valueless = missingPlaceholders(
    placeholderNames.map((name) => `{${name}}`),
    elementsOf(each),
  ).filter((name) => table === null || columnAt(table, name) === null);
  const unescaped = (texts: readonly string[]): string[] => texts.map((text) => unescapeBraces(text, valueless));
  return { ...wording, argv: unescaped(wording.argv), outputs: unescaped(wording.outputs) };
}

/**
 * `{}` is the element, except in a command that has it under its other name: there it belongs to the program, as in
 * `find {file} -exec cat {} +`. A command over files or lines that names none gets it as its last argument.
 */
function wordingOfElements({ argv, outputs, env }: Words, whole: string, type: keyof typeof wholeElement): Wording {
  const replacing = (value: string) => (text: string) =>
    replaceBraces(text, (name) => (name === '' ? value : undefined));
  const isNamed = placeholdersIn(argv).includes(whole.slice(1, -1));
  const given = argv.map(replacing(isNamed ? '{}' : whole));
  const results = outputs.map(replacing(whole));
  const settings = Object.values(env);
  const isPart = (word: string): boolean => type === 'files' && Object.hasOwn(partsOfPath(''), word);
  const parts = wordsInBraces([...given, ...results, ...settings]).filter(isPart);
  const getsElement = placeholdersIn([...given, ...settings]).some(
    (word) => isPart(word) || placeholderNames.some((name) => name === word),
  );
  const isOwed = !getsElement && (type === 'files' || type === 'lines');
  return {
    ...(isOwed ? withLastArgument(given, whole) : { argv: given, remarks: [] }),
    outputs: results,
    named: ({ file }) => (file === undefined || parts.length === 0 ? undefined : picked(partsOfPath(file), parts)),
  };
}

/** The first argument after the script of `sh -c` is `$0`, so a script that reads `$1` needs a name before the element. */
function withLastArgument(argv: readonly string[], element: string): Pick<Wording, 'argv' | 'remarks'> {
  const script = shellScriptsIn(argv).at(-1);
  const appended = { argv: [...argv, element], remarks: [] };
  if (script?.language !== 'posix' || script.to < argv.length || !argv.some(isPosixShell)) return appended;
  // In `awk '{print $0}'` the variable is not the shell's.
  const text = argv.at(-1)?.replace(/("(?:\\.|[^"\\])*")|\\.|'[^']*'/gs, '$1') ?? '';
  if (/\$\{?0/.test(text)) return appended;
  if (/\$\{?[1@*]/.test(text)) return { argv: [...argv, 'sh', element], remarks: [] };
  return {
    ...appended,
    remarks: [`The script uses neither ${element} nor "$1", so every task runs the same command.`],
  };
}

function wordingOfRows({ argv, outputs, env }: Words, table: Table): Wording {
  const known = table.columns.filter((column) => column !== '').map((column) => `{${column}}`);
  const columns = `Columns are: ${known.slice(0, columnsShown).join(', ')}${known.length > columnsShown ? ' and more' : ''}.`;
  const placesOf = (texts: readonly string[]): ReadonlyMap<string, number> =>
    new Map(
      wordsInBraces(texts).flatMap((word) => {
        const at = columnAt(table, word);
        return at === null ? [] : [[word, at] as const];
      }),
    );
  const used = placeholdersIn([...argv, ...Object.values(env)]).filter((word) => columnAt(table, word) !== null);
  if (used.length === 0) refuse('The command uses no column of the table.', columns);
  const all = [...argv, ...outputs, ...Object.values(env)];
  const places = placesOf(all);
  const unknown = [...new Set(placeholdersIn(all))].filter(
    (word) => /^[\p{L}_][\p{L}\p{N}_ -]*$/u.test(word) && !places.has(word),
  );
  return {
    argv,
    outputs,
    named: ({ row }) =>
      row === undefined ? undefined : Object.fromEntries([...places].map(([word, at]) => [word, row[at] ?? ''])),
    remarks: [
      ...headerRemarks(table, used),
      ...table.remarks,
      ...unknown
        .filter((word) => word !== 'index')
        .map((word) => `{${word}} is no column and stays as it is. ${columns}`),
    ],
  };
}

/** A command that uses no column by its name gives no sign that the first row holds names. */
function headerRemarks({ columns, hasHeader }: Table, used: readonly string[]): readonly string[] {
  if (!hasHeader || !used.every((word) => /^\d+$/.test(word) && Number(word) <= columns.length)) return [];
  const row = columns.join(', ').slice(0, 100);
  return [`The first row (${row}) was taken as the header and has no task. If it is data, add --no-header.`];
}

const elementsOf = ({ type }: Words['each']): { readonly file: boolean; readonly line: boolean } => ({
  file: type === 'files',
  line: ['lines', 'messages', 'machines'].includes(type),
});

const picked = (values: Readonly<Record<string, string>>, names: readonly string[]): Readonly<Record<string, string>> =>
  Object.fromEntries(names.map((name) => [name, values[name] ?? '']));

function checkMissing({ each, argv, outputs, env }: Words): void {
  const missing = missingPlaceholders([...argv, ...outputs, ...Object.values(env)], elementsOf(each))[0];
  if (missing === undefined) return;
  const option = missing === 'line' ? '--each-line' : '--each-file';
  refuse(
    `{${missing}} stands for nothing here: the job has no ${missing === 'line' ? 'lines' : 'files'}.`,
    `Use ${option}, or write {{${missing}}} for the literal text.`,
  );
}

function refuse(message: string, hint: string): never {
  throw new FailureError(fail('bad-input', message, hint).failure);
}
