import type { Result } from '../../../shared/domain/failure.ts';
import type { NodeId, Slot } from '../../../shared/domain/ids.ts';
import type { ReportViolation, Checker } from './checker.ts';

/**
 * Checks P5 for reads: a linearizable read must see every entry that was applied anywhere before it started, which
 * includes all that was acknowledged or read earlier. Slots give the order, so no search is needed.
 */
export class ReadChecker implements Checker {
  readonly name = 'reads';
  readonly #fail: ReportViolation;
  #answered = 0;

  constructor(fail: ReportViolation) {
    this.#fail = fail;
  }

  get answered(): number {
    return this.#answered;
  }

  /** `floor` is the last slot applied on any node so far. Returns the callback for the end of the read. */
  onReadStart(node: NodeId, floor: number): (result: Result<Slot>, stateSlot: Slot) => void {
    return (result, stateSlot) => {
      if (!result.ok) return;
      this.#answered += 1;
      if (result.value >= floor && stateSlot >= result.value) return;
      this.#fail(
        'linearizable reads',
        `${node} was told slot ${result.value} and read its state at ${stateSlot}; slot ${floor} took effect before it asked`,
      );
    };
  }
}
