import { programNameIn } from '../../../shared/domain/program-use.ts';
import { systemName } from '../../format/names.ts';
import type { KnownProgram } from '../../../shared/contract/known-programs.ts';

export interface InstallHint {
  /** The name under which people know the program. */
  readonly name: string;
  /** Null if Skein does not know how the program is installed there. */
  readonly command: string | null;
}

/** How to install a required program, such as `ffmpeg>=6`, on a machine with this operating system. */
export function installHint(known: readonly KnownProgram[], requirement: string, os: string): InstallHint {
  const found = known.find((program) => program.name === programNameIn(requirement));
  if (found === undefined) return { name: requirement, command: null };
  const { title: name, apt, brew, winget, otherwise } = found;
  const commands: Readonly<Record<string, string | undefined>> = {
    Linux: apt && `sudo apt install ${apt}`,
    macOS: brew && `brew install ${brew}`,
    Windows: winget && `winget install ${winget}`,
  };
  return { name, command: commands[systemName(os)] ?? otherwise ?? null };
}
