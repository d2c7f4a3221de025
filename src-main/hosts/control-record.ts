/** Reads `control.json`, in which a running node records where it listens. */
import { closeSync, openSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { folderIdentity } from '../os/folder-identity.ts';
import { homeFiles } from './home-folder.ts';

/** Empty if no node runs, if the record is damaged, or if it was copied from the home of another node. */
function readRecord(home: string): Readonly<Record<string, unknown>> {
  try {
    const record: Record<string, unknown> = {
      ...(JSON.parse(readFileSync(join(home, homeFiles.control), 'utf8')) as object),
    };
    return record['folder'] === undefined || record['folder'] === folderIdentity(home) ? record : {};
  } catch {
    return {};
  }
}

/** The path of the control socket; null if there is no record or it cannot be trusted. */
export function recordedControlPath(home: string): string | null {
  const { path, locked } = readRecord(home);
  return typeof path === 'string' && (locked !== true || isLockHeld(home)) ? path : null;
}

/** Null if the node has not recorded it, as those before Skein 0.9 do not. */
export function recordedVersion(home: string): string | null {
  const { version } = readRecord(home);
  return typeof version === 'string' ? version : null;
}

/**
 * On Windows, any user can list the names of pipes, and can create a pipe with the name that a killed node left in its record. So a
 * node keeps a file in its home open without sharing, and its record counts only as long as that file cannot be opened.
 */
function isLockHeld(home: string): boolean {
  try {
    closeSync(openSync(join(home, homeFiles.controlLock), 'r'));
    return false;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EBUSY';
  }
}
