/** Starts a process again if it has ended before its command could run. The caller sees one process. */
import { ok, type Result } from '../../../../../shared/domain/failure.ts';
import { english, type Text } from '../../../../../shared/language/message.ts';
import type { ProcessExit, ProcessRequest, RunningProcess } from '../../../../ports/process-runner.ts';
import { ReplayableInput } from './replayable-input.ts';

const startsMax = 4;

interface Starter {
  start(request: ProcessRequest): Promise<Result<RunningProcess>>;
  /** Why the command has not run; null if it may have. */
  whyUnstarted(exit: ProcessExit): Text | null;
}

export async function startRepeatedly(request: ProcessRequest, starter: Starter): Promise<Result<RunningProcess>> {
  const stream = typeof request.input === 'object' ? new ReplayableInput(request.input) : null;
  const start = (more?: Partial<ProcessRequest>) =>
    starter.start({ ...request, ...more, ...(stream && { input: stream.read() }) });
  const first = await start();
  if (!first.ok) return first;

  let current = first.value;
  let isKilled = false;
  let isHeld = false;
  let isWaiting = false;
  async function lastExit(): Promise<ProcessExit> {
    for (let starts = 1; ; starts++) {
      const exit = await current.exit;
      const reason = starter.whyUnstarted(exit);
      if (reason === null) return exit;
      const mayRepeat = starts < startsMax && !isKilled && stream?.isReplayable !== false;
      const next = mayRepeat ? await start({ appendsOutput: true }) : null;
      if (next?.ok !== true) return { ...exit, type: 'killed', reason: english(reason) };
      current = next.value;
      if (isKilled) current.kill(0);
      if (isHeld) current.hold(true);
      if (isWaiting) current.setWaiting(true);
    }
  }
  return ok({
    pid: current.pid,
    exit: lastExit().finally(() => stream?.close()),
    kill(...timing) {
      isKilled = true;
      current.kill(...timing);
    },
    hold(value) {
      isHeld = value;
      current.hold(value);
    },
    setWaiting(value) {
      isWaiting = value;
      current.setWaiting(value);
    },
  });
}
