import { statfsSync, statSync } from 'node:fs';
import { homedir } from 'node:os';
import { toFsPath } from '../../../os/fs-path.ts';

/** ext2 to ext4, XFS, Btrfs, F2FS, ZFS, tmpfs and overlayfs, by their numbers in Linux's `magic.h`. */
const linuxFileSystems = new Set([0xef53, 0x58465342, 0x9123683e, 0xf2f52010, 0x2fc12fc1, 0x01021994, 0x794c7630]);

/** See `TreeReader.keepsFolderTimes`. Other systems do not name a file system reliably, but keep users' homes on APFS or NTFS. */
export function keepsFolderTimes(folder: string): boolean {
  try {
    const { dev, ctimeMs } = statSync(toFsPath(folder));
    // Old formats of these file systems count in seconds.
    if (ctimeMs % 1_000 === 0) return false;
    if (process.platform === 'linux') return linuxFileSystems.has(statfsSync(toFsPath(folder)).type);
    return dev === statSync(homedir()).dev;
  } catch {
    return false;
  }
}
