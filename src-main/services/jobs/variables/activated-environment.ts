/** Finds out whether a command's program comes from a place that workers do not have: a Python environment, or a folder of the home. */
import { existsSync } from 'node:fs';
import { open, stat } from 'node:fs/promises';
import { homedir } from 'node:os';
import { delimiter, dirname, isAbsolute, join, resolve, sep } from 'node:path';
import type { CheckedSubmission, Surroundings } from '../../../../shared/contract/submission.ts';
import { isToolFolder } from '../../common/tool-folders.ts';
import { containsHome } from '../../files/paths/contains-home.ts';
import { isPythonEnvironment } from '../../files/paths/dependency-folders.ts';
import { pathWithin } from '../../files/paths/path-matching.ts';

type Variables = Readonly<Record<string, string>>;

const extensions = process.platform === 'win32' ? ['.exe', '.bat', '.cmd', ''] : [''];
const firstLineBytesMax = 256;

/**
 * The first of the programs that the caller's shell would take from an activated environment, or else the first of all if it
 * `startsOthers`. Conda's `base` is always active, so it does not count.
 */
export async function findActivatedProgram(
  programs: readonly string[],
  cwd: string,
  env: Variables,
  startsOthers: boolean,
): Promise<Surroundings['activated']> {
  const { VIRTUAL_ENV, CONDA_PREFIX, CONDA_DEFAULT_ENV } = env;
  const folders = [VIRTUAL_ENV, CONDA_DEFAULT_ENV === 'base' ? undefined : CONDA_PREFIX].flatMap((folder) =>
    folder ? resolve(folder) : [],
  );
  if (folders.length === 0) return undefined;
  const searched = searchPathOf(env);
  for (const program of programs) {
    const file = await locate(program, cwd, searched);
    const interpreter = file && (await interpreterOf(file));
    const files = [file, interpreter && (await locate(interpreter, cwd, searched))];
    const folder = folders.find((each) => files.some((path) => path?.startsWith(each + sep)));
    if (folder !== undefined) return { program, folder };
  }
  const isSearched = (folder: string): boolean =>
    searched.split(delimiter).some((entry) => isAbsolute(entry) && pathWithin(folder, entry) !== null);
  const folder = startsOthers ? folders.find((each) => isSearched(each) && isPythonEnvironment(each)) : undefined;
  return folder === undefined ? undefined : { program: programs[0] ?? '', folder, isIndirect: true };
}

/** The first of the programs whose path leads into a Python environment of the folder, as `.venv/bin/python` does. */
export async function findProgramOfLocalEnvironment(
  programs: readonly string[],
  { cwd, inputs }: Pick<CheckedSubmission, 'cwd' | 'inputs'>,
): Promise<Surroundings['activated']> {
  for (const program of programs.filter(isPath)) {
    const file = await locate(program, cwd, '');
    // Conda on Windows has no folder for its programs.
    const folder = file && [dirname(dirname(file)), dirname(file)].find(isPythonEnvironment);
    if (!folder || inputs.some((input) => resolve(cwd, input) === folder)) continue;
    // Elsewhere, and in a home folder, a worker may have an environment under the same absolute path.
    const isInFolder = !isAbsolute(program) || (folder.startsWith(resolve(cwd) + sep) && !(await containsHome(cwd)));
    if (isInFolder) return { program, folder, isByPath: true };
  }
  return undefined;
}

export const isPath = (program: string): boolean => /[\\/]/.test(program);

/** The variable with which tasks activate the caller's environment. */
export function activationOf({ surroundings, with: packages = [], setup }: CheckedSubmission): Variables {
  const { folder, isByPath } = surroundings?.activated ?? {};
  if (folder === undefined || isByPath === true || setup !== undefined || packages.length > 0) return {};
  if (existsSync(join(folder, 'pyvenv.cfg'))) return { VIRTUAL_ENV: folder };
  return isPythonEnvironment(folder) ? { CONDA_PREFIX: folder } : {};
}

/** The path, such as `~/bin/tool`, that would send a program which the caller's shell finds in a folder of the home. */
export async function findProgramInHome(program: string, cwd: string, env: Variables): Promise<string | undefined> {
  const file = isPath(program) ? undefined : await locate(program, cwd, searchPathOf(env));
  const inHome = file === undefined ? null : pathWithin(homedir(), file);
  const [top = ''] = inHome?.split('/', 1) ?? [];
  // Each worker has its own programs in those folders, even if the user types their paths.
  return inHome === null || top.startsWith('.') || isToolFolder(top) ? undefined : `~/${inHome}`;
}

export const searchPathOf = (env: NodeJS.ProcessEnv): string =>
  Object.entries(env).find(([name]) => name.toUpperCase() === 'PATH')?.[1] ?? '';

const isFile = (path: string): Promise<boolean> =>
  stat(path).then(
    (found) => found.isFile(),
    () => false,
  );

export async function locate(program: string, cwd: string, searched: string): Promise<string | undefined> {
  const paths = isPath(program) ? [program] : searched.split(delimiter).map((folder) => join(folder, program));
  for (const path of paths)
    for (const extension of extensions)
      if (await isFile(resolve(cwd, path + extension))) return resolve(cwd, path + extension);
  return undefined;
}

/** The program that a script's `#!` line names, also through `env`. */
async function interpreterOf(script: string): Promise<string | undefined> {
  await using file = await open(script).catch(() => undefined);
  const start = await file?.read(Buffer.alloc(firstLineBytesMax));
  return /^#!\s*(?:\S*\/env\s+(?:-S\s+)?)?(\S+)/.exec(start?.buffer.toString('utf8', 0, start.bytesRead) ?? '')?.[1];
}
