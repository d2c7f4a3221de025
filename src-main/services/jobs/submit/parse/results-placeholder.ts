/** Expands `{results}`, which stands for the files that `--gather` has collected from earlier jobs. */
import type { CheckedSubmission } from '../../../../../shared/contract/submission.ts';
import { resultsPlaceholder } from '../../../../../shared/domain/allowed-commands.ts';
import { failureError } from '../../../../../shared/domain/failure.ts';
import { quoteShellCommand } from '../../../../../shared/domain/shell-quote.ts';
import { argvLengthMax } from '../../../../../shared/domain/task.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { cmdCommandIndex } from '../../../../windows/cmd-quoting.ts';
import { fillCommand } from '../../../common/fill-command.ts';
import { escapeBraces, placeholderNames, replaceBraces } from '../../../common/placeholders.ts';
import { shellScriptsIn } from '../../../common/shell-scripts.ts';
import type { SelectedEntry } from '../../../files/inputs/folder-walk.ts';
import { hasList } from './literal-template.ts';

/**
 * Replaces `{results}` in a command with the names of the results: as separate arguments, or quoted inside a shell
 * script.
 */
export function expandResultsPlaceholder(
  submission: Parameters<typeof hasList>[0] & Pick<CheckedSubmission, 'argv'>,
  results: readonly SelectedEntry[],
): string[] {
  const { argv } = submission;
  // A list's placeholders are replaced later, and none must be found in a name such as `page{index}.txt`.
  const names = results.map(({ path }) => (hasList(submission) ? escapeBraces(path, placeholderNames) : path));
  const scripts = shellScriptsIn(argv);
  const isScript = (index: number): boolean =>
    cmdCommandIndex(argv) >= 0 || scripts.some(({ from, to }) => from <= index && index < to);
  const words = fillCommand((mark) => {
    const marks = (): string[] => names.map((text) => mark({ text, isPath: true }));
    return argv.flatMap((word, index) => {
      if (word === resultsPlaceholder) return marks();
      // Other programs, such as ssh, get a list that a shell can read.
      if (!isScript(index)) return replacePlaceholder(word, () => quoteShellCommand(names));
      // Like "$@", a quoted "{results}" is still one argument for each name.
      const unquoted = word.replace(
        quotedResults,
        (_, quote: string) => quote + marks().join(`${quote} ${quote}`) + quote,
      );
      return replacePlaceholder(unquoted, () => marks().join(' '));
    });
  }, 'if-needed');
  if (words.length > argvLengthMax)
    throw failureError(
      'precondition-failed',
      msg('submit.tooManyArguments', { count: words.length, max: argvLengthMax }),
      msg('submit.listFilesInShell'),
    );
  return [...words];
}

const quotedResults = /(?<=\s)(["'])\{results\}\1(?![^\s;|&)<>])/g;

const replacePlaceholder = (word: string, list: () => string): string =>
  replaceBraces(word, (name) => (`{${name}}` === resultsPlaceholder ? '' : undefined), list);
