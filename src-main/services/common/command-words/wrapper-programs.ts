/** Programs that start the command in their arguments. Each list includes the one before it. */

const extend = (list: Iterable<string>, ...lines: string[]): ReadonlySet<string> =>
  new Set([...list, ...lines.flatMap((line) => line.split(' '))]);

/** The program is usually the very next word. */
export const prefixWrappers = extend([], 'env exec nohup time');

/** Only options, numbers and variables come before the program, which is certain to be run. */
export const simpleWrappers = extend(prefixWrappers, 'nice setsid stdbuf timeout');

/** They look for the program as a shell would. Any argument may be that program, or a file as in `flock FILE`. */
export const searchPathWrappers = extend(
  simpleWrappers,
  'ionice command call start sudo doas flock taskset caffeinate',
  'xargs parallel watch strace gdb valgrind perf mpirun mpiexec xvfb-run',
);

/** Also those that find the program in an environment of their own. */
export const allWrappers = extend(searchPathWrappers, 'wine uv poetry pipenv conda pixi npx bundle');
