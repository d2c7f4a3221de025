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

/**
 * Whether a line has an apostrophe that Windows passes on to the program, as in `print('hi')` or `O'Brien.txt`. Those
 * around a whole argument are taken as quotes, as in PowerShell.
 */
const hasLiteralApostrophe = (line: string): boolean =>
  line.replace(/"[^"]*"|(?<=^|[\s=])'[^']*'(?=\s|$)/g, '').includes("'");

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
  return needsShell || (isWindows && losesTextWhenSplit(line)) ? shell : 'none';
}

/** Splitting follows POSIX, where backslashes and apostrophes quote. On Windows they are ordinary characters. */
function losesTextWhenSplit(line: string): boolean {
  if (hasLiteralApostrophe(line)) return true;
  if (!line.includes('\\')) return false;
  const words = splitCommandLine(line);
  return !words.ok || backslashesIn(words.argv.join()) < backslashesIn(line);
}

export function argvOf(line: string, shell: Shell): ArgvResult {
  const text = line.trim();
  if (shell !== 'none' && text !== '') return { ok: true, argv: [...shells[shell], text] };
  const start = windowsScript.exec(text)?.[0];
  if (start === undefined || !needsItsApostrophes(start, text.slice(start.length))) return splitCommandLine(line);
  return { ok: true, argv: [...start.trim().split(' '), text.slice(start.length)] };
}

/** Whether the script after `cmd /c` or `powershell -c` must be passed on as it was typed. */
function needsItsApostrophes(start: string, script: string): boolean {
  const words = splitCommandLine(script);
  const isQuotedAsWhole = /^\s*['"]/.test(script) && words.ok && words.argv.length === 1;
  if (isQuotedAsWhole) return false;
  // PowerShell joins its arguments and parses them again, so it needs every apostrophe.
  return /^cmd/i.test(start) ? hasLiteralApostrophe(script) : script.includes("'");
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

/** In a terminal, braces belong to the command, as in `jq '{name}'`. Only `{machine}` stays a placeholder. */
export const withLiteralBraces = (word: string, isOnAllMachines: boolean): string =>
  word.replace(/(?<!\$)\{(file|name|stem|ext|index|line|)\}/g, (whole, name: string) =>
    name !== '' || isOnAllMachines ? `{${whole}}` : whole,
  );
