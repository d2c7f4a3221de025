import { readFileSync, readlinkSync } from 'node:fs';
import { nameFromBytes } from '../../../../shared/domain/file-name-encoding.ts';
import { currentFolder } from '../../working-folder.ts';

/** The character that UTF-8 decoding substitutes for invalid bytes. */
const replacementChar = '\uFFFD';

/**
 * The process's arguments with non-UTF-8 bytes preserved. Node decodes arguments and the working directory as UTF-8,
 * which loses such bytes; on Linux they are recovered from /proc.
 */
export const rawArgv = (): readonly string[] => {
  const args = process.argv.slice(2);
  if (!args.some((arg) => arg.includes(replacementChar))) return args;
  const raw = tryRead(() => splitCmdline(readFileSync('/proc/self/cmdline')).slice(-args.length));
  return raw?.length === args.length ? raw : args;
};

export const rawCwd = (): string => {
  const folder = currentFolder();
  if (!folder.includes(replacementChar)) return folder;
  return tryRead(() => nameFromBytes(readlinkSync('/proc/self/cwd', { encoding: 'buffer' }))) ?? folder;
};

function splitCmdline(line: Buffer): string[] {
  const parts: string[] = [];
  for (let at = 0, end = line.indexOf(0); end >= 0; at = end + 1, end = line.indexOf(0, at))
    parts.push(nameFromBytes(line.subarray(at, end)));
  return parts;
}

function tryRead<Value>(read: () => Value): Value | null {
  try {
    return read();
  } catch {
    return null; // Only Linux has these /proc files.
  }
}
