/**
 * A command may end before the processes that finish its work, as in `tee >(gzip > f)`. They are waited for while they are active and
 * hold the command's output or use its folder. Idle ones, such as a build tool's daemon, are left to be killed.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { OutputCapture } from './output-capture.ts';
import { type Activity, activityOf, hasUnreadInput, usesFolder } from './process-activity.ts';

const pollMs = 100;
/** A process is idle after this long without activity. One that has let go of the output has detached itself on purpose. */
const quietMs = { holdingOutput: 4_000, detached: 1_000 };
/** The timers of an idle runtime take less processor time than this in a quiet period. */
const idleCpuMs = 100;
/** Late writers get as long as the command took, and at least this. */
const patienceMsMin = 10_000;

export interface EndedCommand {
  readonly mark: string;
  /** The real path of the folder with its files. */
  readonly folder: string;
  readonly ranMs: number;
  readonly output: Pick<OutputCapture, 'closesWithin' | 'isBlocked' | 'writtenBytes'>;
  /** Its processes may have inherited input that was never meant for them. */
  readonly hasInput: boolean;
  /** The processes that it has left; none once they are being killed. */
  readonly members: () => Promise<readonly number[]>;
  readonly isSuspended: () => boolean;
}

/** Resolves to `writing` if a process is still at work when the patience runs out. */
export async function waitForLateWriters(command: EndedCommand): Promise<'done' | 'writing'> {
  const { mark, folder, output } = command;
  let waitedMs = 0;
  let idleMs = 0;
  let lastActive: Activity | undefined;
  let wasRunnable: readonly number[] = [];
  for (;;) {
    const isOutputClosed = await output.closesWithin(pollMs);
    // Only Linux shows which files a process uses, and elsewhere a search for processes costs more than a short task.
    if (isOutputClosed && process.platform !== 'linux') return 'done';
    const pids = await command.members();
    if (pids.length === 0 || (isOutputClosed && !pids.some((pid) => usesFolder(pid, folder)))) return 'done';
    if (isOutputClosed) await sleep(pollMs);
    if (command.isSuspended() || output.isBlocked) continue;

    const measured = activityOf(mark, pids);
    const now = { ...measured, writtenBytes: measured.writtenBytes + output.writtenBytes };
    const isActive =
      lastActive === undefined ||
      now.writtenBytes !== lastActive.writtenBytes ||
      Math.abs(now.cpuMs - lastActive.cpuMs) >= idleCpuMs ||
      // On a busy machine, a process of idle priority may get no processor time at all.
      now.runnable.some((pid) => wasRunnable.includes(pid)) ||
      (!command.hasInput && pids.some(hasUnreadInput));
    wasRunnable = now.runnable;
    waitedMs += pollMs;
    idleMs = isActive ? 0 : idleMs + pollMs;
    if (isActive) lastActive = now;
    if (isActive && waitedMs > Math.max(patienceMsMin, command.ranMs)) return 'writing';
    if (idleMs >= (isOutputClosed ? quietMs.detached : quietMs.holdingOutput)) return 'done';
  }
}
