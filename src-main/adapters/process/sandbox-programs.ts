/** Finds out whether an installed program can start in the sandbox, by looking at it from inside one. It is not run. */
import { execFile } from 'node:child_process';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { makeTemporaryFolder, removeTree } from '../../os/own-folders.ts';
import type { UnusableProgram } from '../../ports/sandbox.ts';
import { mountOptions } from './sandbox-mounts.ts';

const causes = ['hidden', 'packaged', 'library'] as const;
const timeoutMs = 30_000;

/**
 * Prints the cause and what it concerns. The launchers of Snap and Flatpak need privileges and services that a sandbox lacks.
 * Interpreters are followed as far as Linux does.
 */
const inspect = `
  file=$(command -v -- "$0") || { echo "hidden $0"; exit; }
  case $file in */*) ;; *) exit ;; esac
  PATH=/usr/bin:/bin:$PATH
  real=$(readlink -f -- "$file")
  case $real in */bin/snap | */flatpak/*/export/bin/*) [ "\${0##*/}" = snap ] || { echo "packaged $file"; exit; } ;; esac
  for _ in 1 2 3 4 5; do
    [ -f "$file" ] && [ -x "$file" ] || { echo "hidden $file"; exit; }
    next=$(head -c 256 -- "$file" | LC_ALL=C sed -n '1s|^#![[:blank:]]*\\(/[^[:blank:]]*\\).*|\\1|p')
    [ -n "$next" ] || break
    file=$next
  done
  LC_ALL=C ldd "$(readlink -f -- "$file")" | sed -n 's/^[[:blank:]]*\\(.*\\) => not found$/library \\1/p'`;

/** Null if nothing is in its way, or the look itself fails: the task then reports what is wrong. */
export async function programObstacle(program: string): Promise<Omit<UnusableProgram, 'program'> | null> {
  const hidden = await makeTemporaryFolder('sandbox');
  try {
    const temporary = join(hidden, 'own');
    await mkdir(temporary);
    const paths = { temporary, sharedMemory: temporary, files: [], hidden, ownUse: 'inspection' } as const;
    const mounts = await mountOptions({ cwd: temporary }, paths, { network: false, resolver: [] });
    const args = ['--unshare-all', '--die-with-parent', '--cap-drop', 'ALL', ...mounts, '--', '/bin/sh', '-c', inspect];
    const env = { PATH: process.env['PATH'], LD_LIBRARY_PATH: process.env['LD_LIBRARY_PATH'] };
    const output = await new Promise<string>((resolve) => {
      execFile('bwrap', [...args, program], { env, cwd: '/', timeout: timeoutMs }, (_, stdout) => resolve(stdout));
    });
    const [, word, file = ''] = /^(\w+) (.*)/.exec(output) ?? [];
    const cause = causes.find((it) => it === word);
    return cause === undefined ? null : { cause, file };
  } finally {
    await removeTree(hidden);
  }
}
