import { createVersionProbe } from '../adapters/process/executable-version.ts';
import { runTool } from '../adapters/process/local-tool.ts';
import { hasProgram, programPath } from '../adapters/system/executable-search.ts';
import { systemClock } from '../adapters/system/system-clock.ts';
import { builtInPrograms } from '../services/programs/built-in-programs.ts';
import { ProgramRegistry } from '../services/programs/program-registry.ts';
import type { Program } from '../services/programs/program.ts';
import type { MachineContext } from './consensus.ts';

export const createProgramRegistry = (more: readonly Program[] = []): ProgramRegistry =>
  new ProgramRegistry([...builtInPrograms(runTool, systemClock), ...more]);

/** Finds executables and their versions, with what the programs say about themselves. */
export function createExecutableLookup({ programs, confinement }: Pick<MachineContext, 'programs' | 'confinement'>) {
  const usualFolders = (name: string) => programs.installationOf(name)?.folders;
  return {
    hasProgram: (name: string, path: string | undefined) => hasProgram(name, path, usualFolders(name)),
    programPath: (name: string, path: string) => programPath(name, path, usualFolders(name)),
    versionOf: confinement.guardVersionProbe(createVersionProbe((name) => programs.get(name)?.versionArgument)),
  };
}
