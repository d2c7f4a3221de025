/** Keeps the programs that start a command from taking its name for an option or an assignment. */

/** The interpreter of a script such as `-old/run.sh` is given that path as its first argument. */
export const withoutDashedPath = (argv: readonly string[]): readonly string[] =>
  argv.map((word, at) => (at === 0 && /^-.*\//s.test(word) ? `./${word}` : word));

/** `env` takes `./lr=1.sh` for an assignment, even after `--`, and succeeds without running it. */
export function commandForEnv(argv: readonly string[]): readonly string[] {
  const command = withoutDashedPath(argv);
  const [program = ''] = command;
  // Not by a shell: the `exec` of bash takes a leading dash for an option, and that of dash has no `--`.
  if (program.startsWith('-')) return ['/usr/bin/nice', '-n', '0', '--', ...command];
  return program.includes('=') ? ['/bin/sh', '-c', 'exec "$0" "$@"', ...command] : command;
}
