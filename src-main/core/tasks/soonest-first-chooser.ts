import type { NodeId } from '../../../shared/domain/ids.ts';
import type { Forecast } from './forecast.ts';
import type { Task } from './job.ts';
import { neededBytesOf } from './memory/peak-history.ts';
import { sizesOf } from './task-sizes.ts';
import { runMsUnderLoad, type WorkerAllocation, type WorkerChooser } from './worker-choosers.ts';

/**
 * Chooses the free worker that would finish first, or none if that would delay the job's end. A task that failed or ran
 * out of memory takes any remaining machine, because the workers it would wait for may be those it avoids.
 */
export class SoonestFirstChooser implements WorkerChooser {
  readonly #allocations: readonly WorkerAllocation[];
  readonly #isFree: (allocation: WorkerAllocation) => boolean;
  readonly #forecast: Forecast;
  readonly #mayWait: boolean;
  /** The smallest task that no worker could take in time. Only a smaller one is worth asking about. */
  #refusedBytes = Infinity;

  constructor(
    allocations: readonly WorkerAllocation[],
    isFree: (allocation: WorkerAllocation) => boolean,
    forecast: Forecast,
    mayWait = true,
  ) {
    this.#allocations = allocations;
    this.#isFree = isFree;
    this.#forecast = forecast;
    this.#mayWait = mayWait;
  }

  choose(avoided: ReadonlySet<NodeId>, _roundRobinFrom: number, task: Task): WorkerAllocation | null {
    const { timeline, pieces } = this.#forecast;
    const { index } = task;
    const owner = this.#allocations.find(({ worker }) => worker.node === pieces.ownerOf(index));
    if (owner !== undefined && this.#isFree(owner)) {
      if (!timeline.model.isCertain || this.#forecast.isInTime(owner.worker.node, index)) return owner;
      pieces.release(index);
    }
    const bytes = sizesOf(timeline.model.job).bytesOf(index);
    const mayWait = this.#mayWait && task.avoided.length === 0 && neededBytesOf(task) === 0;
    if (mayWait && bytes >= this.#refusedBytes) return null;
    let best: { readonly allocation: WorkerAllocation; readonly ms: number } | null = null;
    for (const allocation of this.#allocations) {
      const { node } = allocation.worker;
      if (avoided.has(node) || !this.#isFree(allocation) || !pieces.mayTake(node, index)) continue;
      const runMs = timeline.model.runMs(node, index);
      const ms = timeline.timesOn(node, index).doneMs - runMs + runMsUnderLoad(allocation, runMs);
      if ((best === null || ms < best.ms) && (!mayWait || this.#forecast.isInTime(node, index)))
        best = { allocation, ms };
    }
    if (best === null && avoided.size === 0 && pieces.ownerOf(index) === undefined) this.#refusedBytes = bytes;
    return best?.allocation ?? null;
  }

  isExhausted(): boolean {
    return !this.#allocations.some(this.#isFree);
  }
}
