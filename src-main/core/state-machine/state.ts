import type { LockName } from '../../../shared/domain/ids.ts';
import { Inventory } from '../inventory/inventory.ts';
import { KvStore } from '../kv/kv-store.ts';
import { byIndexLevel, lackingLevel, resilientJobsLevel, unfitLevel } from '../levels/feature-levels.ts';
import { LevelTable } from '../levels/level-table.ts';
import { LockTable } from '../locks/lock-table.ts';
import { Sessions, type Session } from '../locks/sessions.ts';
import { QueueTable } from '../queues/queue-table.ts';
import { RankTable } from '../ranks/rank-table.ts';
import { waitingTasks } from '../tasks/job-record.ts';
import type { PlacementView, Worker } from '../tasks/placement.ts';
import type { Rules } from '../tasks/rules.ts';
import { TaskTable, type Tasks } from '../tasks/task-table.ts';
import type { Capacity } from './command.ts';
import { ClientTable } from './dedupe.ts';
import { tasksPerSlotMax } from './tasks-per-slot.ts';

/**
 * Everything the log decides. It changes only in `apply`; two nodes that applied the same entries hold the same
 * state, and `takeSnapshot` of both is the same text.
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

/** A state to be read. Its jobs need not all be those of the log. */
export interface KnownState extends Omit<SwarmState, 'tasks'> {
  readonly tasks: Tasks;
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

export const rulesOf = ({ levels: { level } }: Pick<SwarmState, 'levels'>): Rules => ({
  looksElsewhere: level >= lackingLevel,
  learns: level >= unfitLevel,
  byIndex: level >= byIndexLevel,
  isResilient: level >= resilientJobsLevel,
});

/** Machines with an open session, and what they offer. */
export const workersIn = ({ sessions, inventory }: Pick<SwarmState, 'sessions' | 'inventory'>): readonly Worker[] =>
  sessions.list().map((session) => workerOf(session, inventory));

export const workerOf = ({ id, node, name, capacity }: Session<Capacity>, inventory: Inventory): Worker => ({
  session: id,
  node,
  name,
  slots: capacity.slots,
  accepts: capacity.accepts,
  limits: capacity.limits,
  facts: inventory.factsOf(node),
});

/** What whoever places tasks knows besides the log. */
export type PlacementHints = Pick<PlacementView, 'loadOf' | 'roundRobinFrom' | 'perSlot' | 'at'>;

/** What placement and its explanations look at; by the log alone where nothing else is said. */
export function placementViewOf(
  state: KnownState,
  { loadOf = () => null, roundRobinFrom = 0, perSlot = () => 1, at = null }: Partial<PlacementHints> = {},
): PlacementView {
  return {
    tasks: state.tasks,
    workers: workersIn(state),
    isLockFree: (name: LockName) => state.locks.isFree(name),
    sessionFor: (_job, { session }) => session,
    candidates: waitingTasks,
    loadOf,
    roundRobinFrom,
    at,
    perSlot: (job, worker) => Math.min(perSlot(job, worker), tasksPerSlotMax(state.levels.level)),
  };
}
