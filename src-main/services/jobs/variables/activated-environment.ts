/** Finds out whether a command's program comes from a Python environment that the user has activated, which workers do not have. */
import { open, stat } from 'node:fs/promises';
import { delimiter, join, resolve, sep } from 'node:path';
import type { CheckedSubmission, Surroundings } from '../../../../shared/contract/submission.ts';
import { usageError } from '../../../../shared/domain/failure.ts';
import { msg } from '../../../../shared/language/msg.ts';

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

/** Throws `bad-input` if the tasks would run with other packages than the command has here. */
export function checkActivatedEnvironment({ surroundings, with: packages = [], setup }: CheckedSubmission): void {
  const activated = surroundings?.activated;
  if (activated === undefined || packages.length > 0 || setup !== undefined) return;
  throw usageError(msg('submit.activatedEnvironment', activated), msg('submit.namePackages'));
}

const isFile = (path: string): Promise<boolean> =>
  stat(path).then(
    (found) => found.isFile(),
    () => false,
  );

async function locate(program: string, cwd: string, searched: string): Promise<string | undefined> {
  const paths = /[\\/]/.test(program) ? [program] : searched.split(delimiter).map((folder) => join(folder, program));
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
