/**
 * Operations are synchronous, so they need no locks. One that lacks something throws `MustWait` before it has changed anything, and is
 * run again from the start. Any error other than these two fails the view, so that a fault is never taken for an answer.
 */
import { constants } from 'node:os';

/** An answer that a local file system would give too. */
export class Refusal extends Error {
  readonly errno: number;

  constructor(code: keyof typeof constants.errno) {
    super(code);
    this.errno = constants.errno[code];
  }
}

export class MustWait extends Error {
  /** Never rejects. It may never resolve if the view fails or ends. */
  readonly until: Promise<unknown>;
  /** Only a wait for the source can be long. */
  readonly isForSource: boolean;

  constructor(until: Promise<unknown>, { isForSource = true } = {}) {
    super();
    this.until = until;
    this.isForSource = isForSource;
  }
}

/** Runs an operation until it no longer has to wait. */
export async function untilDone(operation: () => void): Promise<void> {
  for (;;) {
    try {
      return operation();
    } catch (error) {
      if (!(error instanceof MustWait)) throw error;
      await error.until;
    }
  }
}
