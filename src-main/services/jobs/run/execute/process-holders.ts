import type { RunningProcess } from '../../../../ports/process-runner.ts';

/** Lets several parties suspend one process. It runs while none of them holds it. */
export class ProcessHolders {
  readonly #process: RunningProcess;
  readonly #holding = new Set<RunningProcess>();

  constructor(process: RunningProcess) {
    this.#process = process;
  }

  add(): RunningProcess {
    const hold = (isHeld: boolean): void => {
      const wasHeld = this.#holding.size > 0;
      if (isHeld) this.#holding.add(handle);
      else this.#holding.delete(handle);
      if (wasHeld !== this.#holding.size > 0) this.#process.hold(!wasHeld);
    };
    const handle = { ...this.#process, hold };
    return handle;
  }
}
