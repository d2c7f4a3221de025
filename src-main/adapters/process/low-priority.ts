/**
 * Makes room for whatever else runs here: for the processor and, as Linux derives one from the other, for the disk. What the
 * program starts has the same priority.
 */
import { writeFile } from 'node:fs';
import { constants, setPriority } from 'node:os';
import type { QuickStart } from './quick-start.ts';
import type { StartedProgram } from './started-program.ts';

const low = constants.priority.PRIORITY_BELOW_NORMAL;
/** Linux lets a user change the priority of one session in so many milliseconds: proc(5), autogroup. */
const againMs = 150;
/** So programs that are over at once must not take that from those that stay. */
const sessionAfterMs = 50;

export function lowerPriority(program: StartedProgram, quick: QuickStart | null): void {
  try {
    if (!program.isOver()) (quick ?? { setPriority }).setPriority(program.pid, low);
  } catch {
    // It is over by now, or this process itself has a lower one.
  }
}

/** Each program has a session of its own, and between sessions only their priorities count: sched(7), autogroups. */
export function lowerSession(program: StartedProgram): void {
  const lower = (triesLeft: number): void => {
    if (program.isOver()) return;
    writeFile(`/proc/${String(program.pid)}/autogroup`, String(low), (error) => {
      if (error?.code === 'EAGAIN' && triesLeft > 1) setTimeout(lower, againMs, triesLeft - 1).unref();
    });
  };
  if (process.platform === 'linux') setTimeout(lower, sessionAfterMs, 2).unref();
}
