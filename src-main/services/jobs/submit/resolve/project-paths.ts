import { isAbsolute, posix, relative, resolve, sep } from 'node:path';
import type { CheckedSubmission } from '../../../../../shared/contract/submission.ts';
import { isPackageFile } from '../../../../../shared/domain/environment.ts';

/** Makes the paths of a submission relative to `root`, which becomes its `cwd`. `workdir` is the former `cwd` within that. */
export function rebased(
  given: CheckedSubmission,
  root: string,
): { readonly submission: CheckedSubmission; readonly workdir: string } {
  const { cwd } = given;
  const fromRoot = (path: string): string => relative(root, resolve(cwd, path)).replaceAll(sep, '/') || '.';
  const workdir = fromRoot('.');
  const absolute = (paths: readonly string[]): string[] => paths.map((path) => resolve(cwd, path));
  // The folder's own name must not act as a pattern.
  const start = workdir.replace(/[[*?]/g, '[$&]').replace(/[{}]/g, '?');
  const rooted = (glob: string): string =>
    workdir === '.'
      ? glob
      : glob.replace(
          /^(\(\?i\))?(.*)$/s,
          (_, flag = '', rest: string) =>
            `${flag}${isAbsolute(rest) ? rest : posix.join(start, rest.replaceAll(sep, '/'))}`,
        );
  const { outputs, stdoutTo, inputs, exclude, setupFiles, each, outputFolder } = given;
  const submission = {
    ...given,
    cwd: root,
    outputs: outputs.map(fromRoot),
    inputs: absolute(inputs),
    ...(stdoutTo !== undefined && { stdoutTo: fromRoot(stdoutTo) }),
    ...(outputFolder !== undefined && { outputFolder: resolve(cwd, outputFolder) }),
    ...(exclude && {
      exclude: exclude.map((pattern) => (/^[^/!].*\/./.test(pattern) ? posix.join('/', workdir, pattern) : pattern)),
    }),
    ...(setupFiles && { setupFiles: absolute(setupFiles) }),
    ...(given.with && { with: given.with.map((value) => (isPackageFile(value) ? resolve(cwd, value) : value)) }),
    ...(each.type === 'files' && { each: { ...each, globs: each.globs.map(rooted) } }),
  };
  return { submission, workdir };
}
