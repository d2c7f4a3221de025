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
  const words = splitCommandLine(line);
  // Windows has no escape with a backslash, so the line is plain only if splitting it loses none.
  const losesBackslash = line.includes('\\') && (!words.ok || backslashesIn(words.argv.join()) < backslashesIn(line));
  return syntax.some((pattern) => pattern.test(bare)) || (isWindows && losesBackslash) ? shell : 'none';
}

export const argvOf = (line: string, shell: Shell): ArgvResult =>
  shell === 'none' || line.trim() === '' ? splitCommandLine(line) : { ok: true, argv: [...shells[shell], line.trim()] };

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
