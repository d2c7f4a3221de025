/** Windows ignores POSIX modes, so files that only this user may open need an access control list. */
import { spawnSync } from 'node:child_process';
import { join, toNamespacedPath } from 'node:path';
import { win32, withHandle, type Win32 } from './win32.ts';

const READ_CONTROL_AND_WRITE_DAC = 0x2_0000 | 0x4_0000;
const DELETE = 0x1_0000;
const ERROR_ACCESS_DENIED = 5;
const FILE_SHARE_ALL = 7;
const OPEN_EXISTING = 3;
/** Required to open a folder with CreateFileW. */
const FILE_FLAG_BACKUP_SEMANTICS = 0x200_0000;
const DACL_SECURITY_INFORMATION = 4;
const SE_DACL_AUTO_INHERIT_REQ = 0x1_00;
const SE_DACL_AUTO_INHERITED = 0x4_00;
/** The offset of the flags in a security descriptor. */
const controlAt = 2;
/** Where a self-relative security descriptor has the offset of its list, which is 0 if there is none. */
const listOffsetAt = 16;
/** ACL and ACE_HEADER. */
const listHeader = { bytes: 8, count: 4 };
const entryHeader = { flags: 1, size: 2 };
const INHERITED_ACE = 0x10;
const TOKEN_QUERY = 8;
/** TOKEN_USER, which is followed by the SID that it points to. */
const tokenUser = { kind: 1, bytes: 128, sid: 16 };

/**
 * Limits a named pipe, or an empty folder and whatever is created in it, to this user, SYSTEM and administrators. False where that
 * fails: on other systems, without koffi, and on file systems without access control.
 */
export function restrictToUser(path: string): boolean {
  const api = win32();
  const user = api === null ? null : userSid(api);
  if (api === null || user === null) return false;
  const sddl = `D:P${[user, 'SY', 'BA'].map((sid) => `(A;OICI;FA;;;${sid})`).join('')}`;
  const pointer = Buffer.alloc(8);
  if (api.ConvertStringSecurityDescriptorToSecurityDescriptorW(sddl, 1, pointer, null) === 0) return false;
  const descriptor = pointer.readBigUInt64LE();
  const access = READ_CONTROL_AND_WRITE_DAC;
  const file = api.CreateFileW(path, access, FILE_SHARE_ALL, null, OPEN_EXISTING, FILE_FLAG_BACKUP_SEMANTICS, 0);
  const isSet = withHandle(api, file, () => api.SetKernelObjectSecurity(file, DACL_SECURITY_INFORMATION, descriptor));
  api.LocalFree(descriptor);
  return isSet !== null && isSet !== 0;
}

/** Gives `to` exactly the access control list of `from`, if the disk has such lists and lets this user set them. */
export function copyAccessList(from: string, to: string): void {
  const api = win32();
  const descriptor = api === null ? null : readDescriptor(api, from);
  if (api === null || descriptor === null || readDescriptor(api, to)?.equals(descriptor) === true) return;
  // Without the request flag Windows clears the other one, which marks a list that follows changes to its folder's.
  const control = descriptor.readUInt16LE(controlAt);
  if ((control & SE_DACL_AUTO_INHERITED) !== 0) descriptor.writeUInt16LE(control | SE_DACL_AUTO_INHERIT_REQ, controlAt);
  api.SetFileSecurityW(toNamespacedPath(to), DACL_SECURITY_INFORMATION, descriptor);
}

/** Whether a file's access control list has entries that it has not inherited from its folder. */
export function hasOwnAccessList(path: string): boolean {
  const api = win32();
  if (api === null) return hasOwnEntryInIcacls(path);
  const descriptor = readDescriptor(api, path);
  const listAt = descriptor?.readUInt32LE(listOffsetAt) ?? 0;
  if (descriptor === null || listAt === 0) return false;
  const count = descriptor.readUInt16LE(listAt + listHeader.count);
  let entryAt = listAt + listHeader.bytes;
  for (let index = 0; index < count; index++) {
    if ((descriptor.readUInt8(entryAt + entryHeader.flags) & INHERITED_ACE) === 0) return true;
    entryAt += descriptor.readUInt16LE(entryAt + entryHeader.size);
  }
  return false;
}

/** In every language, `icacls` prints an entry as `NAME:(F)`, and an inherited one as `NAME:(I)(F)`. */
function hasOwnEntryInIcacls(path: string): boolean {
  const icacls = join(process.env['SystemRoot'] ?? 'C:\\Windows', 'System32', 'icacls.exe');
  const { error, stdout } = spawnSync(icacls, [toNamespacedPath(path)], { encoding: 'latin1', windowsHide: true });
  if (error !== undefined) throw error;
  return /:\((?!I\))/.test(stdout);
}

/** A security descriptor that has only the file's access control list. */
function readDescriptor(api: Win32, path: string): Buffer | null {
  const needed = Buffer.alloc(4);
  const read = (into: Buffer | null): boolean =>
    api.GetFileSecurityW(toNamespacedPath(path), DACL_SECURITY_INFORMATION, into, into?.length ?? 0, needed) !== 0;
  read(null);
  const descriptor = Buffer.alloc(needed.readUInt32LE());
  return descriptor.length > 0 && read(descriptor) ? descriptor : null;
}

/** Whether this user lacks the right to delete or rename a file. A file that is merely open gives another error. */
export function isDeleteDenied(path: string): boolean {
  const api = win32();
  if (api === null) return false;
  const file = api.CreateFileW(toNamespacedPath(path), DELETE, FILE_SHARE_ALL, null, OPEN_EXISTING, 0, 0);
  return withHandle(api, file, () => false) ?? api.GetLastError() === ERROR_ACCESS_DENIED;
}

/** Returns the current user's SID as text, such as `S-1-5-21-…`. */
function userSid(api: Win32): string | null {
  const handle = Buffer.alloc(8);
  api.OpenProcessToken(api.GetCurrentProcess(), TOKEN_QUERY, handle);
  return withHandle(api, Number(handle.readBigInt64LE()), (token) => {
    const info = Buffer.alloc(tokenUser.bytes);
    if (api.GetTokenInformation(token, tokenUser.kind, info, info.length, Buffer.alloc(4)) === 0) return null;
    const sid = info.subarray(tokenUser.sid);
    const parts = Array.from({ length: sid.readUInt8(1) }, (_, at) => sid.readUInt32LE(8 + 4 * at));
    return ['S', sid.readUInt8(0), sid.readUIntBE(2, 6), ...parts].join('-');
  });
}
