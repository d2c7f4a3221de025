import type { JobId, NodeId } from '../../../../../shared/domain/ids.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import type { Instant } from '../../../../core/machine/time.ts';
import type { AttemptKey } from '../../../../core/tasks/commands.ts';
import { traitsOf } from '../../../../core/tasks/job-kinds.ts';
import { hasIdleSlot, hasLostTurn, planMoves } from '../../../../core/tasks/task-moves.ts';
import type { Clock } from '../../../../ports/clock.ts';
import { EarliestTimer } from '../../../common/earliest-timer.ts';
import type { SchedulingView } from '../../assign/scheduling-view.ts';
import type { JobStores } from '../../log/job-store.ts';
import { PlannedMove } from '../attempt/planned-move.ts';
import type { SupervisedAttempt } from './attempt-supervisor.ts';

/** A task is not moved before it has been here this long, because little can have changed since it was assigned. */
const settleMs = 1_000;
/**
 * How soon the waiting attempts are reviewed. Events in the logs cause a review. Estimates also change as time passes,
 * which matters most while a slot is idle on some machine.
 */
const reviewMs = { afterEvent: 200, withIdleSlot: 1_000, otherwise: 2_000 };

interface UnstartedTasksOptions {
  readonly self: NodeId;
  readonly clock: Clock;
  readonly stores: Pick<JobStores, 'onEvent'>;
  readonly view: Pick<SchedulingView, 'placement' | 'startableTasks'>;
  /** The slots of this machine in which no process runs. */
  readonly freeSlots: () => number;
}

type Attempt = Pick<SupervisedAttempt, 'work' | 'stop'>;

/**
 * The attempts on this machine that wait for their inputs or for a slot. Hands back those that are better off
 * elsewhere.
 */
export class UnstartedTasks {
  readonly #options: UnstartedTasksOptions;
  /** When each attempt arrived, oldest first. */
  readonly #arrivedAt = new Map<Attempt, Instant>();
  readonly #timer: EarliestTimer;
  readonly #unsubscribe: () => void;

  constructor(options: UnstartedTasksOptions) {
    this.#options = options;
    this.#timer = new EarliestTimer(options.clock, () => this.#poll());
    this.#unsubscribe = options.stores.onEvent(() => {
      if (this.#arrivedAt.size > 0) this.#timer.onTick(reviewMs.afterEvent);
    });
  }

  add(attempt: Attempt): void {
    this.#arrivedAt.set(attempt, this.#options.clock.now());
    this.#timer.within(settleMs);
  }

  delete(attempt: Attempt): void {
    this.#arrivedAt.delete(attempt);
  }

  /** Whether a slot stands idle until this attempt's inputs have arrived. */
  isAwaited(attempt: Attempt): boolean {
    let free = this.#options.freeSlots();
    for (const other of this.#arrivedAt.keys()) {
      free -= other.work.spec.slots;
      if (free < 0 || other === attempt) break;
    }
    return free >= 0;
  }

  /** Called when the attempt has its inputs and a slot. This is the last chance to hand it back. */
  beforeStart(attempt: Attempt): void {
    if (traitsOf(attempt.work.spec).mayPrefetch && this.#mayMove(attempt))
      this.#review(attempt.work.key.job, [attempt], attempt);
    this.delete(attempt);
  }

  stop(): void {
    this.#unsubscribe();
    this.#timer.stop();
  }

  #mayMove(attempt: Attempt): boolean {
    return this.#options.clock.now() - (this.#arrivedAt.get(attempt) ?? Infinity) >= settleMs;
  }

  #poll(): void {
    if (this.#arrivedAt.size === 0) return;
    const movable = [...this.#arrivedAt.keys()].filter((attempt) => this.#mayMove(attempt));
    const now = this.#options.clock.now();
    const unsettled = [...this.#arrivedAt.values()].find((arrivedAt) => now - arrivedAt < settleMs);
    if (unsettled !== undefined) this.#timer.within(Math.max(reviewMs.afterEvent, unsettled + settleMs - now));
    this.#timer.onTick(hasIdleSlot(this.#options.view.placement()) ? reviewMs.withIdleSlot : reviewMs.otherwise);
    for (const [job, attempts] of Map.groupBy(movable, ({ work }) => work.key.job)) this.#review(job, attempts);
  }

  /**
   * Hands back those of a job's `attempts` that would run sooner elsewhere, or whose job has lost its turn. `starting`
   * is the attempt that is about to start, if any.
   */
  #review(id: JobId, attempts: readonly Attempt[], starting?: Attempt): void {
    const { self, view } = this.#options;
    const placement = view.placement();
    const job = placement.tasks.record(id);
    if (job === undefined) return;
    const logged = new Map(placement.tasks.runningOn(self).map((live) => [attemptId(live.key), live]));
    // From this index on, no other machine could get the task's inputs.
    const startable = view.startableTasks(job);
    if (attempts.every(({ work }) => work.key.index >= startable)) return;
    const startingInLog = starting === undefined ? undefined : logged.get(attemptId(starting.work.key));
    const moves = planMoves(placement, job, startingInLog);
    const mustYield = starting === undefined && hasLostTurn(placement, job, self);
    for (const attempt of attempts) {
      const live = logged.get(attemptId(attempt.work.key));
      if (live === undefined || live.key.index >= startable) continue;
      if (moves.has(live)) attempt.stop.abort(new PlannedMove(msg('run.soonerElsewhere')));
      else if (mustYield && !this.isAwaited(attempt)) attempt.stop.abort(new PlannedMove(msg('run.lostTurn')));
    }
  }
}

const attemptId = ({ job, index, token }: AttemptKey): string => `${job}.${index}#${token}`;
