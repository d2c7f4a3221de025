/** What a command's words say about the paths that it writes to. */
import { posix } from 'node:path';
import { candidatePaths, isTarget, type CommandWord } from './command-tokenizer.ts';

export interface WrittenPaths {
  /** The files that get further lines. Parts that only the shell knows are `*`. */
  readonly appended: readonly string[];
  /** Those of them that the command starts afresh if they are missing, as with a header. */
  readonly initialised: readonly string[];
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
  const variables = new Map(Object.entries(env));
  const paths = new Map<Use, string[]>();
  // A subshell may undo a `cd`, so paths count in both folders.
  let folder = '.';
  for (const { word, use } of usesOf(words)) {
    const text = word.text
      .replace(
        /\$\{(\w+)\}|\$(\w+)/g,
        (whole, braced?: string, bare?: string) => variables.get(braced ?? bare ?? '') ?? whole,
      )
      .replace(unknownPart, '*');
    const [, name, value = ''] = /^(\w+)=(.*)$/s.exec(text) ?? [];
    if (name !== undefined) variables.set(name, value);
    const found = (isTarget(word) ? [text] : candidatePaths({ ...word, text })).flatMap((path) =>
      folder === '.' || /^([/~*]|\w:)/.test(path) ? path : [path, `${folder}/${path}`],
    );
    const kind = name === undefined ? use : 'assigned';
    if (paths.get(kind)?.push(...found) === undefined) paths.set(kind, found);
    if (use === 'entered') folder = text;
  }
  const of = (...uses: Use[]): string[] => [...new Set(uses.flatMap((use) => paths.get(use) ?? []).map(normalizePath))];
  const [replaced, tested] = [of('written', 'removed'), of('tested')];
  const appended = of('appended').filter((path) => !replaced.includes(path) || tested.includes(path));
  return {
    appended,
    initialised: appended.filter((path) => tested.includes(path)),
    destinations: [...of('written', 'appended', 'read', 'assigned'), ...of('destination').map((path) => `${path}/`)],
    read: of('read'),
    created: of('created'),
  };
}

type Use = 'written' | 'appended' | 'destination' | 'created' | 'removed' | 'tested' | 'entered' | 'assigned' | 'read';

const usesByProgram = new Map<string, Use>([
  ['mkdir', 'created'],
  ['rm', 'removed'],
  ['test', 'tested'],
  ['[', 'tested'],
  ['[[', 'tested'],
  ['cd', 'entered'],
  ['tee', 'written'],
]);

function* usesOf(words: readonly CommandWord[]): Generator<{ readonly word: CommandWord; readonly use: Use }> {
  let [program, usual]: [string, Use] = ['', 'read'];
  for (const [at, word] of words.entries()) {
    const { text, role } = word;
    const isLast = !['argument', 'glob'].includes(words[at + 1]?.role ?? '');
    const flag = /^(-[\w-]+)=/.exec(text)?.[1] ?? words[at - 1]?.text ?? '';
    if (role === 'program') {
      program = posix.basename(text);
      usual = usesByProgram.get(program) ?? 'read';
    } else if (role === 'written' || role === 'appended') yield { word, use: role };
    else if (program === 'tee' && /^(-\w*a\w*|--append)$/.test(text)) usual = 'appended';
    else if (destinationFlag.test(flag) || (isLast && copiers.test(program))) yield { word, use: 'destination' };
    else if (usual === 'read' || !/^(-|(if|then|elif|else|while|do|\{)$)/.test(text)) yield { word, use: usual };
  }
}
