import { traitsOf } from '../../../../core/tasks/job-kinds.ts';
import type { Clock } from '../../../../ports/clock.ts';
import type { AttemptWork } from '../../../common/attempt-work.ts';
import type { ResourceLimiter } from './resource-limiter.ts';
import { releasedShare } from './task-suspender.ts';

export interface WaitingTasksOptions {
  readonly clock: Pick<Clock, 'setTimer'>;
  readonly limiter: Pick<ResourceLimiter, 'release' | 'reclaim'>;
  /** Called when `lentSlots` has changed. */
  readonly changed: () => void;
}

/** A shorter wait is a hiccup of the network, or an answer that is being typed. */
const patienceMs = 5_000;
/** The tasks that get the slots may come to wait too, and all go on at the same moment. */
const lendersMax = 8;
/** How long any further task keeps its slot. */
const turnMs = 60_000;

/** Frees the slots of tasks that wait for a file, which may take until their submitter's lid opens again. */
export class WaitingTasks {
  readonly #options: WaitingTasksOptions;
  readonly #timers = new Map<AttemptWork, () => void>();
  readonly #running = new Map<AttemptWork, () => void>();
  readonly #lenders = new Set<AttemptWork>();

  constructor(options: WaitingTasksOptions) {
    this.#options = options;
  }

  get lentSlots(): number {
    return this.#lenders.values().reduce((sum, { spec }) => sum + spec.slots, 0);
  }

  /**
   * Call when a task's process has started, since only then it has a slot. `handBack` stops the attempt without counting against its task.
   * Returns a function to call when the process has ended.
   */
  track(work: AttemptWork, handBack: () => void): () => void {
    this.#running.set(work, handBack);
    return () => {
      this.#running.delete(work);
      this.set(work, false);
    };
  }

  set(work: AttemptWork, isWaiting: boolean): void {
    const { clock, limiter, changed } = this.#options;
    if (isWaiting) {
      this.#timers.getOrInsertComputed(work, () => clock.setTimer(patienceMs, () => this.#lend(work)));
      return;
    }
    this.#timers.get(work)?.();
    this.#timers.delete(work);
    if (!this.#lenders.delete(work)) return;
    limiter.reclaim(releasedShare(work));
    changed();
  }

  #lend(work: AttemptWork): void {
    if (!this.#running.has(work)) return;
    if (this.#lenders.size === lendersMax) {
      this.#timers.set(
        work,
        this.#options.clock.setTimer(turnMs, () => this.#makeRoom(work)),
      );
      return;
    }
    this.#lenders.add(work);
    this.#options.limiter.release(releasedShare(work));
    this.#options.changed();
  }

  /** Otherwise one long list that waits would fill the machine. The scheduler gives the slot to other members first. */
  #makeRoom(work: AttemptWork): void {
    const mayStartAgain = work.taskCount > 1 && traitsOf(work.spec).mayRepeat;
    if (mayStartAgain && this.#lenders.size === lendersMax) this.#running.get(work)?.();
    else this.#lend(work);
  }
}
