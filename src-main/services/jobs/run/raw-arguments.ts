import { hasRawBytes, nameToBytes } from '../../../../shared/domain/file-names.ts';

/**
 * The same command where an argument holds bytes that are no text, such as the name of a file in Latin-1. Node hands programs
 * nothing but text, so a shell puts those bytes in their place; it becomes the program itself, with all else as it is.
 */
export function passableCommand(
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

/** The ending that is taken off again keeps the shell from dropping line ends. */
const octal = (text: string): string =>
  [...nameToBytes(text)].map((byte) => `\\${byte.toString(8).padStart(3, '0')}`).join('');
