/**
 * The resources phase of an attempt: holds a slot, memory, graphics cards, a port, disk space and the job's lock while
 * the task runs.
 */
import { FailureError } from '../../../../../shared/domain/failure.ts';
import type { LockName } from '../../../../../shared/domain/ids.ts';
import { english } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { attemptOwner } from '../../../../core/tasks/job.ts';
import { resourcesPerTask } from '../../../../core/tasks/task-resources.ts';
import { acquireLock } from '../../../locks/acquire-lock.ts';
import type { LockDelayReleaser } from '../../../locks/lock-delay-releaser.ts';
import { noTimeoutMs, type Replica } from '../../../replica/replica.ts';
import type { AttemptContext, AttemptEnd, HomeDisk, TaskLock, Variables } from '../attempt/attempt-context.ts';
import { PlannedMove } from '../attempt/planned-move.ts';
import type { SupervisedAttempt } from '../supervise/attempt-supervisor.ts';
import type { UnstartedTasks } from '../supervise/unstarted-tasks.ts';
import type { PortTarget } from '../../../../ports/local-sockets.ts';
import type { GpuAllocator } from './gpu-allocator.ts';
import type { AttemptMemory } from './memory-governor.ts';
import type { ResourceLimiter } from './resource-limiter.ts';
import type { TaskDiskSpace } from './task-disk-space.ts';
import type { TaskServices } from './task-services.ts';
import { returnsFiles } from '../../../../../shared/domain/created-files.ts';
import { keptLocksLevel } from '../../../../core/levels/feature-levels.ts';
import type { LockTurns } from '../../inputs/lock-turns.ts';

/** The dependencies of an attempt's resources phase. */
export interface ResourceContext extends AttemptContext {
  readonly attempt: SupervisedAttempt;
  readonly replica: Replica;
  readonly capacity: ResourceLimiter;
  readonly memory: AttemptMemory;
  readonly unstarted: Pick<UnstartedTasks, 'beforeStart'>;
  readonly gpus: GpuAllocator;
  readonly services: TaskServices;
  /** Where the task listens, if its job has a port. */
  readonly port: PortTarget | null;
  readonly threadShare: () => Variables;
  readonly diskSpace: TaskDiskSpace;
  readonly disk: HomeDisk;
  readonly lockDelayReleaser: LockDelayReleaser;
  readonly lockTurns: Pick<LockTurns, 'isSubmitterPresent' | 'awaitDelivery'>;
  /** Aborts when this machine stops running tasks. */
  readonly stopping: AbortSignal;
}

const returnedForFullDisk: AttemptEnd = {
  outcome: { type: 'returned', reason: english(msg('run.workerDiskFull')) },
  outputs: null,
};

/**
 * Calls `run` once there is a slot and memory for the task, with the variables that select its cores and graphics
 * cards.
 */
export function withSlot<Value>(
  context: ResourceContext,
  run: (variables: Variables) => Promise<Value>,
): Promise<Value> {
  const { attempt, replica, capacity, memory, gpus, services, setActivity } = context;
  const { work } = attempt;
  const { signal } = attempt.stop;
  const begin = (): Promise<Value> => {
    context.unstarted.beforeStart(attempt);
    signal.throwIfAborted();
    const registersService = replica.state().tasks.job(work.key.job)?.attended !== true;
    return gpus.use(work.spec, signal, (variables) =>
      services.use(work, context.port, registersService, () => run({ ...context.threadShare(), ...variables })),
    );
  };
  const enter = (): boolean => {
    const fits = memory.enter();
    setActivity(fits ? 'starting' : 'awaiting-memory');
    return fits;
  };
  setActivity('queued');
  const isForeign = work.submitter !== context.self;
  return capacity.use(resourcesPerTask(work.spec), isForeign, signal, begin, { ...memory, enter });
}

/** Calls `run` once there is space for the task's results, and it holds its job's lock, if any. */
export async function withSpaceAndLock<Value>(
  context: ResourceContext,
  run: (lock: TaskLock | null) => Promise<Value>,
): Promise<Value | AttemptEnd> {
  const { work, stop } = context.attempt;
  context.setActivity('awaiting-disk');
  await context.diskSpace.start(work, stop.signal);
  context.setActivity('starting');
  // A low disk has only the space of the released emergency reserve. That is meant for the logs, not for queued tasks.
  if (context.disk.state === 'low') return returnedForFullDisk;
  return work.spec.lock === null ? run(null) : underLock(context, work.spec.lock, run);
}

/** Calls `run` while the attempt holds the lock `name`. If the job has missed its turn, the task is handed back. */
async function underLock<Value>(
  { attempt, replica, lockDelayReleaser }: ResourceContext,
  name: LockName,
  run: (lock: TaskLock) => Promise<Value>,
): Promise<Value> {
  const { key, session, spec, loggedSpec = spec } = attempt.work;
  const { signal } = attempt.stop;
  const owner = attemptOwner(key.job, key.index, key.attempt);
  // A task that has missed its job's turn must not wait in a slot, which the lock's holder may need.
  const request = { name, session, owner, label: loggedSpec.name, wait: false };
  const heldLock = await acquireLock(replica, request, signal, () => undefined).catch((error: unknown) => {
    if (error instanceof FailureError && error.failure.code === 'precondition-failed')
      attempt.stop.abort(new PlannedMove(msg('run.missedLockTurn', { lock: name })));
    throw error;
  });
  const endUse = lockDelayReleaser.use([name], session);
  return run(heldLock).finally(endUse);
}

/**
 * Keeps the lock of an attempt that has results until the submitter has written them, and then releases it. Without the submitter, and
 * in a swarm that cannot do this yet, the lock ends with the attempt.
 */
export function keepingLock(
  { attempt: { work }, replica, lockTurns, stopping }: ResourceContext,
  lock: TaskLock,
  end: AttemptEnd,
): AttemptEnd {
  const { key, session, spec } = work;
  const { lock: name } = spec;
  const { outcome, outputs } = end;
  const hasNoResults = !returnsFiles(spec) || (outcome.type === 'exited' && outcome.exitCode === 0 && outputs === null);
  const ended = AbortSignal.any([lock.lost, stopping]);
  const canKeep =
    !ended.aborted && replica.state().levels.level >= keptLocksLevel && lockTurns.isSubmitterPresent(work);
  if (name === null || hasNoResults || !canKeep) return end;

  const owner = attemptOwner(key.job, key.index, key.attempt);
  const release = () => replica.propose({ type: 'lock-abandoned', name, session, owner }, { timeoutMs: noTimeoutMs });
  void lockTurns.awaitDelivery(work, ended).then(release, release);
  return { ...end, keepsLock: true };
}
