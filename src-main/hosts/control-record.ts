/** Reads `control.json`, in which a running node records where it listens. */
import { closeSync, openSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { homeFiles } from './home-folder.ts';

/** The path of the control socket; null if there is no record or it cannot be trusted. */
export function recordedControlPath(home: string): string | null {
  try {
    const { path, locked } = JSON.parse(readFileSync(join(home, homeFiles.control), 'utf8')) as Record<string, unknown>;
    return typeof path === 'string' && (locked !== true || isLockHeld(home)) ? path : null;
  } catch {
    // No node runs, or the record is damaged.
    return null;
  }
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
