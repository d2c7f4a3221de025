/** Gives a typed line the meaning that it has in a terminal. */
import { splitCommandLine, type ArgvResult } from '../../shared/domain/split-command-line.ts';

/** The arguments before the script. The node quotes the values of placeholders for each of these shells. */
export const shells = {
  sh: ['sh', '-c'],
  bash: ['bash', '-c'],
  cmd: ['cmd', '/c'],
  powershell: ['powershell', '-NoProfile', '-Command'],
} as const;
export type Shell = keyof typeof shells;
export const shellNames = Object.keys(shells) as readonly Shell[];

const quoted = /\\.|'[^']*'|"(?:\\.|[^"\\])*"/gs;
const expansion = /`|\$[\w{(@*#?$!-]/;
const posixSyntax =
  /[|&;<>()*?[]|(?<!\S)[~#]|^\w+=|^(?:[.!]|cd|command|exec|exit|export|set|time|type|ulimit|umask)(?!\S)/;
/** Debian's `sh` refuses these, or silently reads them in another way. */
const bashSyntax = /\[\[|[<>]\(|<<<|&>|\|&|\{[^{}\s]*(?:,|\w\.\.\w)[^{}\s]*\}|\$\{\w+[/^[]|\$RANDOM\b|^source\s/;
const cmdSyntax = /%[a-z_]\w+%|^(?:copy|del|dir|echo|for|if|md|mkdir|move|rd|ren|rmdir|ver|vol)(?!\S)/i;
/** These take the rest of the line as their script. */
const windowsShell = /^(?:cmd|powershell|pwsh)(?:\.exe)?\s/i;

/** The line without its literal text. A shell expands variables in double quotes too. */
const syntaxOf = (line: string): string =>
  line.trim().replace(quoted, (text) => (text[0] === '"' && expansion.test(text.replace(/\\./g, '')) ? '$_' : '-'));

/**
 * The shell that runs a line: the `chosen` one, or else that of the system. Null for a plain command, which starts directly,
 * so that it runs on every system and where an owner allows only its program.
 */
export function shellOf(line: string, chosen: Shell | null, isWindows: boolean): Shell | null {
  const syntax = syntaxOf(line);
  const shell = chosen ?? (isWindows ? 'cmd' : bashSyntax.test(syntax) ? 'bash' : 'sh');
  const patterns = [expansion, posixSyntax, bashSyntax, ...(isWindows || shell === 'cmd' ? [cmdSyntax] : [])];
  return !windowsShell.test(syntax) && patterns.some((pattern) => pattern.test(syntax)) ? shell : null;
}

export const argvOf = (line: string, shell: Shell | null): ArgvResult =>
  shell === null ? splitCommandLine(line) : { ok: true, argv: [...shells[shell], line.trim()] };

/** The shell for which `argvOf` turns the last of these arguments into all of them; null if there is none. */
export function wrappingShell(argv: readonly string[]): Shell | null {
  const shell = shellNames.find((name) => shells[name].join('\0') === argv.slice(0, -1).join('\0'));
  const line = argv.at(-1) ?? '';
  return shell === undefined || /\n|^\s|\s$/.test(line) ? null : shellOf(line, shell, false);
}
