import { ok, type Failure, type Result } from '../../../shared/domain/failure.ts';
import type {
  ProcessExit,
  ProcessRequest,
  ProcessRunner,
  RunningProcess,
} from '../../../src-main/ports/process-runner.ts';

export const none = { stdout: 0, stderr: 0 };

/** A process runner whose processes exit only when the test tells them to. */
export class FakeProcessRunner implements ProcessRunner {
  readonly started: { request: ProcessRequest; end: (exit: ProcessExit) => void }[] = [];
  readonly graces: number[] = [];
  readonly holds: boolean[] = [];

  /** If set, `start` fails with this instead of starting a process. */
  refusal: Failure | null = null;

  async start(request: ProcessRequest): Promise<Result<RunningProcess>> {
    if (this.refusal !== null) return { ok: false, failure: this.refusal };
    const exit = Promise.withResolvers<ProcessExit>();
    this.started.push({ request, end: exit.resolve });
    const kill = (graceMs: number): void => {
      this.graces.push(graceMs);
      exit.resolve({ type: 'killed', dropped: none });
    };
    const hold = (isHeld: boolean): void => void this.holds.push(isHeld);
    return ok({ pid: this.started.length, exit: exit.promise, kill, hold, setWaiting: () => undefined });
  }

  acknowledgeOutput(): void {}

  async stop(): Promise<void> {
    for (const { end } of this.started) end({ type: 'killed', dropped: none });
  }
}
