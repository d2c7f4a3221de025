import { spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import { english } from '../../../../shared/language/message.ts';
import { deserializeError, serializeError } from '../../../../src-main/adapters/disk/blobs/file-worker-messages.ts';
import { metadataLostError, placingFailure } from '../../../../src-main/adapters/disk/disk-failure.ts';
import { win32 } from '../../../../src-main/windows/win32.ts';
import { folderWith, finish, metadataLost, perform } from './file-worker-here.ts';

vi.mock('node:fs', async (original) => {
  const fs = await original<{ renameSync: typeof renameSync; writeFileSync: typeof writeFileSync }>();
  return { ...fs, renameSync: vi.fn(fs.renameSync), writeFileSync: vi.fn(fs.writeFileSync) };
});
vi.mock('node:child_process', async (original) => ({ ...(await original<object>()), spawnSync: vi.fn() }));
vi.mock('../../../../src-main/windows/win32.ts', async (original) => ({
  ...(await original<object>()),
  win32: vi.fn(() => api),
}));

const FILE_ATTRIBUTE_ENCRYPTED = 0x40_00;
const INHERITED_ACE = 0x10;
const ERROR_ACCESS_DENIED = 5;
const ERROR_SHARING_VIOLATION = 32;

let streams: string[] = [];

function nextStream(data: Buffer): number {
  const name = streams.shift();
  return name === undefined ? 0 : data.write(`:${name}:$DATA\0`, 8, 'utf16le');
}

/** The files whose access list has an entry of its own after the inherited one, apart from those named `private`. */
const ownLists = new Set<string>();

function descriptorOf(path: string): Buffer {
  const descriptor = Buffer.alloc(64);
  const isOwn = ownLists.has(path) || basename(path) === 'private';
  descriptor.write(basename(path), 4);
  descriptor.writeUInt32LE(20, 16);
  descriptor.writeUInt16LE(isOwn ? 2 : 1, 24);
  descriptor.set([0, INHERITED_ACE, 20, 0], 28);
  return descriptor;
}

/** A stand-in for Win32. The stream `a:b` is the Linux file of that name, and a file's security descriptor contains its name. */
const api = {
  FindFirstStreamW(path: string, _level: number, data: Buffer) {
    const files = readdirSync(dirname(path)).map((name) => name.split(':'));
    streams = files.filter(([file]) => file === basename(path)).map(([, stream = '']) => stream);
    return nextStream(data);
  },
  FindNextStreamW: (_search: number, data: Buffer) => nextStream(data),
  FindClose: () => 1,
  GetFileAttributesW: (path: string) => (path.endsWith('encrypted') ? FILE_ATTRIBUTE_ENCRYPTED : 0),
  EncryptFileW: vi.fn(() => 1),
  GetFileSecurityW(path: string, _parts: number, descriptor: Buffer | null, _bytes: number, needed: Buffer) {
    needed.writeUInt32LE(64);
    return descriptor === null ? 0 : descriptorOf(path).copy(descriptor);
  },
  SetFileSecurityW: vi.fn((path: string, _parts: number, descriptor: Buffer): number => {
    if (descriptor.includes('private')) ownLists.add(path);
    return 1;
  }),
  CreateFileW: vi.fn(() => 1),
  CloseHandle: () => 1,
  GetLastError: vi.fn(() => 0),
  MoveFileExW: () => 0,
};

const denied = (syscall: string) => Object.assign(new Error('EPERM'), { code: 'EPERM', syscall });

describe.runIf(process.platform === 'linux')('the file worker on Windows', () => {
  beforeAll(() => void Object.defineProperty(process, 'platform', { value: 'win32' }));
  afterAll(() => void Object.defineProperty(process, 'platform', { value: 'linux' }));
  afterEach(() => {
    vi.resetAllMocks();
    vi.restoreAllMocks();
  });

  it('gives a new file the streams of the old one, and not its content', () => {
    const path = folderWith('old', 'old:Zone.Identifier', 'old:tags', 'new');
    expect(finish(path('new'), path('old'))).toEqual({ type: 'done' });
    const texts = ['new', 'new:Zone.Identifier', 'new:tags'].map((name) => readFileSync(path(name), 'utf8'));
    expect(texts).toEqual(['new', 'old:Zone.Identifier', 'old:tags']);
  });

  it('does not replace a file whose stream is refused, but makes an undo copy of it', () => {
    const path = folderWith('old', 'old:tags', 'new');
    const copy = folderWith('copy')('copy');
    vi.mocked(writeFileSync).mockImplementation(() => {
      throw denied('open');
    });
    expect(finish(path('new'), path('old'))).toEqual(metadataLost(path('old')));
    expect(finish(copy, path('old'))).toEqual({ type: 'done' });
  });

  it('skips a stream that cannot be read, and copies the others', () => {
    const path = folderWith('old', 'old:tags', 'new');
    mkdirSync(path('old:system'));
    expect(finish(path('new'), path('old'))).toEqual({ type: 'done' });
    expect(readFileSync(path('new:tags'), 'utf8')).toBe('old:tags');
  });

  it('replaces a file with its own access list', () => {
    const path = folderWith('private', 'new');
    expect(finish(path('new'), path('private'))).toEqual({ type: 'done' });
  });

  it('on a share that refuses access lists, replaces only files that have inherited theirs', () => {
    const path = folderWith('private', 'plain', 'new');
    api.SetFileSecurityW.mockReturnValue(0);
    expect(finish(path('new'), path('private'))).toEqual(metadataLost(path('private')));
    expect(finish(path('new'), path('plain'))).toEqual({ type: 'done' });
  });

  it('does not replace a file without its access list because that forbids deleting', () => {
    const path = folderWith('private', 'new');
    api.CreateFileW.mockReturnValue(-1);
    api.GetLastError.mockReturnValue(ERROR_ACCESS_DENIED);
    expect(finish(path('new'), path('private'))).toEqual(metadataLost(path('private')));
  });

  it('without koffi, replaces only files that have inherited their access list', () => {
    const path = folderWith('private', 'plain', 'new');
    vi.mocked(win32).mockReturnValue(null);
    vi.mocked(spawnSync, { partial: true }).mockImplementation((_, args) => ({
      stdout: `C:\\file PC\\anna:${args?.includes(path('private')) ? '(F)' : '(I)(F)'}\r\n`,
    }));
    expect(finish(path('new'), path('private'))).toEqual(metadataLost(path('private')));
    expect(finish(path('new'), path('plain'))).toEqual({ type: 'done' });
  });

  it('names the user’s file, and not the temporary one, if metadata would be lost', () => {
    const error = deserializeError(serializeError(metadataLostError('/team/notes.txt')));
    expect(english(placingFailure(error, '/team/temporary').message)).toMatch(/^\/team\/notes.txt was left as it is/);
  });

  it('encrypts the new version of an encrypted file, or fails', () => {
    const path = folderWith('plain', 'encrypted', 'new');
    finish(path('new'), path('plain'));
    expect(finish(path('new'), path('encrypted'))).toEqual({ type: 'done' });
    expect(api.EncryptFileW).toHaveBeenCalledExactlyOnceWith(path('new'));
    api.EncryptFileW.mockReturnValue(0);
    expect(finish(path('new'), path('encrypted'))?.type).toBe('failed');
  });

  it('passes no access list on to another folder', () => {
    finish(folderWith('copy')('copy'), folderWith('old')('old'));
    expect(api.SetFileSecurityW).not.toHaveBeenCalled();
  });

  it('gives a file that is restored from a copy the access list of the file that it replaces', () => {
    const path = folderWith('current', 'restored');
    finish(path('restored'), path('current'), folderWith('copy')('copy'));
    const list = expect.toSatisfy((descriptor: Buffer) => descriptor.includes('current')) as unknown;
    expect(api.SetFileSecurityW).toHaveBeenCalledExactlyOnceWith(path('restored'), expect.any(Number), list);
  });

  it.each([
    ['passes on the access list of a file that is open', ERROR_SHARING_VIOLATION, 1],
    ['passes on no access list that would forbid deleting the temporary file', ERROR_ACCESS_DENIED, 0],
  ])('%s', (_, error, calls) => {
    const path = folderWith('old', 'new');
    api.CreateFileW.mockReturnValue(-1);
    api.GetLastError.mockReturnValue(error);
    finish(path('new'), path('old'));
    expect(api.SetFileSecurityW).toHaveBeenCalledTimes(calls);
  });

  it('waits long for only the first of many files that it may not change', () => {
    const names = Array.from({ length: 100 }, (_, index) => String(index));
    const path = folderWith(...names);
    const wait = vi.spyOn(Atomics, 'wait').mockReturnValue('timed-out');
    vi.mocked(renameSync).mockImplementation(() => {
      throw denied('rename');
    });
    const results = perform(
      ...names.map(path).map((file) => ({ type: 'create', path: `${file}.new`, temporary: file }) as const),
    );
    expect(new Set(results.map(({ type }) => type))).toEqual(new Set(['failed']));
    const waitedMs = wait.mock.calls.reduce((sum, [, , , ms = 0]) => sum + ms, 0);
    expect(waitedMs).toBe(4_780 + 99 * 10);
  });

  it.each([
    ['open', /^Skein may not write to \/team /],
    ['mkdir', /^Skein may not write to \/team /],
    ['rename', /may be open in another program/],
  ])('names the likely reason for EPERM from %s', (syscall, reason) => {
    const error = deserializeError(serializeError(denied(syscall)));
    expect(english(placingFailure(error, '/team/notes.txt').message)).toMatch(reason);
  });
});
