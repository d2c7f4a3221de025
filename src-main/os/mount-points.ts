import { readFileSync, realpathSync, statSync, type Stats } from 'node:fs';
import { basename, dirname } from 'node:path';
import { nameFromBytes } from '../../shared/domain/file-name-encoding.ts';
import { toFsPath } from './fs-path.ts';

/** The mount points as they are when first asked for. */
export class MountPoints {
  #listed: readonly string[] | null | undefined;

  constructor({ byDeviceOnly = false } = {}) {
    if (byDeviceOnly) this.#listed = null;
  }

  /** `stats` are those of the folder itself. */
  has(folder: string, stats: Stats): boolean {
    if (this.#listed === undefined) this.#listed = listMountPoints();
    if (this.#listed === null) return stats.dev !== statSync(toFsPath(dirname(folder))).dev;
    const end = `/${basename(folder)}`;
    return (
      this.#listed.some((point) => point.endsWith(end)) &&
      this.#listed.includes(nameFromBytes(realpathSync.native(toFsPath(folder), 'buffer')))
    );
  }
}

/** On Linux a bind mount can have the device number of its parent, so only the table shows it; see proc_pid_mountinfo(5). */
function listMountPoints(): readonly string[] | null {
  if (process.platform !== 'linux') return null;
  try {
    return nameFromBytes(readFileSync('/proc/self/mountinfo'))
      .split('\n')
      .map((line) => line.split(' ', 5)[4] ?? '')
      .map((point) => point.replace(/\\([0-7]{3})/g, (_, code: string) => String.fromCharCode(parseInt(code, 8))));
  } catch {
    return null;
  }
}
