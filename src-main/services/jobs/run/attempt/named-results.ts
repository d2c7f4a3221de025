/** Tells the files that a command was asked to write outside its folder from its scratch files. It does not look at the disk. */
import { posix } from 'node:path';
import { tokenizeWithTargets } from '../../../common/command-words/command-tokenizer.ts';
import { delimitedParts } from '../../../common/command-words/delimited-parts.ts';
import { normalizePath, ShellState } from '../../../common/command-words/shell-state.ts';
import { withoutPrinted } from '../../../common/command-words/task-words.ts';
import { usesOf, type Use } from '../../../common/command-words/word-uses.ts';

interface Mention {
  readonly path: string;
  readonly use: Use;
  /** The number of the simple command in the shell code. */
  readonly step: number;
}

const absolutePath = /^([A-Za-z]:)?\//;
const writingUses: readonly Use[] = ['written', 'appended', 'destination', 'created'];

/**
 * Returns a test for the absolute path of a file that the command has left. The file is a result if the command names it or a
 * folder above it, and no later step of its shell code uses it.
 */
export function namedResultsOf(argv: readonly string[]): (file: string) => boolean {
  const all = mentionsIn(argv);
  return (file) => {
    const mentions = all.filter(({ path }) => `${file}/`.startsWith(`${path}/`));
    return mentions.length > 0 && !mentions.some((later) => mentions.some((earlier) => usesAgain(later, earlier)));
  };
}

/** The absolute paths in a command, with forward slashes. */
export const namedPathsOf = (argv: readonly string[]): readonly string[] =>
  argv.some((word) => /[\\/]/.test(word)) ? [...new Set(mentionsIn(argv).map(({ path }) => path))] : [];

/** Whatever follows `mkdir` fills the folder, unless it makes that the working folder. */
const usesAgain = (later: Mention, earlier: Mention): boolean =>
  later.step > earlier.step &&
  !writingUses.includes(later.use) &&
  (earlier.use !== 'created' || later.use === 'entered');

function mentionsIn(argv: readonly string[]): readonly Mention[] {
  const words = withoutPrinted(tokenizeWithTargets(argv));
  const uses = new Map([...usesOf(words)].map(({ word, use }) => [word, use]));
  const variables = new Set(['TMPDIR', ...[...argv.join(' ').matchAll(/\$\{?(\w+)/g)].map(([, name]) => name)]);
  const shell = new ShellState({});
  const mentions: Mention[] = [];
  let step = 0;
  let program = '';
  for (const word of words) {
    if (word.role === 'program') {
      step++;
      program = posix.basename(word.text);
    }
    const use = uses.get(word) ?? 'read';
    // A variable's value counts where it is used, and the argument of `mktemp` is a place for scratch files.
    const isVariable = use === 'assigned' && variables.has(word.text.split('=', 1)[0]);
    const texts = isVariable || program === 'mktemp' ? [] : shell.pathsOf(word);
    const paths = new Set(texts.flatMap(delimitedParts).map(normalizePath));
    for (const path of paths) if (absolutePath.test(path)) mentions.push({ path, use, step });
    shell.follow(word, use);
  }
  return mentions;
}
