/** Sets the permissions, owner, attributes and times of a file or folder. It blocks, and so runs in the file worker. */
import { chmodSync, lchownSync, utimesSync } from 'node:fs';
import { readAttributes, writeAttributes } from '../../../os/extended-attributes.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import type { Attributes, Metadata, Owner, PathStat } from '../../../ports/user-files.ts';
import { toFileTime } from '../blobs/file-time.ts';
import { inspectPath } from './inspect-paths.ts';

/** Sets only the values that differ, since only a file's owner may change them and a needless call could fail. */
export function setMetadata(path: string, current: PathStat, wanted: Metadata): void {
  const { owner, modifiedMs = null, createdMs } = wanted;
  const currentMode = current.mode | current.specialBits;
  const mode = (wanted.mode ?? current.mode) | (wanted.specialBits ?? current.specialBits);
  const attributes = missingAttributes(path, wanted.attributes ?? {});
  const needsAttributes = Object.keys(attributes).length > 0;
  if (needsAttributes) {
    // Writing attributes needs write permission. The mode is set back below.
    chmodSync(toFsPath(path), currentMode | 0o200);
    writeAttributes(path, attributes);
  }
  if (modifiedMs !== null && Math.abs(modifiedMs - current.modifiedMs) >= 0.001) {
    // On macOS this sets the creation time, which moves back to any earlier modification time.
    if (createdMs && process.platform === 'darwin') setTime(path, createdMs);
    setTime(path, modifiedMs);
  }
  if (needsAttributes || mode !== currentMode) chmodSync(toFsPath(path), mode);
  if (owner !== undefined && (owner.uid !== current.owner.uid || owner.gid !== current.owner.gid))
    setOwner(path, owner);
}

/** The owner and attributes to inherit from these files. Later files take precedence, and missing ones are skipped. */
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

/** Only root may change the owner. Other users may still choose among their groups, so the second try (-1) sets only the group. */
function setOwner(path: string, { uid, gid }: Owner): void {
  for (const user of [uid, -1]) {
    try {
      return lchownSync(toFsPath(path), user, gid);
    } catch {
      // The file then belongs to this user, like any other that they save.
    }
  }
}
