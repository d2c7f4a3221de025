import type { JobId, NodeId } from '../../../../shared/domain/ids.ts';
import { tasksPerCommandMax } from '../../../core/machine/limits.ts';
import type { Instant } from '../../../core/machine/time.ts';
import type { Command } from '../../../core/state-machine/command.ts';
import type { Assignment } from '../../../core/tasks/commands.ts';
import { planPrefetch } from '../../../core/tasks/input-prefetch.ts';
import { isRacing, liveCount, type Job } from '../../../core/tasks/job.ts';
import type { MutableJob } from '../../../core/tasks/mutable-job.ts';
import { placeTasks, schedulableJobs, type PlacementView } from '../../../core/tasks/placement.ts';
import { PrefetchDepth } from '../../../core/tasks/prefetch-depth.ts';
import { planRaces } from '../../../core/tasks/races.ts';
import type { Reservation } from '../../../core/tasks/worker-choosers.ts';
import type { Clock } from '../../../ports/clock.ts';
import { EarliestTimer } from '../../common/earliest-timer.ts';
import type { JobStore, JobStores, StoreEvent } from '../log/job-store.ts';
import { strategyOf } from './assignment-strategies.ts';
import type { CatchUpGuard } from './catch-up-guard.ts';
import { LockQueuePlanner } from './lock-queue-planner.ts';
import type { SchedulingView } from './scheduling-view.ts';

/** Planning follows the logs' events. Estimates also change as time passes, and an idle slot may be waiting for that. */
const tickMs = 1_000;
/** How long planning waits for a proposal's result before it continues without that log. */
const proposalWaitMs = 500;
/** The delay after a proposal that assigned nothing, which means that this machine's view of the log is behind. */
const retryMs = 100;
/** How long capacity that was reserved for a task, and is now free, is left for another machine to assign that task. */
const clearedWaitMs = 5_000;

/** With several proposers, each waits this long for events that the others may have seen first, so that their plans agree. */
const alignMs = 25;

interface SchedulerOptions {
  readonly self: NodeId;
  readonly stores: JobStores;
  readonly view: SchedulingView;
  readonly catchUp: Pick<CatchUpGuard, 'observe' | 'holdsBack'>;
  readonly clock: Clock;
}

/**
 * Runs on every machine. Plans placements for the waiting tasks of all logs, and proposes those that the job's
 * assignment strategy leaves to this machine.
 */
export class Scheduler {
  readonly #options: SchedulerOptions;
  readonly #prefetchDepth = new PrefetchDepth();
  readonly #lockQueues = new LockQueuePlanner();
  /** Logs with an unanswered proposal, and when it was made. */
  readonly #proposedAt = new Map<JobStore, Instant>();
  /** Since when the plan has left all free slots to other proposers without any of them assigning a task. */
  #yieldedAt: Instant | null = null;
  /** The reservations of the latest plan that left nothing to other proposers. */
  #reserved: readonly Reservation[] = [];
  #roundRobinFrom = 0;
  /** Whether other machines propose parts of the same plan. */
  #hasOtherProposers = false;
  readonly #timer: EarliestTimer;
  #unsubscribe: (() => void) | null = null;

  constructor(options: SchedulerOptions) {
    this.#options = options;
    this.#timer = new EarliestTimer(options.clock, () => this.#onTimer());
  }

