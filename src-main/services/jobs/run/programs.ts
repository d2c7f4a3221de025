import { isAbsolute } from 'node:path';
import { shellWord } from '../../../../shared/domain/shell-words.ts';
import { expandPlaceholders, type PlaceholderValues } from '../../common/placeholders.ts';

/** Whether all tasks of a job run one program that a machine has or has not: none of their files, and no line for a shell. */
export function isOfMachine(argv: readonly string[], values: PlaceholderValues): boolean {
  const [program = ''] = argv;
  if (expandPlaceholders(program, values) !== program || isShellLine(argv)) return false;
  return isAbsolute(program) || !/[/\\]/.test(program);
}

/** What was probably meant by a program that does not exist. */
export function adviceOn(argv: readonly string[]): string {
  const [program = ''] = argv;
  if (isShellLine(argv)) return `; a line for a shell is given as: sh -c ${shellWord(program)}`;
  return program.includes('/') ? `; a file of yours travels with --input ${shellWord(program)}` : '';
}

const isShellLine = ([program = '', ...others]: readonly string[]): boolean =>
  others.length === 0 && /\s/.test(program);
