import type { NodeId } from '../../../shared/domain/ids.ts';
import type { Worker } from './worker-choosers.ts';

const awaitedMs = 600_000;

/** Remembers the machines that took tasks until recently, and now sleep or are paused. */
export class AbsentWorkers {
  readonly #seen = new Map<NodeId, { readonly worker: Worker; missedAt?: number }>();

  update(workers: ReadonlyMap<NodeId, Worker>, now: number): void {
    for (const seen of this.#seen.values()) seen.missedAt ??= now;
    for (const [node, worker] of workers) if (worker.slots > 0) this.#seen.set(node, { worker });
  }

  at(now: number): readonly Worker[] {
    return [...this.#seen.values()].flatMap(({ worker, missedAt = -Infinity }) =>
      now - missedAt < awaitedMs ? worker : [],
    );
  }
}
