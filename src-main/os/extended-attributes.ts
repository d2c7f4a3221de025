/** The tags and the access control lists of files. Best effort, and only on Linux: Node has no calls for them. */
import { toCPath, sharedLibc } from './libc.ts';

/** The kernel's limit for a value and for the list of names. */
const buffer = Buffer.allocUnsafeSlow(64 * 1_024);
const defaultAccessList = 'system.posix_acl_default';
const accessLists = ['system.posix_acl_access', defaultAccessList];

const toCName = (name: string): Buffer => Buffer.from(`${name}\0`, 'latin1');

/** The values are in Base64. Leaves out attributes such as capabilities, which must not pass to new content. */
export function readAttributes(path: string): Readonly<Record<string, string>> {
  const libc = sharedLibc();
  const attributes: Record<string, string> = {};
  if (libc === null) return attributes;
  const listBytes = libc.llistxattr(toCPath(path), buffer, buffer.length);
  const names = buffer.toString('latin1', 0, Math.max(0, listBytes)).split('\0');
  const tags = names.filter((name) => name.startsWith('user.'));
  // The access lists come last, because they may take away the permission to write the tags.
  for (const name of [...tags, ...accessLists.filter((list) => names.includes(list))]) {
    const bytes = libc.lgetxattr(toCPath(path), toCName(name), buffer, buffer.length);
    if (bytes >= 0) attributes[name] = buffer.toString('base64', 0, bytes);
  }
  return attributes;
}

/** The file must be writable. An access list changes its permission bits. */
export function writeAttributes(path: string, attributes: Readonly<Record<string, string>>): void {
  for (const [name, text] of Object.entries(attributes)) {
    const value = Buffer.from(text, 'base64');
    sharedLibc()?.lsetxattr(toCPath(path), toCName(name), value, value.length, 0);
  }
}

/** Whether a folder may pass an access list on to new files. That can be ruled out only on Linux. */
export const mayPassOnAccessList = (folder: string): boolean =>
  sharedLibc() === null || defaultAccessList in readAttributes(folder);
