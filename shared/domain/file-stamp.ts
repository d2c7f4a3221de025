/** The stat fields used to detect changes. If all are equal, the file is assumed unchanged. */
export interface FileStamp {
  readonly device: number;
  readonly inode: number;
  readonly bytes: number;
  readonly modifiedMs: number;
  /** The ctime: when the content or metadata last changed. Programs cannot set it. */
  readonly changedMs: number;
}

export type SizeAndTime = Pick<FileStamp, 'bytes' | 'modifiedMs'>;

type SystemStats = Readonly<Record<'dev' | 'ino' | 'size' | 'mtimeMs' | 'ctimeMs', number>>;

export const stampOfStats = ({ dev, ino, size, mtimeMs, ctimeMs }: SystemStats): FileStamp => ({
  device: dev,
  inode: ino,
  bytes: size,
  modifiedMs: mtimeMs,
  changedMs: ctimeMs,
});

/** Stays true when the file is moved, linked or given other permissions. */
export const hasSameSizeAndTime = (one: SizeAndTime, other: SizeAndTime): boolean =>
  one.bytes === other.bytes && one.modifiedMs === other.modifiedMs;

export const hasSameStat = (one: FileStamp, other: FileStamp): boolean =>
  hasSameSizeAndTime(one, other) &&
  one.changedMs === other.changedMs &&
  one.inode === other.inode &&
  one.device === other.device;

/** Whether a file still has the size and time that Skein gave it. Setting a time rounds it. */
export const isAsWritten = (
  file: SizeAndTime,
  entry: { readonly bytes: number; readonly modifiedMs: number | null },
): boolean =>
  file.bytes === entry.bytes && (entry.modifiedMs === null || Math.abs(file.modifiedMs - entry.modifiedMs) < 1);

/** Releases have stored these forms, except `contents`, so they must not change. None has the device, which a reboot may change. */
const forms = {
  /** Changes with any write, also one by root or through a hard link. */
  exact: ({ inode, bytes, modifiedMs, changedMs }) => `${inode} ${bytes} ${modifiedMs} ${changedMs}`,
  /** The same for a user's folder, since some network shares have no stable inodes. */
  contents: ({ bytes, modifiedMs, changedMs }) => `${bytes} ${modifiedMs} ${changedMs}`,
  /** Ignores new hard links. The inode is included because installers may keep the modification time. */
  installed: ({ inode, bytes, modifiedMs }) => `${inode} ${bytes} ${modifiedMs}`,
  /** Survives a move to another disk. */
  portable: ({ bytes, modifiedMs }) => `${bytes}/${Math.floor(modifiedMs)}`,
  /** What a manifest's entry lacks. */
  version: ({ inode, changedMs }) => `${inode}/${Math.floor(changedMs)}`,
} satisfies Record<string, (stamp: FileStamp) => string>;

export type StampForm = keyof typeof forms;

/** A stamp as text, to store it, use it as a key, or compare it with a stored one. */
export const formatStamp = (stamp: FileStamp, form: StampForm): string => forms[form](stamp);
