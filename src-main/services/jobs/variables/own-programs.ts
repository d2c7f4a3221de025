/** Keeps a worker from running another program in place of one that the submitter has in a personal folder, such as `~/bin`. */
import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { homedir } from 'node:os';
import { basename, delimiter, dirname, isAbsolute, join, posix, sep } from 'node:path';
import { pipeline } from 'node:stream/promises';
import type { CheckedSubmission, Surroundings } from '../../../../shared/contract/submission.ts';
import type { OwnProgram } from '../../../../shared/domain/task.ts';
import { nullIfOutOfReach, withReadFailure } from '../../common/file-failure.ts';
import { isToolFolder } from '../../common/tool-folders.ts';
import { pathWithin } from '../../files/paths/path-matching.ts';
import { realFolder } from '../../files/paths/real-path.ts';
import { isPythonEnvironment } from '../../files/paths/dependency-folders.ts';
import { isPath, locate, searchPathOf } from './activated-environment.ts';
import type { Mentions } from './inherited-variables.ts';
import { textOf } from './names-in-files.ts';

type Variables = Readonly<Record<string, string | undefined>>;

/** The line by which the launchers that pip writes for a package's commands strip their extension. */
const pipLauncher = /^\s*sys\.argv\[0\] = .*\.exe/m;

/** With `on: all`, a single command runs on each machine, but a list on any. */
export const isOnEachMachine = ({ each, on }: Pick<CheckedSubmission, 'each' | 'on'>): boolean =>
  each.type === 'machines' || (each.type === 'once' && [on].flat().join().toLowerCase() === 'all');

/**
 * The programs that the caller's shell finds in a personal folder, each with its path below the home. A job that brings its own
 * programs, or is about each machine's, has none.
 */
export async function findOwnPrograms(
  programs: readonly string[],
  submission: CheckedSubmission,
  env: Variables,
): Promise<Surroundings['ownPrograms']> {
  const { cwd, uses, setup, with: packages = [] } = submission;
  if (isOnEachMachine(submission) || packages.length > 0 || (uses ?? setup ?? submission.env['PATH']) !== undefined)
    return undefined;
  const found: Record<string, string> = {};
  for (const name of new Set(programs)) {
    // Each node has its own launcher.
    const file = isPath(name) || name === 'skein' ? undefined : await locate(name, cwd, searchPathOf(env));
    const path = file === undefined ? null : await personalPathOf(file);
    if (path !== null) found[name] = path;
  }
  return Object.keys(found).length === 0 ? undefined : found;
}

/** The programs in the caller's personal folders that the command's scripts or the files around it name. Throws a FailureError. */
export async function mentionedOwnPrograms({ words, inFiles }: Mentions, env: Variables): Promise<string[]> {
  const names: string[] = [];
  for (const folder of new Set(searchPathOf(env).split(delimiter))) {
    if (pathInPersonalFolder(join(folder, 'program')) === null || isPythonEnvironment(dirname(folder))) continue;
    for (const name of (await readdir(folder).catch(nullIfOutOfReach(folder))) ?? []) {
      const file = await locate(join(folder, name), folder, '');
      if (file !== undefined && name !== 'skein' && (await personalPathOf(file)) !== null) names.push(name);
    }
  }
  if (names.length === 0) return [];
  const found = await inFiles(
    new RegExp(`(?<![\\w-])(?:${names.map((name) => RegExp.escape(name)).join('|')})(?![\\w-])`, 'g'),
  );
  return names.filter((name) => found.has(name) || name.match(/\w+/g)?.every((word) => words.has(word)));
}

/** A view has the worker's hidden folders, and a compiled program may not run there. */
export const canBeFetched = ({ path, isScript }: OwnProgram): boolean => isScript && !path.startsWith('.');

/** The PATH with which a task on the submitter's machine finds its programs. The node may have started without their folders. */
export async function pathWithOwnPrograms(programs: readonly OwnProgram[], searched: string): Promise<string> {
  let folders = searched.split(delimiter);
  for (const { name, path } of programs) {
    const own = join(homedir(), path);
    const found = await locate(name, homedir(), folders.join(delimiter));
    if (found !== own) folders = found === undefined ? [...folders, dirname(own)] : [dirname(own), ...folders];
  }
  return folders.join(delimiter);
}

