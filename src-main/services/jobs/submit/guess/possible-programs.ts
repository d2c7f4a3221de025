import { programName } from '../../../common/shell-scripts.ts';
import type { CommandWord } from '../../../common/command-words/command-tokenizer.ts';
import { searchPathWrappers } from '../../../common/command-words/wrapper-programs.ts';

/** The words that may name a program: the first of each command, and all arguments of a wrapper. */
export function possiblePrograms(words: readonly CommandWord[]): string[] {
  const programs: string[] = [];
  let isWrapped = false;
  for (const { role, text } of words) {
    if (role === 'program') isWrapped = searchPathWrappers.has(programName(text));
    if (role === 'program' || isWrapped) programs.push(text);
  }
  return programs;
}
