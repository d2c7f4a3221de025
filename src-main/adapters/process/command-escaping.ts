/** Keeps wrapper commands from mistaking an executable's name for an option or an assignment. */

/**
 * Prefixes a script path such as `-old/run.sh` with `./`, because its interpreter receives that path as its first
 * argument.
 */
export const withoutDashedPath = (argv: readonly string[]): readonly string[] =>
  argv.map((argument, at) => (at === 0 && /^-.*\//s.test(argument) ? `./${argument}` : argument));

/**
 * Makes a command safe to pass to `env`, which treats `./lr=1.sh` as an assignment, even after `--`, and succeeds
 * without running it.
 */
export function commandForEnv(argv: readonly string[]): readonly string[] {
  const command = withoutDashedPath(argv);
  const [program = ''] = command;
  // A shell cannot be used here: bash's `exec` treats a leading dash as an option, and dash's has no `--`.
  if (program.startsWith('-')) return ['/usr/bin/nice', '-n', '0', '--', ...command];
  return program.includes('=') ? ['/bin/sh', '-c', 'exec "$0" "$@"', ...command] : command;
}

/** The command that changes into `folder`, if there is one, and then becomes `argv`. */
export const commandIn = (folder: string | undefined, argv: readonly string[]): readonly string[] =>
  folder === undefined ? argv : ['/usr/bin/env', '-C', folder, '--', ...commandForEnv(argv)];
