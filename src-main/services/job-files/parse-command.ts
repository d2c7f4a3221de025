import { usageError } from '../../../shared/domain/failure.ts';
import { splitCommandLine } from '../../../shared/domain/split-command-line.ts';
import { msg } from '../../../shared/language/msg.ts';
import { isPosixShell } from '../common/shell-scripts.ts';

const quotedOrComment = /\\.|'[^']*'|"(?:\\.|[^"\\])*"|(?<!\S)#[^\n]*/gs;
/**
 * Matches a second command, a comment or an operator. A line that is indented or starts with an option continues the
 * previous one.
 */
const scriptSyntax = /\n[^\s-]|(?<!\S)(?:#|\d?[|&<>])|;[ \t]*\n/;

/**
 * The arguments for the `command` of a job file. One command is split into words. Several lines of commands are a script for
 * `sh -e`, as in CI systems, or for the shell that a `#!` line names. Throws `bad-input`.
 */
export function parseCommandText(text: string): string[] {
  if (isScript(text)) return [...shellFor(text), '-e', '-c', text];
  const split = splitCommandLine(text);
  if (!split.ok) throw usageError(split.message, msg('jobFile.commandAsList'));
  return [...split.argv];
}

function shellFor(script: string): readonly string[] {
  const line = /^#!\s*(?:\S*\/env\s+(?:-S\s+)?)?(.+)/.exec(script)?.[1] ?? 'sh';
  const [path = '', ...options] = line.trim().split(/\s+/);
  const name = path.slice(path.lastIndexOf('/') + 1);
  if (isPosixShell(name)) return [name, ...options];
  throw usageError(msg('jobFile.multilineNeedsPosixShell', { name }), msg('jobFile.scriptAsList'));
}

const syntaxOf = (text: string): string =>
  text.trim().replace(quotedOrComment, (found) => (found.startsWith('#') ? '#' : '_'));

const isScript = (text: string): boolean => text.trim().includes('\n') && scriptSyntax.test(syntaxOf(text));

/** The first operator that only a shell would understand, in a command that gets none. */
export function unusedShellSyntax(text: string): string | undefined {
  if (isScript(text) || /^\s*(cmd|powershell|pwsh|ssh)\b/i.test(text)) return undefined;
  return /&&|\|\|?|(?<!\d\d)>>?|<|;(?=\s)|\$\(|`/.exec(syntaxOf(text))?.[0];
}
