/** Calls a source for the server. The answers come from another machine, and names become paths on this one, so they are checked. */
import { failureError } from '../../../shared/domain/failure.ts';
import { hasRawBytes, nameFromBytes, nameToBytes, readableName } from '../../../shared/domain/file-name-encoding.ts';
import { msg } from '../../../shared/language/msg.ts';
import { toFsPath } from '../../os/fs-path.ts';
import { sourceReadBytesMax, type ListedEntry, type SourceEntry, type ViewSource } from '../../ports/view-source.ts';
import type { SourceAnswer, SourceCall } from './messages.ts';

/** The limits of FUSE. A name on Windows or macOS can be longer than the 255 bytes of Linux's disks. */
const nameBytesMax = 1_024;
const targetBytesMax = 4_095;
const versionCharsMax = 256;

export async function callSource(source: ViewSource, call: SourceCall, signal: AbortSignal): Promise<SourceAnswer> {
  switch (call.method) {
    case 'lookUp': {
      if (source.lacks?.(call.path) === true) return 'lacks';
      const entry = await source.lookUp(call.path, signal);
      return checked(entry, entry === null || isValidEntry(entry), call.path);
    }
    case 'list': {
      const listing = await source.list(call.path, call.program, signal);
      return checked(listing, listing === 'denied' || listing.every(isValidListed), call.path);
    }
    case 'listAhead': {
      const listing = await source.listAhead(call.path, signal);
      return checked(listing, listing === null || listing.every(isValidListed), call.path);
    }
    case 'open':
      return source.open(call.file, call.program, signal);
    case 'read': {
      const bytes = await source.read(call.file, call.start, call.length, signal);
      return checked(bytes, bytes.length === call.length, call.file.path);
    }
    case 'readAhead': {
      const contents = await source.readAhead(call.files, signal);
      const bytes = contents.reduce((sum, content) => sum + (content?.length ?? 0), 0);
      const isValid = contents.length === call.files.length && bytes <= sourceReadBytesMax;
      return checked(contents, isValid, call.files[0]?.path ?? '');
    }
  }
}

function checked<Answer>(answer: Answer, isValid: boolean, path: string): Answer {
  if (!isValid) throw failureError('malformed', msg('fuse.badAnswer', { path: readableName(`/${path}`) }));
  return answer;
}

const isValidListed = ({ name, entry }: ListedEntry): boolean =>
  fits(name, nameBytesMax) &&
  !/^\.\.?$|\//.test(name) &&
  // Otherwise two names could have the same bytes.
  (!hasRawBytes(name) || nameFromBytes(nameToBytes(name)) === name) &&
  isValidEntry(entry);

const isValidEntry = (entry: SourceEntry): boolean =>
  isCount(entry.mode, 0o7777) &&
  isCount(entry.bytes, Number.MAX_SAFE_INTEGER) &&
  isCount(entry.links, 2 ** 31) &&
  entry.inode === BigInt.asUintN(64, entry.inode) &&
  entry.version.length <= versionCharsMax &&
  (entry.type !== 'link' || fits(entry.target, targetBytesMax));

const isCount = (value: number, max: number): boolean => Number.isInteger(value) && value >= 0 && value <= max;

const fits = (text: string, bytesMax: number): boolean =>
  text !== '' && !text.includes('\0') && Buffer.byteLength(toFsPath(text)) <= bytesMax;
