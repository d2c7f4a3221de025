/** The programs that delete files without reading them. A worker needs this only where it cannot observe that. */
import { tokenizeCommand } from '../common/command-words/command-tokenizer.ts';
import { isPosixShell, programName, shellOperand } from '../common/shell-scripts.ts';

const deleters = new Set(['rm', 'rmdir', 'unlink', 'find', 'del', 'erase', 'rd', 'remove-item', 'echo', 'cd']);
const windowsShells = new Set(['cmd', 'powershell', 'pwsh']);
/** With these options `find` starts another program. */
const startsProgram = /^-(exec|ok)(dir)?$/;

/** Whether a command consists of nothing but such programs, directly or in a shell's inline script. */
export function onlyDeletes(argv: readonly string[]): boolean {
  const [program = ''] = argv;
  const words = tokenizeCommand(argv);
  const isShell = isPosixShell(program) ? shellOperand(argv, 0).isInline : windowsShells.has(programName(program));
  const programs = words.slice(isShell ? 1 : 0).filter(({ role }) => role === 'program' || role === 'script');
  return (
    programs.length > 0 &&
    programs.every(({ text }) => !text.startsWith('.') && deleters.has(programName(text))) &&
    !words.some(({ text }) => startsProgram.test(text))
  );
}
