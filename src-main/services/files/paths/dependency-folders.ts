/** Recognises the folders into which package managers install. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { toFsPath } from '../../../os/fs-path.ts';

/** These hold dependencies whatever is in them. A user's own folder may be called `venv`, so that name is not enough. */
export const dependencyFolderNames: ReadonlySet<string> = new Set(['node_modules', '.venv']);

/** Whether a folder is a virtual environment or a conda environment, under any name. */
export const isPythonEnvironment = (folder: string): boolean =>
  ['pyvenv.cfg', 'conda-meta'].some((marker) => existsSync(toFsPath(join(folder, marker))));
