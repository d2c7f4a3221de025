import type { Instant } from '../../../core/machine/time.ts';
import type { AttemptKey } from '../../../core/tasks/commands.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { AttemptWork } from '../../common/attempt-work.ts';
import { msg } from '../../../../shared/language/msg.ts';

/**
 * How long a task may be queued before it is returned. Tasks are assigned ahead only if they are expected to start
 * within a second.
 */
const queueTimeMaxMs = 2_000;
const pollMs = 250;
/** The poll interval just after tasks were returned: they may be short, and leave the other machine free again soon. */
const fastPollMs = 25;
/**
 * Below feature level 33 a returned task counts as an attempt that could not start, and that must not be what fails the
 * task.
 */
const attemptsMax = 3;

export const queuedTooLong = msg('run.queuedBehindLongTasks');

export interface TaskBacklogOptions {
  readonly clock: Clock;
  /** Whether the attempt is still open in the log. */
  readonly isLive: (key: AttemptKey) => boolean;
  /** Returns a predicate for whether another machine has capacity for a task and would otherwise stay idle. */
  readonly capacityElsewhere: () => (key: AttemptKey) => boolean;
}

interface QueuedTask {
  readonly key: AttemptKey;
  readonly since: Instant;
  readonly leave: (reason: string) => void;
}

/**
 * The tasks queued for a slot on this machine. If those ahead of them run long, they are returned so that free machines
 * can take them.
 */
export class TaskBacklog {
  readonly #options: TaskBacklogOptions;
  readonly #waiting = new Set<QueuedTask>();
  #returned: AttemptKey[] = [];
  #returnedAt = Number.NEGATIVE_INFINITY;
  #cancelPoll: (() => void) | null = null;

  constructor(options: TaskBacklogOptions) {
    this.#options = options;
  }

  /** Queues a task. Returns a function to call when the task stops waiting. */
  add({ key, spec }: AttemptWork, leave: (reason: string) => void, isResilient = false): () => void {
    const waiting: QueuedTask = { key, since: this.#options.clock.now(), leave };
    // Below feature level 33, returning a `once` task would fail it.
    if (isResilient || (spec.once !== true && key.attempt <= attemptsMax)) this.#waiting.add(waiting);
    this.#schedulePoll();
    return () => void this.#waiting.delete(waiting);
  }

  stop(): void {
    this.#cancelPoll?.();
  }

  #schedulePoll(): void {
    if (this.#waiting.size === 0 || this.#cancelPoll !== null) return;
    const { clock } = this.#options;
    this.#cancelPoll = clock.setTimer(clock.now() - this.#returnedAt < pollMs ? fastPollMs : pollMs, () => {
      this.#cancelPoll = null;
      this.#returnOverdue();
      this.#schedulePoll();
    });
  }

  #returnOverdue(): void {
    const { clock, isLive, capacityElsewhere } = this.#options;
    // Until the log records the returned tasks, the capacity that they will take elsewhere still looks free.
    this.#returned = this.#returned.filter(isLive);
    const [first] = this.#waiting;
    if (first === undefined || clock.now() - first.since < queueTimeMaxMs || this.#returned.length > 0) return;
    const hasCapacity = capacityElsewhere();
    for (const { key, leave } of [...this.#waiting].reverse()) {
      if (!hasCapacity(key)) continue;
      this.#returned.push(key);
      this.#returnedAt = clock.now();
      leave(queuedTooLong);
    }
  }
}
