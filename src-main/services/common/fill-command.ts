import { usageError } from '../../../shared/domain/failure.ts';
import { msg } from '../../../shared/language/msg.ts';
import { cmdCommandIndex, isPlainForCmd, joinCmdCommand } from '../../windows/cmd-quoting.ts';
import { CommandValues, valueMark, type CommandValue } from './command-values.ts';
import { quoteForPosix } from './posix-quoting.ts';
import { quoteForPowerShell } from './powershell-quoting.ts';
import { quoteForPython } from './python-quoting.ts';
import { shellScriptsIn } from './shell-scripts.ts';

/** Returns a command's arguments with each value replaced by the result of `mark`. */
type Template = (mark: (value: CommandValue) => string) => readonly string[];

/**
 * When to join the command of `cmd /c` into one escaped line: `always` on Windows, `if-needed` if the target system is
 * not known yet.
 */
export type CmdJoining = 'always' | 'if-needed' | 'never';

/**
 * Substitutes values into a command so that each arrives as literal text: inside a shell script or a Python string,
 * a value is quoted for its syntactic context. Throws `bad-input` for a value that cannot be made safe.
 */
export function fillCommand(template: Template, joinsCmd: CmdJoining): readonly string[] {
  const values = new CommandValues();
  const words = template((value) => values.add(value));
  if (words.some((word) => word.replace(valueMark, '').includes('\0')))
    throw usageError(msg('submit.nulInCommand'), msg('submit.removeIt'));
  quoteScripts(words, values);
  const cmdAt = joinsCmd === 'never' ? -1 : cmdCommandIndex(words);
  const isCmdLine = cmdAt >= 0 && cmdAt === words.length - 1;
  const argumentStart = isCmdLine ? /(?<=(?:^|\s)"?)\0\d+\0/g : /^\0\d+\0/g;
  for (const word of words) for (const mark of word.match(argumentStart) ?? []) values.guardOption(mark);
  const line = words.slice(cmdAt).join(' ');
  const isEscaped =
    cmdAt >= 0 &&
    !values.isWholeScript(line) &&
    (joinsCmd === 'always' || (line.match(valueMark) ?? []).some((mark) => !isPlainForCmd(values.fill(mark))));
  return isEscaped
    ? joinCmdCommand(words, (word, encode) => values.fill(word, encode)).map((word, at) =>
        at < cmdAt ? values.fill(word) : word,
      )
    : words.map((word) => values.fill(word));
}

function quoteScripts(argv: readonly string[], values: CommandValues): void {
  quoteForPython(argv, values);
  for (const { language, from, to } of shellScriptsIn(argv)) quoteScript(language, argv.slice(from, to), values);
}

function quoteScript(language: 'posix' | 'powershell', words: readonly string[], values: CommandValues): void {
  const script = words.join(' ');
  if (!script.includes('\0') || values.isWholeScript(script)) return;
  if (language === 'powershell') return quoteForPowerShell(script, values);
  quoteForPosix(script, values, (argv) => {
    if (argv[0] === 'eval') quoteScript('posix', argv.slice(1), values);
    else if (argv[0] === 'trap') quoteScript('posix', argv.slice(1, 2), values);
    else quoteScripts(argv, values);
  });
}
