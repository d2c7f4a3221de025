import type { NodeId } from '../../../shared/domain/ids.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Supplier } from './content-line.ts';

/** Lines that are kept for the next question: to open one takes longer than to ask for something small. */
export class KeptSuppliers {
  readonly #clock: Clock;
  readonly #keptMs: number;
  /** Each with the cancellation of its end; the one used last is the last. */
  readonly #kept = new Map<Supplier, () => void>();

  constructor(clock: Clock, keptMs: number) {
    this.#clock = clock;
    this.#keptMs = keptMs;
  }

  /** For this one alone, until it is kept again. It may have broken meanwhile. */
  take(source: NodeId): Supplier | null {
    const supplier = [...this.#kept.keys()].findLast(({ peer }) => peer === source);
    if (supplier === undefined) return null;
    this.#kept.get(supplier)?.();
    this.#kept.delete(supplier);
    return supplier;
  }

  keep(supplier: Supplier): void {
    const end = (): void => {
      this.#kept.delete(supplier);
      supplier.close();
    };
    this.#kept.set(supplier, this.#clock.setTimer(this.#keptMs, end));
  }
}
