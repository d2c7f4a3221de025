/** The words of a job's tasks in which its checks look for paths. */
import type { PlaceholderValues } from '../placeholders.ts';
import { expandWords, isRedirectTarget, tokenizeWithTargets, type CommandWord } from './command-tokenizer.ts';

export function* wordsOfTasks(
  argv: readonly string[],
  tasks: readonly PlaceholderValues[],
): Generator<readonly CommandWord[]> {
  const words = tokenizeWithTargets(argv);
  if (tasks.length === 0 || !words.some(({ text }) => text.includes('{'))) yield words;
  else for (const task of tasks) yield expandWords(words, task);
}

/** Text that is only printed is no path. The shell still expands a wildcard. */
export function withoutPrinted(words: readonly CommandWord[]): readonly CommandWord[] {
  let isPrinted = false;
  return words.filter((word) => {
    if (word.role === 'program') isPrinted = word.text === 'echo' || word.text === 'printf';
    return !isPrinted || word.role === 'program' || word.role === 'glob' || isRedirectTarget(word);
  });
}

/** For these programs, an argument that begins with a slash may be a pattern rather than a path, as in `sed /^#/d`. */
export const takesPatterns = /(^|\/)(sed|[gm]?awk|[ef]?grep|perl|ex|ed)$/;
