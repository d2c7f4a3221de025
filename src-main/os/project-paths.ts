import { isAbsolute, posix, relative, resolve, sep } from 'node:path';
import type { Submission } from '../../shared/contract/submission.ts';
import { isPackageFile } from '../../shared/domain/environment.ts';

type Paths = Pick<
  Submission,
  'outputs' | 'stdoutTo' | 'inputs' | 'exclude' | 'setupFiles' | 'with' | 'each' | 'outputFolder'
>;

/** Makes the paths that a user has given in `cwd` relative to the top of its project. `workdir` is `cwd` within that. */
export function inProject(
  given: Paths,
  cwd: string,
  root: string,
): { readonly paths: Paths; readonly workdir: string } {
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
  const paths = {
    ...(outputs && { outputs: outputs.map(fromRoot) }),
    ...(stdoutTo !== undefined && { stdoutTo: fromRoot(stdoutTo) }),
    ...(outputFolder !== undefined && { outputFolder: resolve(cwd, outputFolder) }),
    ...(inputs && { inputs: absolute(inputs) }),
    ...(exclude && {
      exclude: exclude.map((pattern) => (/^[^/!].*\/./.test(pattern) ? posix.join('/', workdir, pattern) : pattern)),
    }),
    ...(setupFiles && { setupFiles: absolute(setupFiles) }),
    ...(given.with && { with: given.with.map((value) => (isPackageFile(value) ? resolve(cwd, value) : value)) }),
    ...(each?.type === 'files' && { each: { ...each, globs: each.globs.map(rooted) } }),
  };
  return { paths, workdir };
}
