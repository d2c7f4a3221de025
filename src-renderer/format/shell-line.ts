/** Gives a typed line the meaning that it has in a terminal. */
import { splitCommandLine, type ArgvResult } from '../../shared/domain/split-command-line.ts';

/** The arguments before the script. The node quotes the values of placeholders for each of these shells. */
const shells = {
  bash: ['bash', '-c'],
  sh: ['sh', '-c'],
  cmd: ['cmd', '/c'],
  powershell: ['powershell', '-NoProfile', '-Command'],
} as const;
export type Shell = keyof typeof shells | 'none';
export const shellNames = Object.keys(shells) as readonly (keyof typeof shells)[];

const builtIn = (names: string, flags = ''): RegExp =>
  new RegExp(`^(?:${names.replaceAll(' ', '|')})(?![\\w.:-])`, flags);

/** Each dialect's literal text, what it still interprets there, and what it interprets elsewhere. */
const dialects = {
  bash: {
    quoted: /\\.|'[^']*'|"(?:\\.|[^"\\])*"/gs,
    inQuotes: /^".*(?:`|\$[\w{(@*#?$!-])|^\\\w/s,
    syntax: [
      /[|&;<>()*?[`$\n]|(?<!\S)[~#]|^\w+=|^[.!:]\s|\{[^{}\s]*(?:,|\w\.\.\w)[^{}\s]*\}/,
      builtIn('alias cd command declare eval exec exit export hash pushd read set source time type ulimit umask'),
    ],
  },
  cmd: {
    quoted: /"[^"]*"/g,
    inQuotes: /%[a-z_]\w+%/i,
    syntax: [
      /[|&<>^\n]|%[a-z_]\w+%/i,
      builtIn('assoc call cd chdir copy date del dir echo erase exit for ftype if md mkdir mklink move path', 'i'),
      builtIn('pushd rd ren rename rmdir set start time type ver vol', 'i'),
    ],
  },
};

/** These take the rest of the line as their script, also where no shell starts them. */
const windowsScript = /^(?:cmd(?:\.exe)? \/c|(?:powershell|pwsh)(?:\.exe)?(?: -\w+)* -c(?:ommand)?) /i;

const doubleQuoted = /"[^"]*"/g;
/** A whole argument or a flag's value in apostrophes, which quote it as in PowerShell. `quoteShellArgument` writes these too. */
const singleQuotedArgument = /(?<=^|\s|\s-[\w-]+=)'[^']*'(?:\\''[^']*')*(?=\s|$)/;
const quotedOrApostrophe = new RegExp(`${doubleQuoted.source}|${singleQuotedArgument.source}|\\\\?'`, 'g');

/** Windows passes every other apostrophe on to the program, as in `print('hi')` or `O'Brien.txt`. */
const protectApostrophes = (line: string): string =>
  line.replace(quotedOrApostrophe, (text) => (text === "'" ? `"'"` : text));

const backslashesIn = (text: string): number => text.split('\\').length;

/**
 * The shell that a line needs. It is `bash`, not `sh`, since people write for their terminal, and Debian's `sh` silently
 * reads such lines in another way. A plain command needs none, so it runs on every system and where an owner allows only
 * its program.
 */
export function shellOf(line: string, isWindows: boolean): Shell {
  const shell = isWindows ? 'cmd' : 'bash';
  const { quoted, inQuotes, syntax } = dialects[shell];
  const bare = line.trim().replace(quoted, (text) => (inQuotes.test(text) ? '|' : '-'));
  if (isWindows && windowsScript.test(bare)) return 'none';
  const needsShell = syntax.some((pattern) => pattern.test(bare));
  return needsShell || (isWindows && losesBackslashWhenSplit(line)) ? shell : 'none';
}

/** Windows has no escape with a backslash, so a line is plain only if splitting it loses none. */
function losesBackslashWhenSplit(line: string): boolean {
  if (!line.includes('\\')) return false;
  const words = splitCommandLine(protectApostrophes(line));
  return !words.ok || backslashesIn(words.argv.join()) < backslashesIn(line);
}

export function argvOf(line: string, shell: Shell, isWindows = false): ArgvResult {
  const text = line.trim();
  if (shell !== 'none' && text !== '') return { ok: true, argv: [...shells[shell], text] };
  if (!isWindows) return splitCommandLine(line);

  const start = windowsScript.exec(text)?.[0] ?? '';
  const script = text.slice(start.length);
  if (start !== '' && mustStayWhole(start, script)) return { ok: true, argv: [...start.trim().split(' '), script] };
  return splitCommandLine(protectApostrophes(line));
}

/** Whether the script after `cmd /c` or `powershell -c` would change its meaning if it were split into arguments. */
function mustStayWhole(start: string, script: string): boolean {
  const words = splitCommandLine(script);
  const isQuotedAsWhole = /^\s*['"]/.test(script) && words.ok && words.argv.length === 1;
  const hasPosixQuoting = script.includes(`'\\''`);
  if (isQuotedAsWhole || hasPosixQuoting) return false;
  const unquoted = script.replace(doubleQuoted, '');
  // PowerShell joins its arguments and parses them again, so it needs its quotes.
  const isPowerShell = !/^cmd/i.test(start);
  return unquoted.includes('\n') || (isPowerShell && unquoted.includes("'"));
}

/** Whether a line starts a process with `&` and does not wait for it. A task's processes end with the task. */
export const startsBackground = (line: string, shell: Shell): boolean =>
  (shell === 'bash' || shell === 'sh') &&
  /(?<![&<>|;])&(?![&>])(?![^]*\bwait\b)/.test(line.replace(dialects.bash.quoted, '-'));

/** The shell for which `argvOf` turns the last of these arguments into all of them. */
export function wrappingShell(argv: readonly string[]): Shell {
  const shell = shellNames.find((name) => shells[name].join('\0') === argv.slice(0, -1).join('\0'));
  return shell === undefined || /^\s|\s$|^$/.test(argv.at(-1) ?? '') ? 'none' : shell;
}

/**
 * In a terminal, braces belong to the command, as in `jq '{name}'`. On all machines they would be placeholders, so all but `{machine}`
 * are escaped.
 */
export const withLiteralBraces = (word: string, isOnAllMachines: boolean): string =>
  isOnAllMachines ? word.replace(/(?<!\$)\{(?:file|name|stem|ext|index|line|)\}/g, '{$&}') : word;
