import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { programFolder } from '../../os/program-files.ts';

/** The folder `scripts` of a program. The build copies it next to the node. */
export function scriptsFolderOf(program: string): string {
  const built = join(programFolder(import.meta.dirname), 'programs', program, 'scripts');
  return existsSync(built) ? built : join(import.meta.dirname, program, 'scripts');
}
