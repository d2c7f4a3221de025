import { failureError } from '../../../../../shared/domain/failure.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import {
  fitsCapacity,
  subtractResources,
  noResources,
  addResources,
  type TaskResources,
} from '../../../../core/tasks/task-resources.ts';

/** This machine's resources for all tasks (`all`), and the part that other members' tasks may use (`shared`). */
export interface ResourceLimits {
  readonly all: TaskResources;
  readonly shared: TaskResources;
}

/** A further condition for a task's start. If it holds a task back, the tasks behind that one may still start. */
export interface AdmissionGate {
  /** Returns whether the task may start. If so, the task counts as started. */
  enter(): boolean;
  /** Called when the task has ended or stopped waiting. */
  leave(): void;
}

interface Waiter {
  readonly gate: AdmissionGate | undefined;
  readonly resources: TaskResources;
  /** Whether the task belongs to another member, and so may only use the shared part. */
  readonly isForeign: boolean;
  readonly start: () => void;
}

/**
 * Admits tasks as this machine's resources allow, first come, first served. A task that needs more than the total runs
 * alone. The owner's tasks only overtake others' when the shared part is used up.
 */
export class ResourceLimiter {
  readonly #limits: () => ResourceLimits;
  #used = noResources;
  readonly #waiting = new Set<Waiter>();

  constructor(limits: () => ResourceLimits) {
    this.#limits = limits;
  }

  get used(): TaskResources {
    return this.#used;
  }

  /** How many tasks wait for resources. */
  get waiting(): number {
    return this.#waiting.size;
  }

  /**
   * Waits until the resources are free, and holds them while `work` runs. Throws `cancelled` if `signal` aborts first.
   */
  async use<Value>(
    resources: TaskResources,
    isForeign: boolean,
    signal: AbortSignal,
    work: () => Promise<Value>,
    gate?: AdmissionGate,
  ): Promise<Value> {
    await this.#acquire(resources, isForeign, signal, gate);
    try {
      return await work();
    } finally {
      gate?.leave();
      this.#used = subtractResources(this.#used, resources);
      this.admit();
    }
  }

  /** Releases the resources of a suspended task for other tasks. */
  release(resources: TaskResources): void {
    this.#used = subtractResources(this.#used, resources);
    this.admit();
  }

  /** Counts a resumed task's resources again, even if tasks started meanwhile now exceed the limit. */
  reclaim(resources: TaskResources): void {
    this.#used = addResources(this.#used, resources);
  }

  #acquire(resources: TaskResources, isForeign: boolean, signal: AbortSignal, gate?: AdmissionGate): Promise<void> {
    return new Promise((resolve, reject) => {
      if (signal.aborted) {
        reject(failureError('cancelled', msg('run.cancelledBeforeStart')));
        return;
      }
      const leave = (): void => {
        this.#waiting.delete(waiter);
        gate?.leave();
        reject(failureError('cancelled', msg('run.cancelledBeforeStart')));
      };
      const waiter: Waiter = {
        gate,
        resources,
        isForeign,
        start: () => {
          signal.removeEventListener('abort', leave);
          resolve();
        },
      };
      signal.addEventListener('abort', leave, { once: true });
      this.#waiting.add(waiter);
      this.admit();
    });
  }

  /** Starts the waiting tasks that may start now. */
  admit(): void {
    let isSharedPartFull = false;
    for (const waiter of this.#waiting) {
      if (waiter.isForeign && isSharedPartFull) continue;
      const { all, shared } = this.#limits();
      const isIdle = this.#used.slots <= 0;
      if (!isIdle && !fitsCapacity(all, this.#used, waiter.resources)) return;
      if (!isIdle && waiter.isForeign && !fitsCapacity(shared, this.#used, waiter.resources)) {
        isSharedPartFull = true;
        continue;
      }
      if (waiter.gate?.enter() === false) continue;
      this.#waiting.delete(waiter);
      this.#used = addResources(this.#used, waiter.resources);
      waiter.start();
    }
  }
}
