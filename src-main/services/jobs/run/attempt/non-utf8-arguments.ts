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
  const raws = argv.flatMap((part, at) => (hasRawBytes(part) ? [`r${at}=$(printf '${octal(part)}_')`] : []));
  const words = argv.map((part, at) => (hasRawBytes(part) ? `"\${r${at}%_}"` : `"\${${at}}"`));
  const texts = argv.map((part) => (hasRawBytes(part) ? '' : part));
  // The `exec` of bash takes a leading dash for an option, and that of dash has no `--`.
  if (argv[0]?.startsWith('-') === true) words.unshift('/usr/bin/nice -n 0 --');
  return ['/bin/sh', '-c', [...raws, `exec ${words.join(' ')}`].join('\n'), ...texts];
}

/**
 * Escapes bytes for `printf`. The caller appends `_` and strips it again, so that the shell does not drop trailing
 * newlines.
 */
const octal = (text: string): string =>
  [...nameToBytes(text)].map((byte) => `\\${byte.toString(8).padStart(3, '0')}`).join('');
