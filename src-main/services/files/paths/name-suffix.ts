/** Builds the names under which a file is saved when its own name is taken. */
import { basename, dirname, extname, join } from 'node:path';
import { nameToBytes } from '../../../../shared/domain/file-name-encoding.ts';
import { english, type Text } from '../../../../shared/language/message.ts';

/** The name length limit of most file systems. */
const nameBytesMax = 255;

/** Inserts `suffix` before the path's extension, shortening the name to fit `nameBytesMax`. */
export function withNameSuffix(path: string, suffix: string, extension = extname(path)): string {
  const name = basename(path);
  let stem = name.slice(0, name.length - extension.length);
  while (stem.length > 1 && nameToBytes(stem + suffix + extension).length > nameBytesMax) stem = stem.slice(0, -1);
  return join(dirname(path), stem + suffix + extension);
}

/** The name of a result written beside an existing file of the same name: `report (from job 81).pdf`. */
export const conflictName = (path: string, from: Text, count = 1): string =>
  withNameSuffix(path, ` (from ${english(from)}${count === 1 ? '' : `, ${count}`})`);
