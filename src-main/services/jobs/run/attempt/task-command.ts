import { cmdCommandIndex } from '../../../../windows/cmd-quoting.ts';
import { fillCommand, type CmdJoining } from '../../../common/fill-command.ts';
import {
  elementsOf,
  expandPlaceholders,
  isPathPlaceholder,
  placeholderValuesIn,
  type PlaceholderValues,
} from '../../../common/placeholders.ts';
import { shellScriptsIn } from '../../../common/shell-scripts.ts';
import { wrapNonUtf8Arguments } from './non-utf8-arguments.ts';
import type { RootMapping, RootPaths } from './root-paths.ts';

/** What replaces the submitter's folders in absolute paths. */
export interface TaskCopy {
  readonly roots: RootPaths;
  readonly folder: string | RootMapping;
}

/**
 * The command of one task as it is started: placeholders are replaced, and quoted where a shell will parse them. Throws `bad-input`
 * for a value that cannot be quoted where it stands.
 */
export function taskCommand(
  argv: readonly string[],
  values: PlaceholderValues,
  platform: NodeJS.Platform = process.platform,
  copy?: TaskCopy,
): readonly string[] {
  return wrapNonUtf8Arguments(quotedCommand(argv, values, platform === 'win32' ? 'always' : 'never', copy), platform);
}

/** The task's command with placeholders replaced and quoted, before it is adapted to a platform. */
export const quotedCommand = (
  argv: readonly string[],
  values: PlaceholderValues,
  joinsCmd: CmdJoining,
  copy?: TaskCopy,
): readonly string[] =>
  fillCommand((mark) => {
    const { roots, folder = '' } = copy ?? {};
    const mapped: RootMapping = typeof folder === 'string' ? () => folder : folder;
    const marked: RootMapping = (root, following) => {
      const text = mapped(root, following);
      return text === null ? null : mark({ text, isPath: true });
    };
    const inWord = (text: string) => roots?.replace(text, marked) ?? text;
    const inValue = (text: string) => roots?.replace(text, mapped) ?? text;
    const expand: Expand = (text, element) =>
      expandPlaceholders(inWord(text), element, (value, name) =>
        mark({ text: inValue(value), isPath: isPathPlaceholder(name, element) }),
      );
    return values.more === undefined ? argv.map((word) => expand(word, values)) : expandBatch(argv, values, expand);
  }, joinsCmd);

type Expand = (text: string, element: PlaceholderValues) => string;

/** Repeats each argument, or each word of a shell script, that mentions the element, as `parallel -X` does. */
function expandBatch(argv: readonly string[], task: PlaceholderValues, expand: Expand): string[] {
  const isNumbered = (task.file ?? task.line) === undefined;
  const repeat = (text: string): string[] => {
    const mentionsElement = placeholderValuesIn(isNumbered ? text : text.replaceAll('{index}', ''), task).length > 0;
    return (mentionsElement ? elementsOf(task) : [task]).map((element) => expand(text, element));
  };
  const scripts = shellScriptsIn(argv);
  return argv.flatMap((word, at) =>
    scripts.some(({ from, to }) => from <= at && at < to) || (at === cmdCommandIndex(argv) && at === argv.length - 1)
      ? word.replace(shellWord, (each) => repeat(each).join(' '))
      : repeat(word),
  );
}

const shellWord = /(?:'[^']*'|"(?:\\.|[^"\\])*"|\\.|[^\s;|&<>()])+/gs;
