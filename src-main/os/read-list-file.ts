import { isUtf8 } from 'node:buffer';
import { readFile } from 'node:fs/promises';
import type { ListSource } from '../../shared/contract/each-options.ts';
import { usageError, failureError } from '../../shared/domain/failure.ts';
import type { Text } from '../../shared/language/message.ts';
import { stillBeingWrittenWarning, readWhenSettled } from './wait-for-writers.ts';

/** A request to the node is limited to 32 MiB, part of which goes to quotes and escapes. */
export const listBytesMax = 24 * 1_024 * 1_024;
/** How much of an undecodable line an error message shows. */
const shownCharsMax = 40;

/**
 * Reads a list file as text. Throws `bad-input`. A file that is still being written is refused, unless the caller
 * passes `warn`.
 */
export async function readListFile(path: string, list: ListSource, warn = refuseUnfinished): Promise<string> {
  const read = (): Promise<Buffer> => readOrThrowUsage(path, list.name);
  return decodeListFile(await readWhenSettled(path, read, () => warn(stillBeingWrittenWarning(path))), list);
}

function refuseUnfinished(message: Text): void {
  throw failureError('precondition-failed', message, 'Try again when it is complete.');
}

/** Decodes a list, using its byte order mark if it has one. Throws `bad-input`. */
export function decodeListFile(bytes: Buffer, list: ListSource): string {
  if (bytes.length > listBytesMax) {
    const size = Math.ceil(bytes.length / 1_048_576);
    throw usageError(
      `${describeList(list)} takes ${size} MiB: a list may have ${listBytesMax / 1_048_576} MiB`,
      'Split it, and submit a job for each part.',
    );
  }
  const encoding =
    encodingFromBom(bytes) ?? list.encoding ?? (list.isNullSeparated === true ? 'utf-8' : guessEncoding(bytes));
  const text = decodeText(bytes, encoding, list);
  if (text.includes('\0') && list.isNullSeparated !== true) {
    throw usageError(
      `${describeList(list)} is not text: it contains zero bytes`,
      'Give one entry a line, or add -0 for the output of find -print0. If it is text, say how it is written, such as --encoding utf-16le.',
    );
  }
  return text;
}

function decodeText(bytes: Buffer, encoding: string, list: ListSource): string {
  let decoder: InstanceType<typeof TextDecoder>;
  try {
    decoder = new TextDecoder(encoding, { fatal: true });
  } catch {
    throw usageError(
      `--encoding cannot be “${encoding}”`,
      'Give a name such as utf-8, utf-16le, windows-1252 or shift_jis.',
    );
  }
  try {
    return decoder.decode(bytes);
  } catch {
    if (encoding !== 'utf-8')
      throw usageError(`${describeList(list)} is not written in ${encoding}`, 'Say how it is written with --encoding.');
    const { line, shown } = firstInvalidLine(bytes);
    throw usageError(
      `${describeList(list)} is not UTF-8: line ${line} reads “${shown}”`,
      'Save it as UTF-8, or say how it is written: --encoding windows-1252 for Windows and Excel in Western Europe.',
    );
  }
}

function encodingFromBom(bytes: Buffer): string | null {
  if (bytes[0] === 0xff && bytes[1] === 0xfe) return 'utf-16le';
  if (bytes[0] === 0xfe && bytes[1] === 0xff) return 'utf-16be';
  return bytes[0] === 0xef && bytes[1] === 0xbb && bytes[2] === 0xbf ? 'utf-8' : null;
}

/** In UTF-16, every second byte of Western text is zero; text in other encodings has no zero bytes. */
function guessEncoding(bytes: Buffer): string {
  const zeros = [0, 0];
  for (let at = bytes.indexOf(0); at >= 0; at = bytes.indexOf(0, at + 1)) zeros[at % 2] = (zeros[at % 2] ?? 0) + 1;
  const [even = 0, odd = 0] = zeros;
  if (bytes.length % 2 !== 0 || even + odd <= bytes.length / 3) return 'utf-8';
  return even === 0 ? 'utf-16le' : odd === 0 ? 'utf-16be' : 'utf-8';
}

function firstInvalidLine(bytes: Buffer): { readonly line: number; readonly shown: string } {
  let line = 1;
  for (let from = 0; from < bytes.length; line++) {
    const end = bytes.indexOf(0x0a, from);
    const part = bytes.subarray(from, end < 0 ? bytes.length : end);
    if (!isUtf8(part)) return { line, shown: part.toString('utf8').trim().slice(0, shownCharsMax) };
    from += part.length + 1;
  }
  return { line, shown: '' };
}

const describeList = ({ name, source }: ListSource): string => `${name}: ${source === '-' ? 'standard input' : source}`;

async function readOrThrowUsage(path: string, name: string): Promise<Buffer> {
  try {
    return await readFile(path);
  } catch (error) {
    const code = (error as NodeJS.ErrnoException).code ?? '';
    throw usageError(
      `${name}: ${path} ${reasons[code] ?? `cannot be read: ${code === '' ? String(error) : code}`}`,
      'Check the path, or use “-” for standard input.',
    );
  }
}

const reasons: Readonly<Record<string, string>> = {
  ENOENT: 'does not exist',
  EACCES: 'may not be read by this user',
  EPERM: 'may not be read by this user',
  EISDIR: 'is a folder',
};
