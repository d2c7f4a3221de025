/** Programs that start the command in their arguments. Each list includes the one before it. */

/** The program is usually the very next word. */
export const prefixWrappers: ReadonlySet<string> = new Set(['env', 'exec', 'nohup', 'time']);

/** Only options, numbers and variables come before the program, which is certain to be run. */
export const simpleWrappers: ReadonlySet<string> = new Set([...prefixWrappers, 'nice', 'setsid', 'stdbuf', 'timeout']);

/** They look for the program as a shell would. Any argument may be that program, or a file as in `flock FILE`. */
export const searchPathWrappers: ReadonlySet<string> = new Set([
  ...simpleWrappers,
  'ionice',
  'command',
  'call',
  'start',
  'sudo',
  'doas',
  'flock',
  'taskset',
  'caffeinate',
  'xargs',
  'parallel',
  'watch',
  'strace',
  'gdb',
  'valgrind',
  'perf',
  'mpirun',
  'mpiexec',
  'xvfb-run',
]);

/** Also those that find the program in an environment of their own. */
export const allWrappers: ReadonlySet<string> = new Set([
  ...searchPathWrappers,
  'wine',
  'uv',
  'poetry',
  'pipenv',
  'conda',
  'pixi',
  'npx',
  'bundle',
]);
