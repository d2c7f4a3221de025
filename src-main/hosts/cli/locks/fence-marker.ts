/**
 * A command may leave a daemon behind, which has the lock's fences in its environment for good. So they apply only while a
 * marker file exists. It is deleted when the lock is released in order, and stays when the lock is lost.
 */
import { randomBytes } from 'node:crypto';
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { removeFileSync } from '../../../os/single-files.ts';

const markersMax = 1_000;

/** Returns the marker's path, or null if it cannot be created, as on a full disk. */
export function createFenceMarker(home: string): string | null {
  const folder = join(home, '.skein-fences');
  const marker = join(folder, `${Date.now()}-${randomBytes(8).toString('hex')}`);
  try {
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    for (const oldest of readdirSync(folder).sort().slice(0, -markersMax)) removeFileSync(join(folder, oldest));
    writeFileSync(marker, '', { mode: 0o600 });
    return marker;
  } catch {
    return null;
  }
}
