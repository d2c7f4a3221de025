import { usageError } from './failure.ts';
import { msg } from '../language/msg.ts';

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
    throw usageError(msg('jobFile.invalidValue', { key: flag, text }), msg('input.giveInteger', { min, max }));
  }
  return value;
}
