import type { CheckedSubmission } from '../../../../shared/contract/tasks.ts';
import { FailureError, fail } from '../../../../shared/domain/failure.ts';
import { hasPlaceholder, missingPlaceholders, partsOfPath, wordsInBraces } from '../../common/placeholders.ts';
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
  if (table !== null) return wordingOfRows(words, table);
  // Whoever runs one command has no elements to name: braces are the program's own.
  if (words.isFollowed !== true) checkMissing(words);
  const { each, argv, outputs } = words;
  if (each.type === 'once' || each.type === 'rows') return { argv, outputs, named: () => undefined, remarks: [] };
  return wordingOfElements(words, wholeElement[each.type], each.type);
}

/**
 * `{}` is the element, except in a command that has it under its other name: there it belongs to the program, as in
 * `find {file} -exec cat {} +`. A command over files or lines that names none gets it as its last argument.
 */
function wordingOfElements({ argv, outputs, env }: Words, whole: string, type: keyof typeof wholeElement): Wording {
  const withElement = (text: string): string => text.replace(/(?<!\$)\{\}/g, whole);
  const isNamed = argv.some((part) => part.includes(whole));
  const given = isNamed ? argv : argv.map(withElement);
  const results = outputs.map(withElement);
  const settings = Object.values(env);
  const partsIn = (texts: readonly string[]): readonly string[] =>
    type === 'files' ? wordsInBraces(texts).filter((word) => Object.hasOwn(partsOfPath(''), word)) : [];
  const parts = partsIn([...given, ...results, ...settings]);
  const getsElement = [...given, ...settings].some(hasPlaceholder) || partsIn([...given, ...settings]).length > 0;
  const isOwed = !getsElement && (type === 'files' || type === 'lines');
  return {
    argv: isOwed ? [...given, whole] : given,
    outputs: results,
    named: ({ file }) => (file === undefined || parts.length === 0 ? undefined : picked(partsOfPath(file), parts)),
    remarks: [],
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
  if (placesOf([...argv, ...Object.values(env)]).size === 0)
    refuse('The command uses no column of the table.', columns);
  const all = [...argv, ...outputs, ...Object.values(env)];
  const places = placesOf(all);
  const unknown = wordsInBraces(all).filter((word) => /^[\p{L}_][\p{L}\p{N}_ -]*$/u.test(word) && !places.has(word));
  return {
    argv,
    outputs,
    named: ({ row }) =>
      row === undefined ? undefined : Object.fromEntries([...places].map(([word, at]) => [word, row[at] ?? ''])),
    remarks: [
      ...table.remarks,
      ...unknown
        .filter((word) => word !== 'index')
        .map((word) => `{${word}} is no column and stays as it is. ${columns}`),
    ],
  };
}

const picked = (values: Readonly<Record<string, string>>, names: readonly string[]): Readonly<Record<string, string>> =>
  Object.fromEntries(names.map((name) => [name, values[name] ?? '']));

function checkMissing({ each, argv, outputs, env }: Words): void {
  const has = { file: each.type === 'files', line: ['lines', 'messages', 'machines'].includes(each.type) };
  const missing = missingPlaceholders([...argv, ...outputs, ...Object.values(env)], has)[0];
  if (missing === undefined) return;
  const option = missing === 'line' ? '--each-line' : '--each-file';
  refuse(
    `{${missing}} stands for nothing here: the job has no ${missing === 'line' ? 'lines' : 'files'}.`,
    `Use ${option}, or take the placeholder out.`,
  );
}

function refuse(message: string, hint: string): never {
  throw new FailureError(fail('bad-input', message, hint).failure);
}
