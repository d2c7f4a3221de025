/**
 * Works out from a command's words which paths it writes to, reads and creates. It follows simple variables, `for`
 * loops and `cd`, but runs nothing and does not look at the disk.
 */
import { posix } from 'node:path';
import { candidatePaths, isRedirectTarget, type CommandWord } from './command-tokenizer.ts';

export interface WrittenPaths {
  /** The files that are appended to. Parts of a path that only the shell knows are `*`. */
  readonly appended: readonly string[];
  /** The appended files that the command may also start afresh, for example to write a header. */
  readonly initialised: readonly string[];
  /** The files that the command certainly starts afresh. */
  readonly replaced: readonly string[];
  /** Paths whose folders may have to exist. */
  readonly destinations: readonly string[];
  /** The arguments that may be read. An empty stand-in for such a folder would give a wrong result. */
  readonly read: readonly string[];
  /** The folders that the command makes itself. */
  readonly created: readonly string[];
}

const unknownPart = /\$\(.*\)|\$\{.*?\}|\$\w*|`.*`|%\w+%/g;
const destinationFlag = /^(-[oO]|--?(out|dest|target)[\w-]*)$/;
const copiers = /^(cp|mv|rsync|install|copy|move)$/;

export const normalizePath = (path: string): string =>
  posix.normalize(path.replaceAll('\\', '/')).replace(/(?<=.)\/$/, '');

export function writtenPathsOf(words: readonly CommandWord[], env: Readonly<Record<string, string>>): WrittenPaths {
  const variables = new Map(Object.entries({ PWD: '.', ...env }).map(([name, value]) => [name, [value]]));
  const paths = new Map<Use, string[]>();
  const mentioned = new Set<string>();
  const replaced = new Set<string>();
  // A subshell may undo a `cd`, so paths count in both folders.
  let folder = '.';
  let loopValues: string[] | undefined;
  for (const { word, use, isConditional } of usesOf(words)) {
    const texts = withVariables(word.text, variables);
    const name = /^(\w+)=/.exec(word.text)?.[1];
    if (name !== undefined)
      variables.set(
        name,
        texts.map((text) => text.slice(name.length + 1)),
      );

    // In `for NAME in VALUES`, the first word names the variable, and the words after `in` are its values.
    if (use !== 'looped') {
      loopValues = undefined;
    } else if (loopValues === undefined) {
      loopValues = [];
      variables.set(word.text, loopValues);
    } else if (word.text !== 'in') {
      loopValues.push(...texts);
    }

    const found = texts
      .flatMap((text) => (isRedirectTarget(word) ? [text] : candidatePaths({ ...word, text })))
      .flatMap((path) => (folder === '.' || /^([/~*]|\w:)/.test(path) ? path : [path, `${folder}/${path}`]))
      .map(normalizePath);
    const kind = name === undefined ? use : 'assigned';
    const pathsOfKind = paths.get(kind) ?? [];
    pathsOfKind.push(...found);
    paths.set(kind, pathsOfKind);

    // A file is certainly replaced if the first thing that the command does with it is to write or remove it.
    if (kind !== 'assigned' && kind !== 'looped') {
      for (const path of found) {
        if (replacingUses.includes(kind) && !isConditional && !mentioned.has(path)) replaced.add(path);
        mentioned.add(path);
      }
    }
    if (use === 'entered') folder = texts[0] ?? '.';
  }

  const pathsUsedAs = (...uses: Use[]): string[] => [...new Set(uses.flatMap((use) => paths.get(use) ?? []))];
  const appended = pathsUsedAs('appended').filter((path) => !replaced.has(path));
  return {
    appended,
    initialised: appended.filter((path) => pathsUsedAs('tested', ...replacingUses).includes(path)),
    replaced: [...replaced],
    destinations: [
      ...pathsUsedAs('written', 'appended', 'read', 'assigned'),
      ...pathsUsedAs('destination').map((path) => `${path}/`),
    ],
    read: pathsUsedAs('read', 'looped'),
    created: pathsUsedAs('created'),
  };
}

/** What a command does with a word that may be a path. */
type Use =
  | 'written'
  | 'appended'
  | 'destination'
  | 'created'
  | 'removed'
  | 'tested'
  | 'entered'
  | 'assigned'
  | 'looped'
  | 'read';

const replacingUses: readonly Use[] = ['written', 'removed', 'destination'];
const valuesMax = 64;

/** The values that a word may have. */
function withVariables(text: string, variables: ReadonlyMap<string, readonly string[]>): string[] {
  const match = /\$\{(\w+)(?::?[-=]([^{}]*))?\}|\$(\w+)/.exec(text);
  if (match === null) return [text.replace(unknownPart, '*')];
  const [whole, braced, defaultValue, bare] = match;
  const { index } = match;
  const variableValues = variables.get(braced ?? bare ?? '') ?? [];
  const values = variableValues.length > 0 ? variableValues : withVariables(defaultValue ?? '*', variables);
  const ends = withVariables(text.slice(index + whole.length), variables);
  return values
    .flatMap((value) => ends.map((end) => (text.slice(0, index) + value + end).replace(unknownPart, '*')))
    .slice(0, valuesMax);
}

const usesByProgram = new Map<string, Use>([
  ['mkdir', 'created'],
  ['rm', 'removed'],
  ['test', 'tested'],
  ['[', 'tested'],
  ['[[', 'tested'],
  ['cd', 'entered'],
  ['for', 'looped'],
  ['tee', 'written'],
]);

/** Classifies each word. All words after the first test or branch count as conditional. */
function* usesOf(
  words: readonly CommandWord[],
): Generator<{ readonly word: CommandWord; readonly use: Use; readonly isConditional: boolean }> {
  let isConditional = false;
  let program: string = '';
  let argumentUse: Use = 'read';
  for (const [position, word] of words.entries()) {
    const { text, role } = word;
    isConditional ||= /^(then|case|test|\[+)$/.test(text);
    const isLastArgument = !['argument', 'glob'].includes(words[position + 1]?.role ?? '');
    const flag = /^(-[\w-]+)=/.exec(text)?.[1] ?? words[position - 1]?.text ?? '';
    if (role === 'program') {
      program = posix.basename(text);
      argumentUse = usesByProgram.get(program) ?? 'read';
    } else if (role === 'written' || role === 'appended') yield { word, isConditional, use: role };
    else if (program === 'tee' && /^(-\w*a\w*|--append)$/.test(text)) argumentUse = 'appended';
    else if (destinationFlag.test(flag) || (isLastArgument && copiers.test(program)))
      yield { word, isConditional, use: 'destination' };
    else if (argumentUse === 'read' || !/^(-|(if|then|elif|else|while|do|\{)$)/.test(text))
      yield { word, isConditional, use: argumentUse };
  }
}
