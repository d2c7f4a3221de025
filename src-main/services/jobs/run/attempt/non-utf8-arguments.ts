import { hasRawBytes, nameToBytes } from '../../../../../shared/domain/file-name-encoding.ts';

/**
 * Wraps a command whose arguments contain bytes that are not UTF-8, such as a Latin-1 file name. Node can only pass
 * text to a process, so a shell substitutes those bytes and then execs the command, otherwise unchanged.
 */
export function wrapNonUtf8Arguments(
  argv: readonly string[],
  platform: NodeJS.Platform = process.platform,
): readonly string[] {
  if (platform === 'win32' || !argv.some(hasRawBytes)) return argv;
  // An argument with raw bytes is rebuilt in a shell variable. The others are passed as positional parameters.
  const assignments = argv.flatMap((argument, index) =>
    hasRawBytes(argument) ? [`r${index}=$(printf '${octalEscapes(argument)}_')`] : [],
  );
  const words = argv.map((argument, index) => (hasRawBytes(argument) ? `"\${r${index}%_}"` : `"\${${index}}"`));
  const parameters = argv.map((argument) => (hasRawBytes(argument) ? '' : argument));
  // Bash's `exec` would read a leading dash as an option, and dash's `exec` does not accept `--`. So `nice`, which
  // changes nothing here, starts the command.
  if (argv[0]?.startsWith('-') === true) words.unshift('/usr/bin/nice -n 0 --');
  return ['/bin/sh', '-c', [...assignments, `exec ${words.join(' ')}`].join('\n'), ...parameters];
}

/**
 * Escapes bytes for `printf`. The caller appends `_` and strips it again, so that the shell does not drop trailing
 * newlines.
 */
const octalEscapes = (text: string): string =>
  [...nameToBytes(text)].map((byte) => `\\${byte.toString(8).padStart(3, '0')}`).join('');
