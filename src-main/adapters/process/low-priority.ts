/**
 * The CPU priority of tasks that yield to other work. Linux derives the I/O priority from it, and child processes
 * inherit it.
 */
import { writeFile } from 'node:fs';
import { constants, setPriority } from 'node:os';
import type { PosixSpawner } from './posix-spawn.ts';
import type { SpawnedProcess } from './spawned-process.ts';

const low = constants.priority.PRIORITY_BELOW_NORMAL;
/** Linux rate-limits changes to a session's priority to one per user in this interval: proc(5), autogroup. */
const retryMs = 150;
/** The change is delayed so that short-lived processes do not use up the rate limit that long-running ones need. */
const sessionDelayMs = 50;

export function lowerPriority(child: Pick<SpawnedProcess, 'pid' | 'hasExited'>, spawner: PosixSpawner | null): void {
  try {
    if (!child.hasExited()) (spawner ?? { setPriority }).setPriority(child.pid, low);
  } catch {
    // The process has exited, or this process already has a lower priority.
  }
}

/** For a process that has just been started. One that could not start has no ID. */
export function lowerToolPriority({ pid }: { readonly pid?: number | undefined }): void {
  if (pid !== undefined) lowerPriority({ pid, hasExited: () => false }, null);
}

/**
 * Lowers the priority of the process's session. Each task has its own session, and between sessions only the session
 * priorities count: sched(7), autogroups.
 */
export function lowerSession(child: SpawnedProcess): void {
  const lower = (triesLeft: number): void => {
    if (child.hasExited()) return;
    writeFile(`/proc/${String(child.pid)}/autogroup`, String(low), (error) => {
      if (error?.code === 'EAGAIN' && triesLeft > 1) setTimeout(lower, retryMs, triesLeft - 1).unref();
    });
  };
  if (process.platform === 'linux') setTimeout(lower, sessionDelayMs, 2).unref();
}
