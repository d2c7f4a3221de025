import { parseByteSize } from '../../../../shared/domain/byte-sizes.ts';
import { usage } from '../cli-context.ts';

/** Parses a size such as "20G", "500 MB" or "1.5 GiB" into bytes. Throws `bad-input`. */
export function parseSizeArgument(text: string): number {
  const bytes = parseByteSize(text);
  if (bytes === null) throw usage(`“${text}” is not a valid size`, 'Give a size such as 20G, 500 MB or 1.5 GiB.');
  return bytes;
}

/** Throws `bad-input` unless `text` is one of the `choices`. */
export function parseChoice<Choice extends string>(flag: string, text: string, choices: readonly Choice[]): Choice {
  const choice = choices.find((known) => known === text);
  if (choice === undefined) throw usage(`${flag} cannot be “${text}”`, `Give one of ${choices.join(', ')}.`);
  return choice;
}

/** Commander's parser for an option that may be given several times. */
export const collect = (value: string, before: readonly string[] = []): readonly string[] => [...before, value];
