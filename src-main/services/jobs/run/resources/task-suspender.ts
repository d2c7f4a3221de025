import type { Unavailability } from '../../../../../shared/domain/sharing-conditions.ts';
import type { Text } from '../../../../../shared/language/message.ts';
import type { Instant } from '../../../../core/machine/time.ts';
import { traitsOf } from '../../../../core/tasks/job-kinds.ts';
import { resourcesPerTask, type TaskResources } from '../../../../core/tasks/task-resources.ts';
import type { Clock } from '../../../../ports/clock.ts';
import type { RunningProcess } from '../../../../ports/process-runner.ts';
import type { AttemptWork } from '../../../common/attempt-work.ts';
import { unavailableMessage } from '../../../common/unavailability.ts';
import type { ResourceLimiter } from './resource-limiter.ts';

/** How long a process stays suspended before its task moves to another machine. Most owners leave again sooner. */
const suspendedMsMax = 5 * 60_000;
const pollMs = 15_000;

export interface TaskSuspenderOptions {
  readonly clock: Clock;
  readonly limiter: ResourceLimiter;
  /** Why this machine is unavailable for other members' tasks; null if it is available. */
  readonly unavailability: () => Unavailability | null;
  /** Whether another machine has capacity for the task now. */
  readonly mayGoElsewhere: (work: AttemptWork) => boolean;
}

interface TrackedTask {
  readonly work: AttemptWork;
  readonly process: RunningProcess;
  /** Stops the attempt, so that its task can go to another machine. */
  readonly leave: (reason: Text) => void;
  /** When the process was suspended; null while it runs. */
  suspendedAt: Instant | null;
}

/** The resources that a suspended task releases. It keeps its memory and graphics cards. */
export const releasedShare = ({ spec }: AttemptWork): TaskResources => ({
  ...resourcesPerTask(spec),
  memoryBytes: 0,
  gpus: 0,
});

/**
 * Suspends other members' processes while this machine is unavailable, which frees their slots, and resumes them
 * afterwards.
 */
export class TaskSuspender {
  readonly #options: TaskSuspenderOptions;
  readonly #tasks = new Set<TrackedTask>();
  #cancelPoll: (() => void) | null = null;

  constructor(options: TaskSuspenderOptions) {
    this.#options = options;
  }

  /** The number of slots of the suspended tasks. */
  get suspendedSlots(): number {
    return [...this.#tasks].reduce(
      (sum, { suspendedAt, work }) => sum + (suspendedAt === null ? 0 : work.spec.slots),
      0,
    );
  }

  /** Starts tracking a process. Returns a function to call when the process has ended. */
  track(work: AttemptWork, process: RunningProcess, leave: (reason: Text) => void): () => void {
    const task: TrackedTask = { work, process, leave, suspendedAt: null };
    this.#tasks.add(task);
    this.update();
    return () => {
      if (task.suspendedAt !== null) this.#options.limiter.reclaim(releasedShare(work));
      this.#tasks.delete(task);
    };
  }

  /** Called when the machine's availability may have changed. */
  update(): void {
    const { limiter, clock, unavailability } = this.#options;
    const reason = unavailability();
    const isUnavailable = reason !== null;
    for (const task of this.#tasks) {
      const isSuspended = task.suspendedAt !== null;
      if (isSuspended === isUnavailable) continue;
      if (reason !== null && !traitsOf(task.work.spec).maySuspend) {
        task.leave(unavailableMessage(reason, clock.wall()));
        continue;
      }
      task.process.hold(isUnavailable);
      task.suspendedAt = isUnavailable ? clock.now() : null;
      if (isUnavailable) limiter.release(releasedShare(task.work));
      else limiter.reclaim(releasedShare(task.work));
    }
    if (isUnavailable && this.#tasks.size > 0) this.#cancelPoll ??= clock.setTimer(pollMs, () => this.#evictOverdue());
  }

  stop(): void {
    this.#cancelPoll?.();
  }

  /** Moves one long-suspended task to another machine. One at a time, because the next may find no capacity left. */
  #evictOverdue(): void {
    const { clock, unavailability, mayGoElsewhere } = this.#options;
    this.#cancelPoll = null;
    const reason = unavailability();
    if (reason === null) return;
    const isOverdue = ({ suspendedAt, work }: TrackedTask): boolean =>
      suspendedAt !== null && clock.now() - suspendedAt >= suspendedMsMax && mayGoElsewhere(work);
    const overdue = [...this.#tasks].find(isOverdue);
    overdue?.leave(unavailableMessage(reason, clock.wall()));
    this.update();
  }
}
