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

/** A further condition for a task's start. Tasks behind one that it holds back are asked in turn. */
export interface AdmissionGate {
  /** Returns whether the task may start, which it then does. */
  enter(): boolean;
  /** Called when the task has ended or stopped waiting. */
  leave(): void;
}

interface Waiter {
  readonly gate: AdmissionGate | undefined;
  readonly takes: TaskResources;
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

  async use<Value>(
    takes: TaskResources,
    isForeign: boolean,
    signal: AbortSignal,
    work: () => Promise<Value>,
    gate?: AdmissionGate,
  ): Promise<Value> {
    await this.#acquire(takes, isForeign, signal, gate);
    try {
      return await work();
    } finally {
      gate?.leave();
      this.#used = subtractResources(this.#used, takes);
      this.admit();
    }
  }

  /** Releases the resources of a suspended task for other tasks. */
  release(takes: TaskResources): void {
    this.#used = subtractResources(this.#used, takes);
    this.admit();
  }

  /** Counts a resumed task's resources again, even if tasks started meanwhile now exceed the limit. */
  reclaim(takes: TaskResources): void {
    this.#used = addResources(this.#used, takes);
  }

  #acquire(takes: TaskResources, isForeign: boolean, signal: AbortSignal, gate?: AdmissionGate): Promise<void> {
    return new Promise((resolve, reject) => {
      if (signal.aborted) {
        reject(failureError('cancelled', msg('run.cancelledBeforeStart')));
        return;
      }
      const leave = (): void => {
        this.#waiting.delete(entry);
        gate?.leave();
        reject(failureError('cancelled', msg('run.cancelledBeforeStart')));
      };
      const entry: Waiter = {
        gate,
        takes,
        isForeign,
        start: () => {
          signal.removeEventListener('abort', leave);
          resolve();
        },
      };
      signal.addEventListener('abort', leave, { once: true });
      this.#waiting.add(entry);
      this.admit();
    });
  }

  /** Starts the waiting tasks that may start now. */
  admit(): void {
    let isSharedPartFull = false;
    for (const next of this.#waiting) {
      if (next.isForeign && isSharedPartFull) continue;
      const { all, shared } = this.#limits();
      const isAlone = this.#used.slots <= 0;
      if (!isAlone && !fitsCapacity(all, this.#used, next.takes)) return;
      if (!isAlone && next.isForeign && !fitsCapacity(shared, this.#used, next.takes)) {
        isSharedPartFull = true;
        continue;
      }
      if (next.gate?.enter() === false) continue;
      this.#waiting.delete(next);
      this.#used = addResources(this.#used, next.takes);
      next.start();
    }
  }
}
