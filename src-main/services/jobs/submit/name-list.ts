import { readableName } from '../../../../shared/domain/file-names.ts';
import { shellWord } from '../../../../shared/domain/shell-words.ts';

const shownMax = 5;

/** A short list for a message: `a, b, c, d, e (+12)`. */
export function nameList(names: readonly string[]): string {
  const shown = names.slice(0, shownMax).map(readableName).join(', ');
  return names.length > shownMax ? `${shown} (+${names.length - shownMax})` : shown;
}

/** The flag once for each name that `nameList` shows, ready to paste. */
export const flagsFor = (flag: string, names: readonly string[]): string =>
  names
    .slice(0, shownMax)
    .map((name) => `${flag} ${shellWord(readableName(name))}`)
    .join(' ');
