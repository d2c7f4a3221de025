/** Finds out whether a file on macOS has tags or an access list. Without koffi it asks `ls`. It blocks. */
import { spawnSync } from 'node:child_process';
import { toCPath } from './libc.ts';
import { libSystem } from './libsystem.ts';

const finderTags = 'com.apple.metadata:_kMDItemUserTags';
/** From `sys/acl.h`. */
const ACL_TYPE_EXTENDED = 0x1_00;
const ACL_MAX_ENTRIES = 128;
const ACL_ENTRY_INHERITED = 1 << 4;
/** `kauth_filesec` and `kauth_ace` in `sys/kauth.h`, which acl_copy_ext(3) writes in big-endian order. */
const exportedList = { count: 36, entries: 44 };
const exportedEntry = { bytes: 24, flags: 16 };

export function hasFinderTags(path: string): boolean {
  const mac = libSystem();
  if (mac === null) return listWithLs(path).some((line) => line.startsWith(`\t${finderTags}\t`));
  return mac.getxattr(toCPath(path), finderTags, null, 0, 0, 0) > 0;
}

/** Entries that a file has inherited do not count, since a new file in its folder inherits them too. */
export function hasOwnAccessListOnMac(path: string): boolean {
  const mac = libSystem();
  if (mac === null) return listWithLs(path).some((line) => /^ \d+: (?!.* inherited (allow|deny) )/.test(line));
  const list = mac.acl_get_file(toCPath(path), ACL_TYPE_EXTENDED);
  if (list === 0) return false;
  using _ = { [Symbol.dispose]: () => mac.acl_free(list) };
  const exported = Buffer.alloc(exportedList.entries + ACL_MAX_ENTRIES * exportedEntry.bytes);
  mac.acl_copy_ext(exported, list, exported.length);
  const flags = Array.from({ length: exported.readUInt32BE(exportedList.count) }, (_, index) =>
    exported.readUInt32BE(exportedList.entries + index * exportedEntry.bytes + exportedEntry.flags),
  );
  return flags.some((value) => (value & ACL_ENTRY_INHERITED) === 0);
}

/** Has a line for each extended attribute, and one for each entry of the access list. */
function listWithLs(path: string): readonly string[] {
  const { error, stdout } = spawnSync('/bin/ls', ['-ldeq@', '--', path], { encoding: 'utf8' });
  if (error !== undefined) throw error;
  return stdout.split('\n');
}
