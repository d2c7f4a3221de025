/**
 * Console programs on Windows write to pipes in the machine's OEM code page, others in UTF-8, and one task may run
 * both. Output is stored as it was written; this module decodes it for display, line by line.
 */
import { isUtf8 } from 'node:buffer';
import { decode, encodingExists, getDecoder } from 'iconv-lite';
import { win32 } from './win32.ts';

const lineFeed = 0x0a;

/** The code page that the consoles of this machine start with; undefined on other systems. */
export const consoleCodePage = (): number | undefined => win32()?.GetOEMCP();

/** Decodes lines that are valid UTF-8 as UTF-8, and the others with `codePage`. */
export function decodeOutput(bytes: Buffer, codePage: number | undefined): string {
  if (codePage === undefined || isUtf8(bytes)) return bytes.toString('utf8');
  const encoding = encodingOf(codePage);
  let text = '';
  for (let from = 0; from < bytes.length;) {
    const line = bytes.subarray(from, bytes.indexOf(lineFeed, from) + 1 || bytes.length);
    text += isUtf8(line) ? line.toString('utf8') : decode(line, encoding);
    from += line.length;
  }
  return text;
}

const encodingOf = (codePage: number): string => (encodingExists(`cp${codePage}`) ? `cp${codePage}` : 'utf-8');

/** The length of `bytes` without a last character that is incomplete, which is at most three bytes. */
export function completeCharactersLength(bytes: Buffer, codePage?: number): number {
  const whole = completeUtf8Length(bytes);
  if (codePage === undefined) return whole;
  const lineStart = bytes.lastIndexOf(lineFeed) + 1;
  if (isUtf8(bytes.subarray(lineStart, whole))) return whole;
  const decoder = getDecoder(encodingOf(codePage));
  decoder.write(bytes.subarray(lineStart));
  // If the decoder still holds a byte, it is the first of an incomplete pair.
  return (decoder.end() ?? '') === '' ? bytes.length : bytes.length - 1;
}

function completeUtf8Length(bytes: Buffer): number {
  for (let back = 1; back <= Math.min(3, bytes.length); back++) {
    const byte = bytes[bytes.length - back] ?? 0;
    if (byte < 0x80) return bytes.length;
    if (byte >= 0xc0) {
      const length = byte >= 0xf0 ? 4 : byte >= 0xe0 ? 3 : 2;
      return back < length ? bytes.length - back : bytes.length;
    }
  }
  return bytes.length;
}
