import { noLimits, whyDeclined } from '../../../../shared/domain/accept-limits.ts';
import { wallTime, type NodeId, type SessionId } from '../../../../shared/domain/ids.ts';
import type { Session } from '../../../core/locks/sessions.ts';
import { tasksPerCommandMax } from '../../../core/machine/limits.ts';
import type { Capacity } from '../../../core/state-machine/command.ts';
import { placementViewOf, workerOf, type PlacementHints } from '../../../core/state-machine/state.ts';
import { AbsentWorkers } from '../../../core/tasks/absent-workers.ts';
import type { InputCopy } from '../../../core/tasks/commands.ts';
import { UsageHistory } from '../../../core/tasks/fairness/usage-history.ts';
import { forbidsRepeat, traitsOf } from '../../../core/tasks/job-kinds.ts';
import {
  requeuedTasks,
  waitingTasks,
  waitingTasksFromEnd,
  waitingTasksLargeFirst,
} from '../../../core/tasks/job-record.ts';
import { findAttemptByKey, isOpen, needsSubmitter, type Job, type Task } from '../../../core/tasks/job.ts';
import { withMemory } from '../../../core/tasks/memory/worker-memory.ts';
import type { MutableJob } from '../../../core/tasks/mutable-job.ts';
import type { Measurements } from '../../../core/tasks/measurements.ts';
import { sizesOf } from '../../../core/tasks/task-sizes.ts';
import { placeTasks, whyIneligible, type PlacementView } from '../../../core/tasks/placement.ts';
import { awaitsLeaseEnd, restartDelayMs } from '../../../core/tasks/restart-delay.ts';
import { adaptiveTasksPerSlotMax, type Reservation, type Worker } from '../../../core/tasks/worker-choosers.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { JobStore, JobStores, StoreEvent } from '../log/job-store.ts';
import { JoinedTasks } from '../log/joined-tasks.ts';
import type { Assigners } from './assignment-strategies.ts';
import { recordUsage } from './record-usage.ts';

/** How long reservations are cached. Listing jobs asks for them once per job. */
const reservationsFreshMs = 1_000;
/** How long a task on an unreachable machine is not repeated, in session leases. */
const graceLeases = { online: 1.5, offline: 9 };

interface SchedulingViewOptions {
  readonly self: NodeId;
  readonly stores: JobStores;
  readonly consensus: JobStore;
  readonly clock: Clock;
  readonly connected: () => readonly NodeId[];
  readonly isRemoved: (node: NodeId) => boolean;
  readonly loadOf: (node: NodeId) => number | null;
  readonly measured: Measurements;
  readonly wholeSpecOf?: Worker['wholeSpecOf'];
  /** Whether this machine has a network at all. */
  readonly isOnline: () => boolean;
  readonly sessionTtlMs: number;
}

/** The current state of workers and jobs across all logs. Used by the scheduler and to explain why a task waits. */
export class SchedulingView {
  readonly #options: SchedulingViewOptions;

  /** How far the clock of each log's writer is ahead of this machine's, judging by its latest assignment. */
  readonly #clockOffsets = new WeakMap<JobStore, number>();
  readonly #usage = new UsageHistory();
  readonly #absent = new AbsentWorkers();
  #reserved: { readonly at: number; readonly reservations: readonly Reservation[] } | null = null;

