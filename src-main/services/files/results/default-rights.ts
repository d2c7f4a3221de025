/** A folder with a default access list decides about the permissions of new files, in place of the umask. See acl(5). */
import type { UserFiles } from '../../../ports/user-files.ts';

const headerBytes = 4;
const entryBytes = 8;
/** From Linux's `posix_acl.h`. */
const tags = { owner: 0x01, group: 0x04, mask: 0x10, others: 0x20 };

/** The permission bits that new files in a folder may have; undefined if it has no such list. */
export async function defaultRightsIn(folder: string, files: UserFiles): Promise<number | undefined> {
  const [stat] = process.platform === 'linux' ? await files.inspect([folder]) : [];
  const encoded = stat?.attributes?.['system.posix_acl_default'];
  if (encoded === undefined) return undefined;
  const list = Buffer.from(encoded, 'base64');
  const rights = new Map<number, number>();
  for (let at = headerBytes; at + entryBytes <= list.length; at += entryBytes)
    rights.set(list.readUInt16LE(at), list.readUInt16LE(at + 2));
  const group = rights.get(tags.mask) ?? rights.get(tags.group) ?? 0;
  return ((rights.get(tags.owner) ?? 0) << 6) | (group << 3) | (rights.get(tags.others) ?? 0);
}
