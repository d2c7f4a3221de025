/**
 * Copies what NTFS stores beside a file's content. `ReplaceFileW` would do that too, but it is not atomic: between its
 * two renames, and after some of its errors, the path has no file.
 */
import { closeSync, fsyncSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { toNamespacedPath } from 'node:path';
import type { Win32 } from './win32.ts';

const INVALID_HANDLE_VALUE = -1;
const INVALID_FILE_ATTRIBUTES = 0xffff_ffff;
const FILE_ATTRIBUTE_HIDDEN = 0x2;
const FILE_ATTRIBUTE_ENCRYPTED = 0x40_00;
/** WIN32_FIND_STREAM_DATA. */
const streamData = { bytes: 600, name: 8 };

export const readStream = (path: string, name: string): Buffer => readFileSync(`${path}:${name}`);

export const writeStream = (path: string, name: string, content: Buffer): void =>
  writeFileSync(`${path}:${name}`, content);

/** The names of a file's streams, such as `Zone.Identifier`, which marks a download. */
export function listStreams(api: Win32, path: string): readonly string[] {
  const data = Buffer.alloc(streamData.bytes);
  const search = api.FindFirstStreamW(toNamespacedPath(path), 0, data, 0);
  if (search === INVALID_HANDLE_VALUE) return [];
  const names: string[] = [];
  do {
    // A stream is listed as `:NAME:$DATA`. The one without a name is the file's content.
    const [, name = ''] = data.toString('utf16le', streamData.name).split(':');
    if (name !== '') names.push(name);
  } while (api.FindNextStreamW(search, data) !== 0);
  api.FindClose(search);
  return names;
}

/** Encrypts and hides `to` if `from` is encrypted or hidden. Throws if it would stay unencrypted. */
export function copyFileAttributes(api: Win32, from: string, to: string): void {
  const wanted = attributesOf(api, from);
  const present = attributesOf(api, to);
  const missing = wanted & ~present;
  if ((missing & FILE_ATTRIBUTE_ENCRYPTED) !== 0) encrypt(api, to);
  if ((missing & FILE_ATTRIBUTE_HIDDEN) !== 0)
    api.SetFileAttributesW(toNamespacedPath(to), present | FILE_ATTRIBUTE_HIDDEN);
}

function attributesOf(api: Win32, path: string): number {
  const attributes = api.GetFileAttributesW(toNamespacedPath(path));
  return attributes === INVALID_FILE_ATTRIBUTES ? 0 : attributes;
}

function encrypt(api: Win32, path: string): void {
  if (api.EncryptFileW(toNamespacedPath(path)) === 0)
    throw new Error(`EncryptFileW failed with error ${api.GetLastError()}`);
  // Encrypting rewrites the content, so an earlier sync no longer covers it.
  const file = openSync(path, 'r+');
  using _ = { [Symbol.dispose]: () => closeSync(file) };
  fsyncSync(file);
}
