import type { NodeId } from '../../../shared/domain/ids.ts';
import type { CompletionForecast } from './completion-estimator.ts';
import { CheapestFirstChooser, runMsUnderLoad, type WorkerChooser, type WorkerAllocation } from './worker-choosers.ts';
import type { ResourceRequest } from './task-resources.ts';

/**
 * Chooses the free worker that would finish first, or none if busy workers would finish sooner. A task that failed on
 * some machines takes any remaining one, because the workers it would wait for may be those it avoids.
 */
export class SoonestFirstChooser implements WorkerChooser {
  readonly #all: CheapestFirstChooser;
  readonly #inTime: CheapestFirstChooser;

  constructor(
    allocations: readonly WorkerAllocation[],
    request: ResourceRequest,
    { reckoning: estimator, tooSlow }: CompletionForecast,
  ) {
    const cost = (allocation: WorkerAllocation): number =>
      runMsUnderLoad(allocation, estimator.runMs(allocation.worker.node)) +
      estimator.transferMs(allocation.worker.node);
    this.#all = new CheapestFirstChooser(allocations, request, cost);
    const inTime = allocations.filter(({ worker }) => !tooSlow.has(worker.node));
    this.#inTime = inTime.length === allocations.length ? this.#all : new CheapestFirstChooser(inTime, request, cost);
  }

  choose(avoided: ReadonlySet<NodeId>): WorkerAllocation | null {
    return (avoided.size === 0 ? this.#inTime : this.#all).choose(avoided);
  }

  isExhausted(): boolean {
    return this.#all.isExhausted();
  }
}
