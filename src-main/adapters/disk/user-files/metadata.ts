/** Sets the permissions, owner, attributes and times of a file or folder. It blocks, and so runs in the file worker. */
import { chmodSync, lchownSync, utimesSync } from 'node:fs';
import { readAttributes, writeAttributes } from '../../../os/extended-attributes.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import type { Attributes, Metadata, Owner, PathStat } from '../../../ports/user-files.ts';
import { toFileTime } from '../blobs/file-time.ts';
import { inspectPath } from './inspect-paths.ts';

/** Leaves alone what is already right, since only the owner of a file may change it. */
export function setMetadata(path: string, now: PathStat, wanted: Metadata): void {
  const { owner, modifiedMs = null, createdMs } = wanted;
  const currentMode = now.mode | now.specialBits;
  const mode = (wanted.mode ?? now.mode) | (wanted.specialBits ?? now.specialBits);
  const attributes = missingAttributes(path, wanted.attributes ?? {});
  const hasAttributes = Object.keys(attributes).length > 0;
  if (hasAttributes) {
    chmodSync(toFsPath(path), currentMode | 0o200);
    writeAttributes(path, attributes);
  }
  if (modifiedMs !== null && Math.abs(modifiedMs - now.modifiedMs) >= 0.001) {
    // macOS moves the creation time back to any earlier modification time.
    if (createdMs && process.platform === 'darwin') setTime(path, createdMs);
    setTime(path, modifiedMs);
  }
  if (hasAttributes || mode !== currentMode) chmodSync(toFsPath(path), mode);
  if (owner !== undefined && (owner.uid !== now.owner.uid || owner.gid !== now.owner.gid)) setOwner(path, owner);
}

/** The owner and attributes of these files, the later ones first in rank. Files that are gone are left out. */
export function inheritedMetadata(sources: readonly string[]): Metadata {
  let inherited: Metadata = {};
  for (const source of sources) {
    const stat = inspectPath(source);
    if (stat?.type === 'file')
      inherited = { owner: stat.owner, attributes: { ...inherited.attributes, ...readAttributes(source) } };
  }
  return inherited;
}

function missingAttributes(path: string, wanted: Attributes): Attributes {
  const present = Object.keys(wanted).length === 0 ? {} : readAttributes(path);
  return Object.fromEntries(Object.entries(wanted).filter(([name, value]) => present[name] !== value));
}

function setTime(path: string, ms: number): void {
  utimesSync(toFsPath(path), toFileTime(ms), toFileTime(ms));
}

/** Only root may change the owner. Others may at least choose among their groups. */
function setOwner(path: string, { uid, gid }: Owner): void {
  for (const user of [uid, -1]) {
    try {
      return lchownSync(toFsPath(path), user, gid);
    } catch {
      // The file then belongs to this user, like any other that they save.
    }
  }
}
