/** Windows ignores POSIX modes, so files that only this user may open need an access control list. */
import { win32, withHandle, type Win32 } from './win32.ts';

const READ_CONTROL_AND_WRITE_DAC = 0x2_0000 | 0x4_0000;
const FILE_SHARE_ALL = 7;
const OPEN_EXISTING = 3;
/** Required to open a folder with CreateFileW. */
const FILE_FLAG_BACKUP_SEMANTICS = 0x200_0000;
const DACL_SECURITY_INFORMATION = 4;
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
