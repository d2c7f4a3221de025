/**
 * The files that belong to a machine and not to the user's work: installed dependencies, caches, and the system's own files. They
 * never travel with a folder, so each machine has its own.
 */
import { existsSync } from 'node:fs';
import { basename, join } from 'node:path';
import { isSystemFile } from '../../../../shared/domain/system-files.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import { dependencyFolderNames, isPythonEnvironment } from '../paths/dependency-folders.ts';

export type MachineFileKind = 'dependencies' | 'cache' | 'system';

/** Returns null for an entry that may be the user's. Only the entry at the absolute `path` counts, not the folders above it. */
export function machineFileKindOf(path: string, isFolder: boolean): MachineFileKind | null {
  const name = basename(path);
  // These are often links.
  if (dependencyFolderNames.has(name)) return 'dependencies';
  if (!isFolder) return isSystemFile(name) ? 'system' : null;

  if (isPythonEnvironment(path)) return 'dependencies';
  // Cargo tags `target` too, which holds the program that the user wants.
  return name === '__pycache__' || (name.startsWith('.') && existsSync(toFsPath(join(path, 'CACHEDIR.TAG'))))
    ? 'cache'
    : null;
}
