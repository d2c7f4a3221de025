import { constants, isUtf8 } from 'node:buffer';
import { readFileSync, statSync } from 'node:fs';

/** The whole text of a message that the node hands over as a file. Null if it is not UTF-8, or too long for a string. */
export function readMessageText(file: string): string | null {
  if (statSync(file).size > constants.MAX_STRING_LENGTH) return null;
  const bytes = readFileSync(file);
  return isUtf8(bytes) ? bytes.toString('utf8') : null;
}
