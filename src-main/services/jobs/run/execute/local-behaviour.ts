/** Adapts a task's process so that it behaves as it would in the submitter's folder. */
import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname } from 'node:path';
import { expectsEveryChange } from '../../../../../shared/domain/file-modes.ts';
import type { JobSpec } from '../../../../../shared/domain/task.ts';
import type { ProcessRequest } from '../../../../ports/process-runner.ts';
import { RootPaths, rootPathsOf } from '../attempt/root-paths.ts';
import { taskCommand } from '../attempt/task-command.ts';
import { pathInTask } from '../prepare/folder/task-folder.ts';
import type { PreparedTask } from '../prepare/prepare-task.ts';

/**
 * Paths into the submitter's folder lead to the task's copy, and the reverse in its output. In a job on every machine,
 * the submitter's home means this machine's. Late writers are waited for.
 */
export async function withLocalBehaviour(
  spec: JobSpec,
  { manifest, item, jobEnv, folder }: PreparedTask,
  request: ProcessRequest,
  { mapsRoots, isConfined }: { readonly mapsRoots: boolean; readonly isConfined: boolean },
): Promise<ProcessRequest> {
  if (!expectsEveryChange(manifest)) return request;
  const real = await pathInTask(folder);
  const [root = real] = manifest.roots ?? [];
  // Only text for people is rewritten, and no stream that a program reads or that becomes a result.
  const printsText = spec.interactive === undefined && spec.stdoutTo === undefined;
  const adapted = {
    ...(printsText && real !== root && { rewrite: { from: real, to: root } }),
    ...request,
    // If Skein's home lies inside a Git repository, Git must not mistake that for the submitter's.
    env: { ...(manifest.lacksGit === true && { GIT_CEILING_DIRECTORIES: dirname(real) }), ...request.env },
    awaitsWritersIn: real,
  };
  const { submitterHome } = manifest;
  // Where that path exists, it may be meant as it stands.
  if (
    submitterHome !== undefined &&
    mapsRoots &&
    !isConfined &&
    spec.eachMachine === true &&
    !existsSync(submitterHome)
  ) {
    const home = { roots: new RootPaths([submitterHome]), folder: homedir() };
    return { ...adapted, argv: taskCommand(spec.argv, item, process.platform, home) };
  }
  const [mountedAt] = folder.submitterPaths;
  if (!mapsRoots || manifest.roots?.every((path) => folder.submitterPaths.includes(path)) === true) return adapted;

  const roots = rootPathsOf(manifest);
  const copy = mountedAt ?? folder.path;
  const [program = '', ...args] = taskCommand(spec.argv, item, process.platform, { roots, folder: copy });
  const [unmappedProgram = ''] = request.argv;
  const variables = Object.entries(jobEnv)
    .filter(([, value]) => roots.occursIn(value))
    .map(([name, value]) => [name, roots.replace(value, () => copy)] as const);
  // A program that was not sent may be installed here under the same path, as in the user's home folder.
  const isInstalled = mountedAt === undefined && program !== unmappedProgram && !existsSync(program);
  return {
    ...adapted,
    argv: [isInstalled ? unmappedProgram : program, ...args],
    env: { ...adapted.env, ...Object.fromEntries(variables) },
  };
}
