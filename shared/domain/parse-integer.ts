import { usageError } from './failure.ts';

/** Parses an option as an integer within limits; undefined is passed through. Throws `bad-input`. */
export function parseIntegerOption(
  flag: string,
  text: string | undefined,
  min: number,
  max: number,
): number | undefined {
  if (text === undefined) return undefined;
  const value = Number(text);
  if (!/^\d+$/.test(text) || value < min || value > max) {
    throw usageError(`${flag} cannot be “${text}”`, `Give a whole number from ${min} to ${max}.`);
  }
  return value;
}
