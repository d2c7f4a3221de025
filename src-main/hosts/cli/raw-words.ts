import { readFileSync, readlinkSync } from 'node:fs';
import { nameFromBytes } from '../../../shared/domain/file-names.ts';
import { currentFolder } from '../working-folder.ts';

/** What stands in a text where bytes were lost. */
const lost = '\uFFFD';

/**
 * The words and the folder that a command is started with. Node reads both as UTF-8; where bytes of a name were lost in
 * that, Linux still has them.
 */
export const givenWords = (): readonly string[] => {
  const words = process.argv.slice(2);
  if (!words.some((word) => word.includes(lost))) return words;
  const raw = told(() => partsOf(readFileSync('/proc/self/cmdline')).slice(-words.length));
  return raw?.length === words.length ? raw : words;
};

export const givenFolder = (): string => {
  const folder = currentFolder();
  if (!folder.includes(lost)) return folder;
  return told(() => nameFromBytes(readlinkSync('/proc/self/cwd', { encoding: 'buffer' }))) ?? folder;
};

function partsOf(line: Buffer): string[] {
  const parts: string[] = [];
  for (let at = 0, end = line.indexOf(0); end >= 0; at = end + 1, end = line.indexOf(0, at))
    parts.push(nameFromBytes(line.subarray(at, end)));
  return parts;
}

function told<Value>(read: () => Value): Value | null {
  try {
    return read();
  } catch {
    return null; // Other systems have no such files.
  }
}
