/** Adapts a task's process so that it behaves as it would in the submitter's folder. */
import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname } from 'node:path';
import { expectsEveryChange } from '../../../../../shared/domain/file-modes.ts';
import type { JobSpec } from '../../../../../shared/domain/task.ts';
import type { ProcessRequest } from '../../../../ports/process-runner.ts';
import { mappingInto, RootPaths, rootPathsOf, typedPathsOf } from '../attempt/root-paths.ts';
import { taskCommand } from '../attempt/task-command.ts';
import { pathInTask } from '../prepare/folder/task-folder.ts';
import type { PreparedTask } from '../prepare/prepare-task.ts';
import type { TaskView } from '../prepare/view/task-view.ts';

/** Only text for people is rewritten, and no stream that a program reads or that becomes a result. */
const printsText = ({ interactive, stdoutTo }: JobSpec): boolean => interactive === undefined && stdoutTo === undefined;

/**
 * Paths into the submitter's folder lead to the task's copy, and the reverse in its output. In a job on every machine,
 * the submitter's home means this machine's. Late writers are waited for.
 */
export async function withLocalBehaviour(
  spec: JobSpec,
  task: PreparedTask,
  request: ProcessRequest,
  { mapsRoots, isConfined }: { readonly mapsRoots: boolean; readonly isConfined: boolean },
): Promise<ProcessRequest> {
  const { manifest, item, jobEnv, folder, view } = task;
  if (view !== null) return inView(spec, task, view, request);
  if (!expectsEveryChange(manifest)) return request;
  const real = await pathInTask(folder);
  const [root = real] = manifest.roots ?? [];
  const adapted = {
    ...(printsText(spec) && real !== root && { rewrite: { from: real, to: root } }),
    ...request,
    // If Skein's home lies inside a Git repository, Git must not mistake that for the submitter's.
    env: { GIT_CEILING_DIRECTORIES: dirname(real), ...request.env },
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

/** The paths that the user has typed lead into the view, and the reverse in the task's output. */
function inView(
  spec: JobSpec,
  { manifest, item, jobEnv, folder }: PreparedTask,
  view: TaskView,
  request: ProcessRequest,
): ProcessRequest {
  const prefix = view.prefixFor(folder.path);
  const path = view.pathOf(folder.path);
  const [root = path] = manifest.roots ?? [];
  const rewrite = root.startsWith('/') ? { from: prefix, to: '' } : { from: path, to: root };
  const { rewrite: _ofFolder, ...unchanged } = request;
  const isRewritten = rewrite.from !== '' && (printsText(spec) || request.rewrite !== undefined);
  const adapted = { ...unchanged, ...(isRewritten && { rewrite }), awaitsWritersIn: path };
  if (prefix === '' && view.details.typed.every((typed) => typed.spelling === `/${typed.path}`)) return adapted;

  const roots = typedPathsOf(view.details);
  const mapping = mappingInto(view.details, prefix);
  const [program = '', ...args] = taskCommand(spec.argv, item, process.platform, { roots, folder: mapping });
  const [unmappedProgram = ''] = request.argv;
  const variables = Object.entries(jobEnv).map(([name, value]) => [name, roots.replace(value, mapping)] as const);
  const isInstalled =
    program !== unmappedProgram &&
    !view.isRoot &&
    !rootPathsOf(manifest).occursIn(unmappedProgram) &&
    existsSync(unmappedProgram);
  return {
    ...adapted,
    argv: [isInstalled ? unmappedProgram : program, ...args],
    env: { ...adapted.env, ...Object.fromEntries(variables.filter(([name, value]) => value !== jobEnv[name])) },
  };
}
