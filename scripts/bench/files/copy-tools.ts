import { mkdir, rename, rm } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { findSystemTool } from '../../tools/system-tools.ts';
import type { MissingTool } from '../system-under-test.ts';
import { timeShell } from './time-shell.ts';
import type { Sshd } from './sshd.ts';

/** Direction of a copy: to the other machine, or back from it. */
export type CopyDirection = 'there' | 'back';

/** A common file copy tool that Skein is compared with. */
export interface CopyTool {
  readonly name: string;
  /** Copies a file or folder into a temporary folder and returns the duration in seconds. */
  move(path: string, direction: CopyDirection, limitMs: number): Promise<number>;
}

/** Shell commands. $1 is the ssh client configuration, $2 the source and $3 the target folder. */
const commands = {
  rsync: { there: 'rsync -a -e "ssh -F $1" "$2" "rival:$3/"', back: 'rsync -a -e "ssh -F $1" "rival:$2" "$3/"' },
  scp: { there: 'scp -q -r -F "$1" "$2" "rival:$3/"', back: 'scp -q -r -F "$1" "rival:$2" "$3/"' },
  'tar | ssh': {
    there: 'tar -C "$(dirname "$2")" -cf - "$(basename "$2")" | ssh -F "$1" rival "tar -C $3 -xf -"',
    back: 'ssh -F "$1" rival "tar -C $(dirname "$2") -cf - $(basename "$2")" | tar -C "$3" -xf -',
  },
} as const;
export type CopyToolName = keyof typeof commands;

/** Returns those of the named tools that are installed. */
export const installedCopyTools = (names: readonly CopyToolName[], sshd: Sshd): readonly CopyTool[] =>
  names.filter((name) => name !== 'rsync' || findSystemTool(name) !== null).map((name) => createCopyTool(name, sshd));

function createCopyTool(name: CopyToolName, sshd: Sshd): CopyTool {
  return {
    name,
    async move(path, direction, limitMs) {
      const target = join(dirname(path), 'copied');
      await mkdir(target);
      // The other machine already has an earlier version, if there is one.
      await rename(`${path}.earlier`, join(target, basename(path))).catch(() => undefined);
      try {
        return await timeShell(commands[name][direction], [sshd.clientConfig, path, target], limitMs, sshd.inside);
      } finally {
        await rm(target, { recursive: true, force: true });
      }
    },
  };
}

const packages = { sshd: 'openssh-server', ssh: 'openssh-client', rsync: 'rsync' };

/** Lists the executables that the comparison needs but that are not installed, with their Debian packages. */
export function missingCopyTools(): readonly MissingTool[] {
  return Object.entries(packages).flatMap(([name, from]) =>
    findSystemTool(name) === null ? [{ name, missing: `apt-get install ${from}` }] : [],
  );
}
