import { failureOf } from '../../shared/contract/client.ts';
import type { Failure } from '../../shared/domain/failure.ts';

/** The state of what a form or button has asked the node to do, for showing it in place and not as a notice. */
export class Operation {
  busy = $state(false);
  failure = $state.raw<Failure | null>(null);

  /** Resolves to whether `work` succeeded. */
  async run(work: () => Promise<unknown>): Promise<boolean> {
    this.busy = true;
    this.failure = null;
    try {
      await work();
      return true;
    } catch (error) {
      this.failure = failureOf(error);
      return false;
    } finally {
      this.busy = false;
    }
  }
}