  start(): void {
    this.#unsubscribe = this.#options.stores.onEvent((event, { state: { tasks } }) => {
      for (const change of event.type === 'applied' ? event.events : []) {
        if (change.type === 'attempt-assigned') this.#yieldedAt = null;
        if (change.type === 'attempt-ended')
          this.#prefetchDepth.recordEnded(tasks.job(change.key.job), tasks.task(change.key.job, change.key.index));
      }
      if (mayAffectScheduling(event)) this.#planSoon();
    });
    this.#timer.within(0);
  }

  stop(): void {
    this.#unsubscribe?.();
    this.#timer.stop();
  }

  #planSoon(): void {
    this.#timer.within(this.#hasOtherProposers ? alignMs : 0);
  }

  #onTimer(): void {
    this.#assign();
    // An early tick would find the other proposers not yet overdue, and so prolong the wait for them.
    if (this.#yieldedAt === null) this.#timer.onTick(tickMs);
    else this.#timer.within(tickMs);
  }

  #assign(): void {
    const { self, stores, catchUp, clock } = this.#options;
    catchUp.observe();
    this.#queueForLocks();
    const awaitsAnswer = [...this.#proposedAt.values()].some((proposedAt) => clock.now() - proposedAt < proposalWaitMs);
    if (awaitsAnswer) return this.#timer.within(proposalWaitMs);

    const jobs = this.#jobsToPlan();
    const ownJobs = jobs.filter((job) => this.#proposes(job, self));
    const hasSeveralStrategies = new Set(jobs.map(({ spec }) => strategyOf(spec))).size > 1;
    this.#hasOtherProposers = ownJobs.length > 0 && (ownJobs.length < jobs.length || hasSeveralStrategies);
    if (ownJobs.length === 0) return;

    const planned = Map.groupBy(this.#planWithOthers(jobs, ownJobs), ({ job }) => job);
    for (const [store, jobsOfStore] of Map.groupBy(ownJobs, ({ id }) => stores.of(id))) {
      const commands = this.#commandsFor(jobsOfStore, planned);
      if (store !== null && commands.length > 0) void this.#propose(store, commands);
    }
  }

  /** The jobs with tasks to place or to race, from the logs that have a writer and no unanswered proposal. */
  #jobsToPlan(): readonly MutableJob[] {
    const { stores, catchUp } = this.#options;
    const readyStores = stores.all.filter((store) => store.writer !== null && !this.#proposedAt.has(store));
    return readyStores.flatMap((store) => {
      const jobs = new Set([...schedulableJobs(store.state), ...racingJobs(store.state.tasks.unfinishedJobs())]);
      return [...jobs].filter((job) => stores.of(job.id) === store && !catchUp.holdsBack(job));
    });
  }

  /** The commands for those planned assignments of `jobs` that this machine has to propose. */
  #commandsFor(jobs: readonly Job[], planned: ReadonlyMap<JobId, readonly Assignment[]>): readonly Command[] {
    const byStrategy = Map.groupBy(jobs, ({ spec }) => strategyOf(spec));
    return [...byStrategy].flatMap(([strategy, jobsOfStrategy]) => {
      const assignments = jobsOfStrategy.flatMap((job) =>
        (planned.get(job.id) ?? []).filter(({ node }) => this.#proposes(job, node)),
      );
      return assignments.length === 0 ? [] : strategy.commands(assignments);
    });
  }

  /**
   * Plans all jobs together. Machines plan with different hints, so each may be waiting for another to propose. If nothing
   * is assigned for a while, this machine therefore plans only the jobs that it proposes itself.
   */
  #planWithOthers(jobs: readonly MutableJob[], ownJobs: readonly MutableJob[]): readonly Assignment[] {
    const now = this.#options.clock.now();
    const reserved: Reservation[] = [];
    const planned = this.#plan(jobs, reserved, { mayRepeatOverdue: true });
    const usesReservation = planned.some(({ job }) => this.#reserved.some((reservation) => reservation.job.id === job));
    const waitMs = usesReservation ? clearedWaitMs : tickMs;
    const isStalled = planned.length > 0 && now - (this.#yieldedAt ?? now) >= waitMs;
    if (planned.length === 0 || isStalled) {
      this.#reserved = reserved;
      this.#yieldedAt = null;
    } else {
      this.#yieldedAt ??= now;
    }
    if (!isStalled) return planned;

    const reservedForOthers = reserved.filter(({ job }) => !ownJobs.some(({ id }) => id === job.id));
    return this.#plan(ownJobs, reservedForOthers, { mayRepeatOverdue: false });
  }

  /** Plans assignments around the capacity in `reserved`, and adds new reservations to that list. */
  #plan(
    jobs: readonly MutableJob[],
    reserved: Reservation[],
    { mayRepeatOverdue }: { readonly mayRepeatOverdue: boolean },
  ): readonly Assignment[] {
    const { view } = this.#options;
    const placeWith = (placement: PlacementView): readonly Assignment[] => {
      const { assignments, reservations, roundRobinNext } = placeTasks(
        placement,
        tasksPerCommandMax,
        jobs.filter((job) => placement.candidates(job).next().done !== true),
        reserved,
      );
      reserved.push(...reservations);
      this.#roundRobinFrom = roundRobinNext;
      return assignments;
    };
    const placement = view.placement({
      roundRobinFrom: this.#roundRobinFrom,
      perSlot: (job, worker) => this.#prefetchDepth.perSlot(job, worker),
    });
    const waiting = jobs.filter(({ counts }) => counts.waiting > 0);
    // Each step only gets the slots that the earlier ones have no use for.
    const steps = [
      () => placeWith(placement),
      () => planPrefetch(placement, tasksPerCommandMax, waiting, reserved),
      () =>
        mayRepeatOverdue ? placeWith({ ...placement, perSlot: () => 1, candidates: (job) => view.overdue(job) }) : [],
      () =>
        planRaces(
          placement,
          tasksPerCommandMax,
          racingJobs(jobs).filter((job) => view.startableTasks(job) === job.taskCount),
          reserved,
        ),
    ];
    for (const step of steps) {
      const assignments = step();
      if (assignments.length > 0) return assignments;
    }
    return [];
  }

  #queueForLocks(): void {
    const { self, stores, view, clock } = this.#options;
    const consensus = stores.all.find(({ owner }) => owner === null);
    if (consensus?.writer !== self) return this.#lockQueues.reset();
    for (const command of this.#lockQueues.plan(consensus.state, () => view.placement(), clock.now()))
      void consensus.propose(command);
  }

  /** Whether it is up to this machine to propose an assignment of the job to `worker`. */
  #proposes(job: Job, worker: NodeId): boolean {
    const assigners = this.#options.view.assigners(job);
    return assigners !== null && strategyOf(job.spec).proposer(assigners, worker) === this.#options.self;
  }

  async #propose(store: JobStore, commands: readonly Command[]): Promise<void> {
    const { clock } = this.#options;
    this.#proposedAt.set(store, clock.now());
    const answers = await Promise.all(commands.map((command) => store.propose(command)));
    const resume = (): void => {
      this.#proposedAt.delete(store);
      this.#planSoon();
    };
    const hasAssigned = answers.some(
      (answer) => answer.ok && answer.value.type === 'tasks-changed' && answer.value.count > 0,
    );
    if (hasAssigned) resume();
    else clock.setTimer(retryMs, resume);
  }
}

const racingJobs = (jobs: readonly MutableJob[]): readonly MutableJob[] =>
  jobs.filter((job) => liveCount(job.counts) > 0 && isRacing(job) && job.arranged?.held !== true);

/**
 * Key-value writes, queue operations and renewals make up most of the consensus log, and never make a task schedulable.
 */
const mayAffectScheduling = (event: StoreEvent): boolean =>
  event.type !== 'applied' || !/^(kv-|message|sessions?-renewed)/.test(event.request?.command.type ?? '');
