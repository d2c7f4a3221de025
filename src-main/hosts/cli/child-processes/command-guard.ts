/**
 * Ends the commands that this process runs if it dies first, even by SIGKILL and while its node is down. The guard is an idle shell
 * that reads a list of process trees from a pipe. If any are left when the pipe closes, it runs the command line to kill them.
 * On Windows, job objects do this.
 */
import { spawn } from 'node:child_process';
import type { Writable } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { TrackedTree } from '../../../adapters/process/tracked-tree.ts';

const variablePrefix = 'skein_guarded_';
const script = `
  while read -r count name tree; do
    left=$count
    if [ -n "$tree" ]; then export "$name=$tree"; else unset "$name"; fi
  done
  [ "\${left:-0}" = 0 ] || exec "$@" --kill-guarded`;
/** No process has this id, so only the mark identifies the tree. */
const unknownPid = 2 ** 31 - 1;

let guard: Writable | undefined;
const guarded = new Set<string>();
let lastNumber = 0;
let hasWarned = false;

function startGuard(): Writable | undefined {
  const shell = spawn('/bin/sh', ['-c', script, 'skein-guard', ...process.argv.slice(0, 2)], {
    stdio: ['pipe', 'ignore', 'ignore'],
    cwd: '/',
    detached: true,
  });
  shell.unref();
  shell.on('error', ({ message }) => {
    if (!hasWarned)
      process.stderr.write(`skein: if this process is killed, its command will keep running (${message})\n`);
    hasWarned = true;
  });
  // There is no pipe if this process has run out of file descriptors.
  return (shell.stdin as Writable | undefined)?.on('error', () => undefined);
}

/** Call this before the command starts. After this process has died, the command has `graceMs` left. */
export function guardCommand(mark: string, graceMs: number): { started(pid: number): void; ended(): void } {
  const name = `${variablePrefix}${++lastNumber}`;
  const report = (pid: number | null): void => {
    if (process.platform === 'win32') return;
    if (pid === null) guarded.delete(name);
    else guarded.add(name);
    if (guard?.writable !== true) guard = startGuard();
    guard?.write(`${guarded.size} ${name} ${pid === null ? '' : `${pid} ${graceMs} ${mark}`}\n`);
  };
  report(unknownPid);
  return { started: report, ended: () => report(null) };
}

/** Runs in place of the guard's shell, which has put the trees into the environment. */
export async function killGuarded(): Promise<void> {
  const entries = Object.entries(process.env).filter(([name]) => name.startsWith(variablePrefix));
  await Promise.all(
    entries.map(async ([, entry = '']) => {
      const [pid, graceMs, mark = ''] = entry.split(' ');
      if (!(Number(pid) > 1)) return;
      const tree = new TrackedTree({ pid: Number(pid), mark });
      if (tree.members().length > 0) await sleep(Number(graceMs));
      tree.kill();
    }),
  );
}
