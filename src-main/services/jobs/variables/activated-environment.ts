/** Finds out whether a command's program comes from a Python environment that the user has activated or keeps in the folder, which workers do not have. */
import { existsSync } from 'node:fs';
import { open, stat } from 'node:fs/promises';
import { delimiter, dirname, isAbsolute, join, resolve, sep } from 'node:path';
import type { CheckedSubmission, Surroundings } from '../../../../shared/contract/submission.ts';
import { usageError } from '../../../../shared/domain/failure.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { containsHome } from '../../files/paths/contains-home.ts';

type Variables = Readonly<Record<string, string>>;

const extensions = process.platform === 'win32' ? ['.exe', '.bat', '.cmd', ''] : [''];
const firstLineBytesMax = 256;

/** The first of the programs that the caller's shell would take from an activated environment. Conda's `base` is always active, so it does not count. */
export async function findActivatedProgram(
  programs: readonly string[],
  cwd: string,
  env: Variables,
): Promise<Surroundings['activated']> {
  const { VIRTUAL_ENV, CONDA_PREFIX, CONDA_DEFAULT_ENV } = env;
  const folders = [VIRTUAL_ENV, CONDA_DEFAULT_ENV === 'base' ? undefined : CONDA_PREFIX].flatMap((folder) =>
    folder ? resolve(folder) : [],
  );
  if (folders.length === 0) return undefined;
  const searched = Object.entries(env).find(([name]) => name.toUpperCase() === 'PATH')?.[1] ?? '';
  for (const program of programs) {
    const file = await locate(program, cwd, searched);
    const interpreter = file && (await interpreterOf(file));
    const files = [file, interpreter && (await locate(interpreter, cwd, searched))];
    const folder = folders.find((each) => files.some((path) => path?.startsWith(each + sep)));
    if (folder !== undefined) return { program, folder };
  }
  return undefined;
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

const isPythonEnvironment = (folder: string): boolean =>
  ['pyvenv.cfg', 'conda-meta'].some((marker) => existsSync(join(folder, marker)));

const isPath = (program: string): boolean => /[\\/]/.test(program);

/** Throws `bad-input` if the tasks would run with other packages than the command has here. */
export function checkActivatedEnvironment({ surroundings, with: packages = [], setup }: CheckedSubmission): void {
  const activated = surroundings?.activated;
  if (activated === undefined || setup !== undefined) return;
  const { isByPath, ...names } = activated;
  if (isByPath !== true && packages.length === 0)
    throw usageError(msg('submit.activatedEnvironment', names), msg('submit.namePackages'));
}

/** Whether the command has a path into an environment that its tasks must fetch. Throws `bad-input` if they cannot. */
export function needsLocalEnvironment(
  { surroundings, with: packages, setup }: CheckedSubmission,
  canFetch: boolean,
): boolean {
  if (surroundings?.activated?.isByPath !== true || setup !== undefined) return false;
  // `--with` puts no program at that path.
  if (canFetch && packages === undefined) return true;
  const { program, folder } = surroundings.activated;
  throw usageError(msg('submit.localEnvironment', { program, folder }), msg('submit.installEnvironment'));
}

const isFile = (path: string): Promise<boolean> =>
  stat(path).then(
    (found) => found.isFile(),
    () => false,
  );

async function locate(program: string, cwd: string, searched: string): Promise<string | undefined> {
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
