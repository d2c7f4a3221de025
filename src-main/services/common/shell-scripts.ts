/** Finds the arguments of a command that a shell will parse as a script. */

/** The arguments `from` up to, but not including, `to` are one script, joined by spaces. */
export interface ShellScript {
  readonly language: 'posix' | 'powershell';
  readonly from: number;
  readonly to: number;
}

const posixShell = /^(?:sh|r?bash|dash|ash|hush|zsh|[mlo]?ksh|pdksh|yash|posh)(?:-?\d[\d.]*|-static)?$/;
/** Programs that hand the argument of `-c` to a POSIX shell. */
const shellCallers = new Set(['su', 'runuser', 'flock', 'script']);
/**
 * Commands for which `sh -c` in the arguments is only text. Any other command may be a wrapper, like `env`, `sudo` or
 * `docker run`.
 */
const textPrograms = /^(?:echo|printf|[efpz]?grep|rg|ag)$/;
const powerShellValueOption = /^(?:ex\w*|ep|w\w*|in\w*|if|o\w*|v\w*|config\w*|cus\w*|psc\w*|settings\w*)$/;

export const programName = (word: string): string =>
  word
    .slice(Math.max(word.lastIndexOf('/'), word.lastIndexOf('\\')) + 1)
    .toLowerCase()
    .replace(/\.exe$/, '');

export const isPosixShell = (program: string): boolean => posixShell.test(programName(program));

export const takesOnlyText = (argv: readonly string[]): boolean => textPrograms.test(programName(argv[0] ?? ''));

export function shellScriptsIn(argv: readonly string[]): readonly ShellScript[] {
  if (takesOnlyText(argv)) return [];
  const scripts: ShellScript[] = [];
  for (let at = 0; at < argv.length; at++) {
    const script = scriptOf(argv, at);
    if (script === null || script.from >= argv.length) continue;
    scripts.push(script);
    at = script.to - 1;
  }
  return scripts;
}

/**
 * The first argument after the options of the POSIX shell at index `shell`: an inline script with `-c`, otherwise a
 * script's file name.
 */
export function shellOperand(
  argv: readonly string[],
  shell: number,
): { readonly at: number; readonly isInline: boolean } {
  let isInline = false;
  let at = shell + 1;
  while (/^[-+]/.test(argv[at] ?? '')) {
    const option = argv[at++] ?? '';
    if (option === '--' || option === '-') break;
    if (option.startsWith('--')) at += /^--(?:rcfile|init-file|emulate)$/.test(option) ? 1 : 0;
    else {
      isInline ||= option.includes('c');
      at += option.match(/o/gi)?.length ?? 0;
    }
  }
  return { at, isInline };
}

function scriptOf(argv: readonly string[], program: number): ShellScript | null {
  const name = programName(argv[program] ?? '');
  if (posixShell.test(name)) {
    const { at, isInline } = shellOperand(argv, program);
    return isInline ? { language: 'posix', from: at, to: at + 1 } : null;
  }
  if (shellCallers.has(name)) {
    // After the options and one operand, a `-c` belongs to the program that `flock` runs.
    const at = argv.findIndex((word, index) => index > program && /^(?:-[a-z]*c|--command)$/.test(word));
    const operands = argv.slice(program + 1, at).filter((word) => !/^-|^[\d.]+$/.test(word));
    return at < 0 || operands.length > 1 ? null : { language: 'posix', from: at + 1, to: at + 2 };
  }
  return /^(?:powershell|pwsh(?:-preview)?)$/.test(name) ? powerShellScript(argv, program, name) : null;
}

/** Options may be abbreviated. Without one, `powershell` takes a command and `pwsh` a file. */
function powerShellScript(argv: readonly string[], program: number, name: string): ShellScript | null {
  for (let at = program + 1; at < argv.length; at++) {
    const option = /^(?:--?|\/)(\w+)$/.exec(argv[at] ?? '')?.[1]?.toLowerCase();
    if (option === undefined)
      return name === 'powershell' ? { language: 'powershell', from: at, to: argv.length } : null;
    if ('command'.startsWith(option)) return { language: 'powershell', from: at + 1, to: argv.length };
    if (option === 'cwa' || option === 'commandwithargs') return { language: 'powershell', from: at + 1, to: at + 2 };
    if ('file'.startsWith(option) || 'encodedcommand'.startsWith(option)) return null;
    if (powerShellValueOption.test(option) && !option.startsWith('int')) at++;
  }
  return null;
}
