import { Inventory } from '../inventory/inventory.ts';
import { KvStore } from '../kv/kv-store.ts';
import { LevelTable } from '../levels/level-table.ts';
import { lockBlockerOf, queuedAtOf } from '../locks/job-waiters.ts';
import { LockTable } from '../locks/lock-table.ts';
import { Sessions, type Session } from '../locks/sessions.ts';
import { QueueTable } from '../queues/queue-table.ts';
import { RankTable } from '../ranks/rank-table.ts';
import { UsageHistory } from '../tasks/fairness/usage-history.ts';
import type { Job } from '../tasks/job.ts';
import { noMeasurements } from '../tasks/measurements.ts';
import { waitingTasks } from '../tasks/job-record.ts';
import type { PlacementView, Worker } from '../tasks/placement.ts';
import { TaskTable, type TaskTableView } from '../tasks/task-table.ts';
import type { Capacity } from './command.ts';
import { ClientTable } from './client-table.ts';
import { taskRulesOf } from './rules-in-force.ts';

/**
 * The replicated state. It changes only in `apply`; two nodes that applied the same entries hold the same state, and
 * `takeSnapshot` gives the same text for both.
 */
export interface SwarmState {
  readonly sessions: Sessions<Capacity>;
  readonly locks: LockTable;
  readonly kv: KvStore;
  readonly queues: QueueTable;
  readonly ranks: RankTable;
  readonly levels: LevelTable;
  readonly inventory: Inventory;
  readonly tasks: TaskTable;
  readonly clients: ClientTable;
}

/** A read-only view of the state. Its jobs may also come from other logs. */
export interface SwarmStateView extends Omit<SwarmState, 'tasks'> {
  readonly tasks: TaskTableView;
}

export function createState(): SwarmState {
  return {
    sessions: new Sessions(),
    locks: new LockTable(),
    kv: new KvStore(),
    queues: new QueueTable(),
    ranks: new RankTable(),
    levels: new LevelTable(),
    inventory: new Inventory(),
    tasks: new TaskTable(),
    clients: new ClientTable(),
  };
}

/** Returns the machines with an open session, with their capacity. */
export const workersIn = ({ sessions, inventory }: Pick<SwarmState, 'sessions' | 'inventory'>): readonly Worker[] =>
  sessions.list().map((session) => workerOf(session, inventory));

export const workerOf = ({ id, node, name, capacity }: Session<Capacity>, inventory: Inventory): Worker => ({
  session: id,
  node,
  name,
  slots: capacity.slots,
  accepts: capacity.accepts,
  limits: capacity.limits,
  facts: inventory.attributesOf(node),
});

export const lockBlockerIn = (
  { locks }: Pick<SwarmState, 'locks'>,
  { id, spec }: Job,
): ReturnType<typeof lockBlockerOf> => (spec.lock === null ? null : lockBlockerOf(locks.get(spec.lock), id));

/** What the scheduler knows in addition to the log. */
export type PlacementHints = Pick<PlacementView, 'loadOf' | 'roundRobinFrom' | 'perSlot' | 'timeFor' | 'measured'>;

/** Builds the input for placement and its explanations. Hints that are not given have neutral defaults. */
export function placementViewOf(
  state: SwarmStateView,
  {
    loadOf = () => null,
    roundRobinFrom = 0,
    perSlot = () => 1,
    timeFor = () => null,
    measured = noMeasurements,
  }: Partial<PlacementHints> = {},
): PlacementView {
  return {
    tasks: state.tasks,
    workers: workersIn(state),
    lockOf: ({ id, spec }) => {
      const lock = spec.lock === null ? null : state.locks.get(spec.lock);
      return lock && { ...lock, queuedAt: queuedAtOf(lock, id) };
    },
    lockBlocker: (job) => lockBlockerIn(state, job),
    sessionFor: (_job, { session }) => session,
    candidates: waitingTasks,
    usage: new UsageHistory().at(0),
    reservations: () => [],
    loadOf,
    roundRobinFrom,
    timeFor,
    measured,
    perSlot: (job, worker) => Math.min(perSlot(job, worker), taskRulesOf(state).tasksPerSlotMax),
  };
}
