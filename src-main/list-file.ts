import { isUtf8 } from 'node:buffer';
import { readFile } from 'node:fs/promises';
import type { TypedList } from '../shared/contract/typed-each.ts';
import { fail, FailureError, usage } from '../shared/domain/failure.ts';
import { unfinishedWarning, whenWritten } from './file-writers.ts';

/** A request to the node holds 32 MiB, of which quotes and escapes take their part. */
export const listBytesMax = 24 * 1_024 * 1_024;
/** Of a line that is shown because it cannot be read. */
const shownCharsMax = 40;

/** The text of a list in a file. Throws `bad-input`. A file that is still being written is refused, unless the caller can `warn`. */
export async function readListFile(path: string, list: TypedList, warn = refuseUnfinished): Promise<string> {
  const read = (): Promise<Buffer> => readNamed(path, list.name);
  return listText(await whenWritten(path, read, () => warn(unfinishedWarning(path))), list);
}

function refuseUnfinished(message: string): void {
  throw new FailureError(fail('precondition-failed', message, 'Try again when it is complete.').failure);
}

/** The text of a list, in the encoding that it is marked with. Throws `bad-input`. */
export function listText(bytes: Buffer, list: TypedList): string {
  if (bytes.length > listBytesMax) {
    const size = Math.ceil(bytes.length / 1_048_576);
    throw usage(
      `${nameOf(list)} takes ${size} MiB: a list may have ${listBytesMax / 1_048_576} MiB`,
      'Split it, and submit a job for each part.',
    );
  }
  const encoding = markedEncoding(bytes) ?? list.encoding ?? unmarkedEncoding(bytes);
  const text = decoded(bytes, encoding, list);
  if (text.includes('\0')) {
    throw usage(
      `${nameOf(list)} is no text: it holds zero bytes`,
      'Give one entry a line. If it is text, say how it is written, such as --encoding utf-16le.',
    );
  }
  return text;
}

function decoded(bytes: Buffer, encoding: string, list: TypedList): string {
  let decoder: InstanceType<typeof TextDecoder>;
  try {
    decoder = new TextDecoder(encoding, { fatal: true });
  } catch {
    throw usage(
      `--encoding cannot be “${encoding}”`,
      'Give a name such as utf-8, utf-16le, windows-1252 or shift_jis.',
    );
  }
  try {
    return decoder.decode(bytes);
  } catch {
    if (encoding !== 'utf-8')
      throw usage(`${nameOf(list)} is not written in ${encoding}`, 'Say how it is written with --encoding.');
    const { line, shown } = firstUnreadable(bytes);
    throw usage(
      `${nameOf(list)} is not UTF-8: line ${line} reads “${shown}”`,
      'Save it as UTF-8, or say how it is written: --encoding windows-1252 for Windows and Excel in Western Europe.',
    );
  }
}

/** What a byte order mark says. */
function markedEncoding(bytes: Buffer): string | null {
  if (bytes[0] === 0xff && bytes[1] === 0xfe) return 'utf-16le';
  if (bytes[0] === 0xfe && bytes[1] === 0xff) return 'utf-16be';
  return bytes[0] === 0xef && bytes[1] === 0xbb && bytes[2] === 0xbf ? 'utf-8' : null;
}

/** In UTF-16 every second byte of Western text is zero; in other text none is. */
function unmarkedEncoding(bytes: Buffer): string {
  const zeros = [0, 0];
  for (let at = bytes.indexOf(0); at >= 0; at = bytes.indexOf(0, at + 1)) zeros[at % 2] = (zeros[at % 2] ?? 0) + 1;
  const [even = 0, odd = 0] = zeros;
  if (bytes.length % 2 !== 0 || even + odd <= bytes.length / 3) return 'utf-8';
  return even === 0 ? 'utf-16le' : odd === 0 ? 'utf-16be' : 'utf-8';
}

function firstUnreadable(bytes: Buffer): { readonly line: number; readonly shown: string } {
  let line = 1;
  for (let from = 0; from < bytes.length; line++) {
    const end = bytes.indexOf(0x0a, from);
    const part = bytes.subarray(from, end < 0 ? bytes.length : end);
    if (!isUtf8(part)) return { line, shown: part.toString('utf8').trim().slice(0, shownCharsMax) };
    from += part.length + 1;
  }
  return { line, shown: '' };
}

const nameOf = ({ name, source }: TypedList): string => `${name}: ${source === '-' ? 'standard input' : source}`;

async function readNamed(path: string, name: string): Promise<Buffer> {
  try {
    return await readFile(path);
  } catch (error) {
    const code = (error as NodeJS.ErrnoException).code ?? '';
    throw usage(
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
