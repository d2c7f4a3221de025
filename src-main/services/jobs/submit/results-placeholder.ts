import type { CheckedSubmission } from '../../../../shared/contract/tasks.ts';
import { resultsWord } from '../../../../shared/domain/allowed-commands.ts';
import { FailureError, fail } from '../../../../shared/domain/failure.ts';
import { shellWords } from '../../../../shared/domain/shell-words.ts';
import { commandWordsMax } from '../../../../shared/domain/task.ts';
import { cmdCommandIndex, isPlainForCmd, joinCmdCommand } from '../../../windows/cmd-quoting.ts';
import type { SelectedEntry } from '../../files/folder-walk.ts';

/** The command with the names of results: as words of their own, or quoted within a line for a shell. */
export function withResults({ argv }: Pick<CheckedSubmission, 'argv'>, results: readonly SelectedEntry[]): string[] {
  const names = results.map(({ path }) => path);
  const needsCmdQuoting = cmdCommandIndex(argv) >= 0 && !names.every(isPlainForCmd);
  const words = needsCmdQuoting ? forCmd(argv, names) : withNames(argv, names, shellWords);
  if (words.length > commandWordsMax)
    throw new FailureError(
      fail(
        'precondition-failed',
        `The command would have ${words.length} words, more than ${commandWordsMax}.`,
        "Have a shell list the files, such as: -- sh -c 'cat *.txt'",
      ).failure,
    );
  return words;
}

const withNames = (
  argv: readonly string[],
  names: readonly string[],
  join: (names: readonly string[]) => string,
): string[] =>
  argv.flatMap((word) => (word === resultsWord ? names : [word.replaceAll(resultsWord, () => join(names))]));

/** The machine that runs the command can no longer tell these names from cmd's syntax, so they are escaped here. */
function forCmd(argv: readonly string[], names: readonly string[]): string[] {
  const numbered = withNames(
    argv,
    names.map((_, at) => `{results:${at}}`),
    (all) => all.join(' '),
  );
  return [
    ...joinCmdCommand(numbered, (word, encode) =>
      word.replace(/\{results:(\d+)\}/g, (_, at: string) => encode(names[Number(at)] ?? '')),
    ),
  ];
}
