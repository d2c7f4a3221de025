export const lastMatch = (text: string, pattern: RegExp): readonly string[] | null =>
  [...text.matchAll(pattern)].at(-1) ?? null;