/**
 * Lets a task that has the submitter's files at their own paths run the submitter's scripts, unless this machine has the same ones.
 * Returns the folders that go first in its PATH, the programs there for which this machine has others, and the programs that remain
 * this machine's. Throws a FailureError.
 */
export async function ownScriptsInView(
  programs: readonly OwnProgram[],
  home: string,
  env: Variables,
): Promise<{ readonly folders: readonly string[] } & Readonly<Record<'shadowing' | 'others', readonly OwnProgram[]>>> {
  const folderOf = ({ path }: OwnProgram): string => posix.join('/', home, posix.dirname(path));
  const folders = new Set<string>();
  for (const program of programs.filter(canBeFetched)) {
    // The sandbox shows this machine's programs at their own paths.
    if (searchPathOf(process.env).split(delimiter).includes(folderOf(program))) continue;
    const file = isPath(program.name) ? undefined : await locate(program.name, homedir(), searchPathOf(env));
    if (file === undefined || (await hashOf(file)) !== program.hash) folders.add(folderOf(program));
  }
  const shadowing: OwnProgram[] = [];
  for (const program of programs)
    if (folders.has(folderOf(program)) && (await findReplacedProgram([program], env, false))) shadowing.push(program);
  return { folders: [...folders], shadowing, others: programs.filter((program) => !folders.has(folderOf(program))) };
}

/** Reads the programs as they are now, since a schedule outlives their changes. Throws a FailureError. */
export async function describeOwnPrograms(paths: Surroundings['ownPrograms']): Promise<OwnProgram[] | undefined> {
  if (paths === undefined) return undefined;
  const described = Object.entries(paths).map(async ([name, path]) => {
    const file = await locate(join(homedir(), path), homedir(), '');
    return file === undefined ? [] : { name, path, hash: await hashOf(file), isScript: await isScript(file) };
  });
  return (await Promise.all(described)).flat();
}

/**
 * The first of the submitter's programs for which this machine would run another. An installed program may stand in for a compiled one,
 * as for another build of FFmpeg, but never for a script. Throws a FailureError.
 */
export async function findReplacedProgram(
  programs: readonly OwnProgram[],
  env: Variables,
  isSubmitter: boolean,
): Promise<OwnProgram | undefined> {
  for (const program of programs) {
    const file = isPath(program.name) ? undefined : await locate(program.name, homedir(), searchPathOf(env));
    if (file === undefined || !(program.isScript || (await personalPathOf(file)) !== null)) continue;
    // The user may edit it while the job runs.
    if (isSubmitter && file === join(homedir(), program.path)) continue;
    if ((await hashOf(file)) !== program.hash) return program;
  }
  return undefined;
}

/** The path below the home, unless that is in a hidden folder or a tool's. */
function pathInPersonalFolder(file: string): string | null {
  const path = isAbsolute(file) ? pathWithin(homedir(), file) : null;
  const [top = ''] = path?.split('/') ?? [];
  return (top.startsWith('.') || isToolFolder(top)) && path !== `.local/bin/${basename(file)}` ? null : path;
}

/** The path below the home, unless an installer has put the program there. Those use deeper or hidden folders, or links. */
async function personalPathOf(file: string): Promise<string | null> {
  const path = pathInPersonalFolder(file);
  if (path === null) return null;
  const real = await realFolder(file);
  const isOfPackage =
    real.split(sep).includes('node_modules') || [dirname(real), dirname(dirname(real))].some(isPythonEnvironment);
  if (isOfPackage) return null;
  const isPersonal = (await isScript(file)) ? !pipLauncher.test(await textOf(file)) : path.split('/').length <= 2;
  return isPersonal ? path : null;
}

const isScript = async (file: string): Promise<boolean> => (await textOf(file)) !== '';

async function hashOf(file: string): Promise<string> {
  const hash = createHash('sha256');
  await withReadFailure(file, () => pipeline(createReadStream(file), hash));
  return hash.digest('base64url');
}
