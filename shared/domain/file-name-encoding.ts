/**
 * Represents file names as strings without losing bytes. Systems other than Windows and macOS allow any byte but `/`
 * and NUL in a name. Bytes that are not UTF-8 become lone surrogates, U+DC80 for 0x80 to U+DCFF for 0xFF, as in
 * Python's `surrogateescape` (PEP 383). JSON preserves them. Use `readableName` for display.
 */
const firstEscape = 0xdc00;

/** Decodes a file name from the bytes that the operating system returned. */
export function nameFromBytes(bytes: Uint8Array): string {
  let name = '';
  for (let at = 0; at < bytes.length;) {
    const length = sequenceLength(bytes, at);
    name += length === 0 ? String.fromCharCode(firstEscape + (bytes[at] ?? 0)) : decodeSequence(bytes, at, length);
    at += Math.max(1, length);
  }
  return name;
}

/** Whether a name contains escaped bytes, so that it must be passed to the operating system as bytes. */
export const hasRawBytes = (name: string): boolean => /\p{Surrogate}/u.test(name);

/** Encodes a name for the operating system. A name without escaped bytes is plain UTF-8. */
export function nameToBytes(name: string): Uint8Array {
  const bytes: number[] = [];
  for (const char of name) {
    const code = char.codePointAt(0) ?? 0;
    if (code >= 0xdc80 && code <= 0xdcff) bytes.push(code - firstEscape);
    else bytes.push(...encodePoint(code));
  }
  return Uint8Array.from(bytes);
}

/** Formats a name for display, with U+FFFD for each byte that is not UTF-8. */
export const readableName = (name: string): string => name.replace(/\p{Surrogate}/gu, '\uFFFD');

/** Returns the length of the well-formed UTF-8 sequence at `at` (Unicode, table 3-7); 0 if there is none. */
function sequenceLength(bytes: Uint8Array, at: number): number {
  const first = bytes[at] ?? 0;
  if (first < 0x80) return 1;
  const length =
    first >= 0xc2 && first <= 0xdf ? 2 : first >= 0xe0 && first <= 0xef ? 3 : first >= 0xf0 && first <= 0xf4 ? 4 : 0;
  if (length === 0 || at + length > bytes.length) return 0;
  const second = bytes[at + 1] ?? 0;
  const least = first === 0xe0 ? 0xa0 : first === 0xf0 ? 0x90 : 0x80;
  const most = first === 0xed ? 0x9f : first === 0xf4 ? 0x8f : 0xbf;
  if (second < least || second > most) return 0;
  for (let next = at + 2; next < at + length; next++) if (((bytes[next] ?? 0) & 0xc0) !== 0x80) return 0;
  return length;
}

function decodeSequence(bytes: Uint8Array, at: number, length: number): string {
  const first = bytes[at] ?? 0;
  let code = length === 1 ? first : first & (0x7f >> length);
  for (let next = at + 1; next < at + length; next++) code = (code << 6) | ((bytes[next] ?? 0) & 0x3f);
  return String.fromCodePoint(code);
}

function encodePoint(code: number): number[] {
  if (code < 0x80) return [code];
  if (code < 0x800) return [0xc0 | (code >> 6), 0x80 | (code & 0x3f)];
  if (code < 0x1_0000) return [0xe0 | (code >> 12), 0x80 | ((code >> 6) & 0x3f), 0x80 | (code & 0x3f)];
  return [0xf0 | (code >> 18), 0x80 | ((code >> 12) & 0x3f), 0x80 | ((code >> 6) & 0x3f), 0x80 | (code & 0x3f)];
}
