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
    if (this.#listed === undefined) this.#listed = listMounts()?.map(({ path }) => path) ?? null;
    if (this.#listed === null) return stats.dev !== statSync(toFsPath(dirname(folder))).dev;
    const end = `/${basename(folder)}`;
    return (
      this.#listed.some((point) => point.endsWith(end)) &&
      this.#listed.includes(nameFromBytes(realpathSync.native(toFsPath(folder), 'buffer')))
    );
  }
}

export interface Mount {
  readonly path: string;
  /** The file system's type, and its device as `major:minor`. */
  readonly type: string;
  readonly device: string;
}

/** On Linux a bind mount can have the device number of its parent, so only the table shows it; see proc_pid_mountinfo(5). */
export function listMounts(): readonly Mount[] | null {
  if (process.platform !== 'linux') return null;
  try {
    return nameFromBytes(readFileSync('/proc/self/mountinfo')).split('\n').map(parseMount);
  } catch {
    return null;
  }
}

function parseMount(line: string): Mount {
  const fields = line.split(' ');
  const path = (fields[4] ?? '').replace(/\\([0-7]{3})/g, (_, code: string) => String.fromCharCode(parseInt(code, 8)));
  return { path, type: fields[fields.indexOf('-') + 1] ?? '', device: fields[2] ?? '' };
}
