/** What a command's words say about the paths that it writes to. */
import { posix } from 'node:path';
import { candidatePaths, isTarget, type CommandWord } from './command-tokenizer.ts';

export interface WrittenPaths {
  /** The files that get further lines. Parts that only the shell knows are `*`. */
  readonly appended: readonly string[];
  /** Those of them that the command may also start afresh, as with a header. */
  readonly initialised: readonly string[];
  /** The files that it certainly starts afresh. */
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
  let loop: string[] | undefined;
  for (const { word, use, isConditional } of usesOf(words)) {
    const texts = withVariables(word.text, variables);
    const name = /^(\w+)=/.exec(word.text)?.[1];
    if (name !== undefined)
      variables.set(
        name,
        texts.map((text) => text.slice(name.length + 1)),
      );
    if (use !== 'looped') loop = undefined;
    else if (loop === undefined) variables.set(word.text, (loop = []));
    else if (word.text !== 'in') loop.push(...texts);
    const found = texts
      .flatMap((text) => (isTarget(word) ? [text] : candidatePaths({ ...word, text })))
      .flatMap((path) => (folder === '.' || /^([/~*]|\w:)/.test(path) ? path : [path, `${folder}/${path}`]))
      .map(normalizePath);
    const kind = name === undefined ? use : 'assigned';
    if (paths.get(kind)?.push(...found) === undefined) paths.set(kind, found);
    for (const path of kind === 'assigned' || kind === 'looped' ? [] : found) {
      if (replacing.includes(kind) && !isConditional && !mentioned.has(path)) replaced.add(path);
      mentioned.add(path);
    }
    if (use === 'entered') folder = texts[0] ?? '.';
  }
  const of = (...uses: Use[]): string[] => [...new Set(uses.flatMap((use) => paths.get(use) ?? []))];
  const appended = of('appended').filter((path) => !replaced.has(path));
  return {
    appended,
    initialised: appended.filter((path) => of('tested', ...replacing).includes(path)),
    replaced: [...replaced],
    destinations: [...of('written', 'appended', 'read', 'assigned'), ...of('destination').map((path) => `${path}/`)],
    read: of('read', 'looped'),
    created: of('created'),
  };
}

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

const replacing: readonly Use[] = ['written', 'removed', 'destination'];
const valuesMax = 64;

/** The values that a word may have. */
function withVariables(text: string, variables: ReadonlyMap<string, readonly string[]>): string[] {
  const match = /\$\{(\w+)(?::?[-=]([^{}]*))?\}|\$(\w+)/.exec(text);
  if (match === null) return [text.replace(unknownPart, '*')];
  const [whole, braced, otherwise, bare] = match;
  const { index } = match;
  const known = variables.get(braced ?? bare ?? '') ?? [];
  const values = known.length > 0 ? known : withVariables(otherwise ?? '*', variables);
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

function* usesOf(
  words: readonly CommandWord[],
): Generator<{ readonly word: CommandWord; readonly use: Use; readonly isConditional: boolean }> {
  let isConditional = false;
  let program: string = '';
  let usual: Use = 'read';
  for (const [at, word] of words.entries()) {
    const { text, role } = word;
    isConditional ||= /^(then|case|test|\[+)$/.test(text);
    const isLast = !['argument', 'glob'].includes(words[at + 1]?.role ?? '');
    const flag = /^(-[\w-]+)=/.exec(text)?.[1] ?? words[at - 1]?.text ?? '';
    if (role === 'program') {
      program = posix.basename(text);
      usual = usesByProgram.get(program) ?? 'read';
    } else if (role === 'written' || role === 'appended') yield { word, isConditional, use: role };
    else if (program === 'tee' && /^(-\w*a\w*|--append)$/.test(text)) usual = 'appended';
    else if (destinationFlag.test(flag) || (isLast && copiers.test(program)))
      yield { word, isConditional, use: 'destination' };
    else if (usual === 'read' || !/^(-|(if|then|elif|else|while|do|\{)$)/.test(text))
      yield { word, isConditional, use: usual };
  }
}