  constructor(options: SchedulingViewOptions) {
    this.#options = options;
    options.stores.onEvent((event, store) => this.#onEvent(event, store));
  }

  #onEvent(event: StoreEvent, store: JobStore): void {
    const { clock } = this.#options;
    this.#reserved = null;
    const mayChangeWorkers =
      event.type !== 'applied' ||
      event.events.some(({ type }) => type === 'session-opened' || type === 'session-ended');
    // Listing the workers updates the record of absent ones, which must stay current even while there are no jobs.
    if (mayChangeWorkers) this.workers();
    if (event.type !== 'applied') return;

    recordUsage(this.#usage, event.events, () => this.placement(), clock.now());
    const [change] = event.events;
    if (change?.type !== 'attempt-assigned') return;
    const attempt = findAttemptByKey(store.state.tasks.task(change.key.job, change.key.index), change.key);
    if (attempt !== undefined) this.#clockOffsets.set(store, attempt.assignedAt - clock.wall());
  }

  /** The machines that can be given tasks of this job, or of any job. */
  workers(job?: Pick<Job, 'id'>): readonly Worker[] {
    const { stores, consensus, clock, isRemoved, measured, wholeSpecOf } = this.#options;
    const store = job === undefined ? null : stores.of(job.id);
    // Before the first job is submitted, only the consensus log lists the workers, with or without a coordinator.
    const sources = store ? [store] : stores.all.filter(({ writer, owner }) => writer !== null || owner === null);
    const { inventory } = consensus.state;
    const workers = new Map<NodeId, Worker>();
    // A machine may advertise zero slots in just one log. A log without a writer only supplies machines missing from
    // the others.
    const isBetter = ({ writer }: JobStore, { node, capacity }: Session<Capacity>): boolean =>
      !workers.has(node) || (writer !== null && capacity.slots > (workers.get(node)?.slots ?? 0));
    const workerIn = (session: Session<Capacity>): Worker => {
      const worker = workerOf(session, inventory);
      return worker.limits?.saved === undefined ? worker : { ...worker, wholeSpecOf };
    };
    for (const source of sources.toReversed())
      for (const session of source.state.sessions.list())
        if (isBetter(source, session) && this.#isPresent(source, session.node))
          workers.set(session.node, workerIn(session));

    if (!store) this.#absent.update(workers, clock.now());
    const absent = this.#absent
      .at(clock.now())
      .filter(({ node }) => !isRemoved(node))
      .map((worker) => ({ ...worker, facts: inventory.attributesOf(worker.node) }));
    return withMemory([...workers.values()], this.tasks(), measured, absent);
  }

  /** The jobs of all logs that have a writer. The running tasks of the others are out of date. */
  tasks(): JoinedTasks {
    return new JoinedTasks(
      this.#options.stores.all.flatMap(({ writer, state }) => (writer === null ? [] : state.tasks)),
    );
  }

  /** The input for placement. */
  placement(hints: Partial<Pick<PlacementHints, 'perSlot' | 'roundRobinFrom'>> = {}): PlacementView {
    const { stores, consensus, clock, loadOf, measured } = this.#options;
    const tasks = this.tasks();
    const now = clock.wall();
    const timeFor = ({ id }: Job) => wallTime(now + (this.#clockOffsets.get(stores.of(id) ?? consensus) ?? 0));
    return {
      ...placementViewOf({ ...consensus.state, tasks }, { ...hints, loadOf, measured, timeFor }),
      workers: this.workers(),
      usage: this.#usage.at(clock.now()),
      reservations: () => this.#reservations(),
      sessionFor: (job, { node }) => this.#sessionFor(job, node),
      candidates: (job) => this.#readyTasks(job),
    };
  }

  /** Tasks whose machines have been unreachable for so long that a second attempt is due. */
  *overdue(job: MutableJob): Generator<Task, undefined> {
    for (const task of requeuedTasks(job, this.startableTasks(job)))
      if (task.attempts.some(isOpen) && this.delayMs(job, task) === 0) yield task;
  }

  /** The machines that could assign the job's tasks; null while the job's log has no writer. */
  assigners({ id }: Pick<Job, 'id'>): Assigners | null {
    const store = this.#options.stores.of(id);
    if (store === null || store.writer === null) return null;
    const coordinator = this.#options.consensus.writer;
    return {
      writer: store.writer,
      coordinator: coordinator !== null && this.#isPresent(store, coordinator) ? coordinator : null,
    };
  }

  isSubmitterPresent({ id, submitter }: Pick<Job, 'id' | 'submitter'>): boolean {
    const store = this.#options.stores.of(id);
    return store === null || store.owner === null ? this.isConnected(submitter) : store.writer === submitter;
  }

  needsSubmitter(job: Job): boolean {
    return needsSubmitter(job, this.#options.stores.of(job.id) ?? { owner: null });
  }

  /** The copies of a job's inputs on reachable machines, the most complete first. */
  copiesOf(job: Job): readonly (InputCopy & { readonly node: NodeId })[] {
    const store = this.#options.stores.of(job.id);
    return [...job.copies]
      .flatMap(([node, copy]) => (store !== null && this.#isPresent(store, node) ? { ...copy, node } : []))
      .sort((left, right) => right.tasks - left.tasks || left.bytesLeft - right.bytesLeft);
  }

  /** Tasks below this index can start with the machines that are reachable now. */
  startableTasks(job: Job): number {
    const { stores, clock } = this.#options;
    const record = stores.of(job.id)?.state.tasks.record(job.id);
    if (record !== undefined && awaitsLeaseEnd(record, clock.wall())) return 0;
    if (this.isSubmitterPresent(job)) return job.taskCount;
    return this.needsSubmitter(job) ? 0 : Math.min(job.taskCount, this.copiesOf(job)[0]?.tasks ?? 0);
  }

  /**
   * How much longer a waiting task is held back. Infinity while a reachable machine has yet to report on its open
   * attempt.
   */
  delayMs(job: Job, task: Task): number {
    const { self, stores, clock, isRemoved, isOnline, sessionTtlMs } = this.#options;
    const store = task.attempts.length === 0 ? null : stores.of(job.id);
    if (store === null) return 0;
    const openOn = task.attempts.filter(isOpen).map(({ node }) => node);
    if (openOn.some((node) => this.#isPresent(store, node))) return Infinity;
    const mayHaveRun = task.attempts.some((attempt) => isOpen(attempt) && forbidsRepeat(job.spec, attempt));
    if (openOn.length > 0 && openOn.every(isRemoved) && !mayHaveRun) return 0;
    return restartDelayMs(job.spec, task, clock.wall(), {
      // A machine without a network waits longer, because the silence is probably on its own side.
      graceMs: sessionTtlMs * (isOnline() ? graceLeases.online : graceLeases.offline),
      // The submitter soon repeats an attempt whose start was not reported. An isolated deputy would add a third.
      assumeStarted: !isOnline() && job.submitter !== self,
    });
  }

  #reservations(): readonly Reservation[] {
    const at = this.#options.clock.now();
    if (this.#reserved === null || at - this.#reserved.at > reservationsFreshMs)
      this.#reserved = { at, reservations: placeTasks(this.placement(), tasksPerCommandMax).reservations };
    return this.#reserved.reservations;
  }

  /** The waiting tasks that may be assigned now, in the order in which to assign them. */
  *#readyTasks(job: MutableJob): Generator<Task, undefined> {
    // A submitter that is merely partitioned starts tasks from the front of the list, so the other machines start from
    // the back.
    const mayBePartitioned = this.#options.stores.of(job.id)?.owner !== null && !this.isSubmitterPresent(job);
    let inOrder: typeof waitingTasksFromEnd = waitingTasks;
    if (mayBePartitioned) inOrder = waitingTasksFromEnd;
    else if (this.#mayReorder(job)) inOrder = waitingTasksLargeFirst;

    for (const task of inOrder(job, this.startableTasks(job)))
      if ((traitsOf(job.spec).isService || !task.attempts.some(isOpen)) && this.delayMs(job, task) === 0) yield task;
  }

  /** Whether to start large tasks first. That gains nothing if only one task can run at a time. */
  #mayReorder(job: Job): boolean {
    if (sizesOf(job).large.size === 0 || traitsOf(job.spec).startsInOrder) return false;
    const eligible = this.workers(job).filter((worker) => whyIneligible(job, worker) === null);
    return eligible.reduce((sum, { slots }) => sum + Math.floor(slots / job.spec.slots), 0) > 1;
  }

  /** The session to which a task of the job would be assigned on this machine; null if the job's log or the machine's owner would refuse that. */
  #sessionFor(job: Job, node: NodeId): SessionId | null {
    const store = this.#options.stores.of(job.id);
    const session = store?.state.sessions.ofNode(node);
    if (!store || !session || !this.#isPresent(store, node)) return null;
    if (whyDeclined(session.capacity.limits ?? noLimits, job) !== null) return null;
    const { tasks } = store.state;
    const hasCapacity =
      tasks.slotsAssignedTo(node) + job.spec.slots <= session.capacity.slots * adaptiveTasksPerSlotMax;
    return hasCapacity ? session.id : null;
  }

  /**
   * A session in the consensus log outlives the connection until its lease expires; a session in a job log ends with
   * the connection.
   */
  #isPresent({ owner, state }: JobStore, node: NodeId): boolean {
    if (state.sessions.ofNode(node) === null) return false;
    return owner !== null || this.isConnected(node);
  }

  /** The reachable machines, including this one. */
  connected(): ReadonlySet<NodeId> {
    return new Set(this.#options.connected()).add(this.#options.self);
  }

  isConnected(node: NodeId): boolean {
    return node === this.#options.self || this.#options.connected().includes(node);
  }
}
