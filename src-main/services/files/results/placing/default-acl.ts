/**
 * Reads a folder's default POSIX access control list (ACL) on Linux. If a folder has one, it determines the permissions
 * of new files instead of the umask, so results must follow it too. See acl(5).
 */
import type { UserFiles } from '../../../../ports/user-files.ts';

const headerBytes = 4;
const entryBytes = 8;
/** From Linux's `posix_acl.h`. */
const tags = { owner: 0x01, group: 0x04, mask: 0x10, others: 0x20 };

/** The permission bits that new files in a folder may have; undefined if the folder has no default ACL. */
export async function defaultAclBitsIn(folder: string, files: UserFiles): Promise<number | undefined> {
  const [stat] = process.platform === 'linux' ? await files.inspect([folder]) : [];
  const encoded = stat?.attributes?.['system.posix_acl_default'];
  if (encoded === undefined) return undefined;

  const acl = Buffer.from(encoded, 'base64');
  const bitsByTag = new Map<number, number>();
  // Each entry starts with a 16-bit tag and 16 bits of permissions.
  for (let offset = headerBytes; offset + entryBytes <= acl.length; offset += entryBytes)
    bitsByTag.set(acl.readUInt16LE(offset), acl.readUInt16LE(offset + 2));
  const group = bitsByTag.get(tags.mask) ?? bitsByTag.get(tags.group) ?? 0;
  return ((bitsByTag.get(tags.owner) ?? 0) << 6) | (group << 3) | (bitsByTag.get(tags.others) ?? 0);
}
