/**
 * Splits a command into words and gives each a role, so that others can tell which paths it names.
 */
import { cmdCommandIndex } from '../../../windows/cmd-quoting.ts';
import { expandPlaceholders, type PlaceholderValues } from '../placeholders.ts';
import { shellScriptsIn } from '../shell-scripts.ts';
import { prefixWrappers } from './wrapper-programs.ts';

/** A word of a command that may name a file. It may still hold placeholders. */
export interface CommandWord {
  readonly text: string;
  /**
   * A `glob` is expanded by the shell, and a `script` is a placeholder whose value the shell executes. A `written` word
   * follows `>`, and an `appended` word follows `>>`.
   */
  readonly role: 'program' | 'argument' | 'glob' | 'script' | 'written' | 'appended';
  readonly shell?: Shell;
}

/** Backslashes escape in POSIX shells, and separate folders in `cmd` and PowerShell. */
type Shell = 'posix' | 'windows';

const operators = String.raw`#.*|(?<output>[\d&*]?>[>|&]?)|(?<text><<[<-]?)|(?<input>\d?<)|(?<separator>[;&|()\x60\n])`;
const tokens = {
  posix: new RegExp(
    String.raw`${operators}|(?<word>(?:'[^']*'|"(?:\\[^]|[^"\\])*"|\\[^]|\$\([^()]*\)|\x60[^\x60]*\x60|\{\w[\w ]*\}|[^\s;&|()<>\x60'"\\])+)`,
    'g',
  ),
  windows: new RegExp(String.raw`${operators}|(?<word>(?:'[^']*'|"[^"]*"|\{\w[\w ]*\}|[^\s;&|()<>\x60"])+)`, 'g'),
};
const quoted = { posix: /'([^']*)'|"((?:\\[^]|[^"\\])*)"|\\([^])/g, windows: /'([^']*)'|"([^"]*)"/g };
const hereDocument = /<<-?[ \t]*(['"]?)(\w+)\1(.*)\n[^]*?^\t*\2$/gm;
/** Words that are followed by the name of the program to run. */
const isBeforeProgram = (word: string): boolean =>
  /^(if|then|elif|else|while|until|do|[!{])$|^\w+=/.test(word) || prefixWrappers.has(word);

/**
 * The words of a command, including those inside the script of `sh -c`, `cmd /c` or `powershell -Command`. Scripts are only split
 * into words, not interpreted: variables stay unexpanded. The files that a simple command writes to follow its other words.
 */
export const tokenizeWithTargets = (argv: readonly string[]): readonly CommandWord[] =>
  withScripts(argv.map((text, index) => ({ text, role: index === 0 ? 'program' : 'argument' })));

/** Whether the word is the file after `>` or `>>`. */
export const isRedirectTarget = ({ role }: CommandWord): boolean => role === 'written' || role === 'appended';

/** Like `tokenizeWithTargets`, without the files that output is redirected to. */
export const tokenizeCommand = (argv: readonly string[]): readonly CommandWord[] =>
  tokenizeWithTargets(argv).filter((word) => !isRedirectTarget(word));

/** Replaces the placeholders in the words by one task's values. */
export const expandWords = (words: readonly CommandWord[], task: PlaceholderValues): readonly CommandWord[] =>
  words.flatMap(({ text, role, shell = 'posix' }) => {
    const value = expandPlaceholders(text, task);
    return role === 'script' ? tokenizeScript(value, shell) : [{ text: value, role }];
  });

/** Replaces the script in one simple command by its words. */
function withScripts(words: readonly CommandWord[]): readonly CommandWord[] {
  const argv = words.map(({ text }) => text);
  // A line or cell that is only printed stays text, even if a file happens to have that name.
  const program = words.find(({ role }) => role === 'program')?.text ?? '';
  if (/^(echo|printf)$/.test(program)) return words.filter(({ text }) => !/\{[^{}]*\}/.test(text));
  const cmdScriptIndex = cmdCommandIndex(argv);
  const [script] =
    cmdScriptIndex < 0 ? shellScriptsIn(argv) : [{ language: 'cmd', from: cmdScriptIndex, to: argv.length }];
  if (script === undefined) return words;
  const parts = argv.slice(script.from, script.to);
  // Windows shells join several arguments into the script, and one that holds spaces is then meant as a single word.
  const text = parts.map((part) => (parts.length > 1 && part.includes(' ') ? `"${part}"` : part)).join(' ');
  const inner = tokenizeScript(text, script.language === 'posix' ? 'posix' : 'windows');
  return [...words.slice(0, script.from), ...inner, ...words.slice(script.to)];
}

/** Splits a shell script into words, including those of command substitutions and nested scripts. */
export function tokenizeScript(script: string, shell: Shell): readonly CommandWord[] {
  if (/^\{[^{}]*\}$/.test(script) && !/[;\n]/.test(script)) return [{ text: script, role: 'script', shell }];
  return splitScript(script, shell).flatMap(({ substitutions, words, targets }) => [
    ...substitutions.flatMap((inner) => tokenizeScript(inner, shell)),
    ...withScripts(words),
    ...targets,
  ]);
}

/** What stands between two separators of a script. */
export interface SimpleCommand {
  /** The separator before the command; empty at the start of the script. */
  readonly after: string;
  /** Includes the files after `<`. */
  readonly words: CommandWord[];
  /** The words without redirections and line continuations. */
  readonly argv: string[];
  /** The files after `>` and `>>`. */
  readonly targets: CommandWord[];
  /** The scripts of the command substitutions in `words`. */
  readonly substitutions: string[];
}

const newCommand = (after: string): SimpleCommand => ({ after, words: [], argv: [], targets: [], substitutions: [] });

/** Splits a shell script into simple commands. Comments and here-documents are dropped. */
export function splitScript(script: string, shell: Shell): readonly SimpleCommand[] {
  let command = newCommand('');
  const commands = [command];
  let previous: Partial<Record<string, string>> = {};
  for (const { groups = {} } of `${script.replace(hereDocument, '$3')}\n`.matchAll(tokens[shell])) {
    const { word, separator } = groups;
    if (separator !== undefined) {
      command = newCommand(separator);
      commands.push(command);
    } else if (word !== undefined && previous['output'] !== undefined) {
      const redirection = previous['output'];
      const role = redirection.endsWith('>>') ? 'appended' : 'written';
      // After `>&` comes a file descriptor.
      if (!redirection.endsWith('&')) command.targets.push({ text: unquoted(word, shell), role });
    } else if (word !== undefined && previous['text'] === undefined) {
      // The slash tells the home folder from a quoted tilde.
      const text = word === '~' ? '~/' : unquoted(word, shell);
      const isInput = previous['input'] !== undefined;
      const hasProgram = command.words.some(({ role }) => role === 'program');
      const isProgram = !hasProgram && !isInput && !isBeforeProgram(word);
      const isGlob = /[*?]/.test(word.replace(quoted[shell], ''));
      const argumentRole = isGlob ? 'glob' : 'argument';
      command.words.push({ text, role: isProgram ? 'program' : argumentRole });
      if (!isInput && word !== '\\\n') command.argv.push(text);
      for (const [, inner, inBackticks = ''] of word.matchAll(/\$\(([^()]*)\)|`([^`]*)`/g))
        command.substitutions.push(inner ?? inBackticks);
    }
    previous = groups;
  }
  return commands;
}

const unquoted = (word: string, shell: Shell): string =>
  word.replace(quoted[shell], (part: string, single?: string, double?: string) => {
    if (double !== undefined) return shell === 'posix' ? double.replace(/\\(["\\$`])/g, '$1') : double;
    return single ?? part.slice(1).replace('\n', '');
  });

/** The home folder at the start of a word, as the shells spell it. */
export const homeVariable = /^(~|\$HOME|\$\{HOME\}|%USERPROFILE%|\$env:USERPROFILE)(?=$|[\\/])/i;

/** The paths that a word may stand for: `x`, `--config=x`, `key=@x`, `@x`, `-fx.mk`, `x.pdf[0]`, `x.py::test`. */
export function candidatePaths({ text, role }: CommandWord): readonly string[] {
  // A bare program name is looked up in PATH, except that Windows also finds its own executables in the current folder.
  if (role === 'program') return /[\\/]|\.(bat|cmd|exe|ps1)$/i.test(text) ? [text] : [];
  const values = [text, text.slice(text.indexOf('=') + 1), text.slice(text.lastIndexOf('=') + 1)];
  const bare = values.map((value) => value.replace(/^@|^-[A-Za-z](?=[^=]*[./][^=]*$)|\[[^[\]]*\]$|::.*$/g, ''));
  return [...new Set([...values, ...bare])].filter((path) => path !== '');
}
