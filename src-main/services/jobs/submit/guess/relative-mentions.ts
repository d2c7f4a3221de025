/** Finds the paths that start with `../` in a command, and its changes of folder. It does not look at the disk. */
import { posix } from 'node:path';
import { candidatePaths, type CommandWord } from '../../../common/command-words/command-tokenizer.ts';
import { withoutPrinted } from '../../../common/command-words/task-words.ts';

export type RelativeMention =
  | { readonly type: 'path'; readonly path: string }
  /** `folder` is null if only the running program knows it. */
  | { readonly type: 'cd'; readonly folder: string | null };

const startsUpwards = /^(\.\/)?\.\.[\\/]/;

const changeTo = (folder: string): RelativeMention => ({
  type: 'cd',
  folder: /^-|[$`*%{]/.test(folder) ? null : folder,
});

/** `sub/../../a` is `../a`. A variable may stand for several folders. */
const withoutDetours = (path: string): string => (/[$`%]/.test(path) ? path : posix.normalize(path));

export function* relativeMentionsInCommand(all: readonly CommandWord[]): Generator<RelativeMention> {
  const words = withoutPrinted(all);
  for (const [index, word] of words.entries()) {
    for (const path of candidatePaths(word).map(withoutDetours))
      if (startsUpwards.test(path)) yield { type: 'path', path };
    const before = words[index - 1];
    if (before?.role === 'program' && /^(cd|pushd)$/.test(before.text)) yield changeTo(word.text);
  }
}
