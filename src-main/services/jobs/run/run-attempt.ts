import { msg } from '../../../../shared/language/msg.ts';
import type { AttemptWork } from '../../common/attempt-work.ts';
import type { AttemptEnd, TaskLock } from './attempt/attempt-context.ts';
import { broken } from './attempt/attempt-outcomes.ts';
import { runProcess, type ExecuteContext } from './execute/run-process.ts';
import { endAfterError, endSurplusTask, finishAttempt } from './finish/finish-attempt.ts';
import type { FinishContext } from './finish/finish-context.ts';
import { reportReads } from './finish/report-reads.ts';
import type { TaskFolder } from './prepare/folder/task-folder.ts';
import type { PrepareContext } from './prepare/prepare-context.ts';
import { prepareTask, refreshTask } from './prepare/prepare-task.ts';
import { keepingLock, withSlot, withSpaceAndLock, type ResourceContext } from './resources/claim-resources.ts';

export interface PhaseContexts {
  readonly prepare: PrepareContext;
  readonly resources: ResourceContext;
  readonly execute: ExecuteContext;
  readonly finish: FinishContext;
}

/**
 * Runs one admitted attempt, from fetching its inputs to uploading its outputs. Expected failures are returned as outcomes, not
 * thrown. `signal` stops it early.
 */
export async function runAttempt(
  work: AttemptWork,
  { prepare, resources, execute, finish }: PhaseContexts,
  signal: AbortSignal,
): Promise<AttemptEnd> {
  const { store, clock } = prepare;
  // `pin` keeps the task's inputs in the store, and `hold` its results and any other blobs that it needs on the way.
  const hold = store.hold();
  const pin = store.hold('task-input');
  let folder: TaskFolder | undefined;
  let times = { startedAt: 0, startedAtMonotonic: clock.now() };
  try {
    const prepared = await prepareTask(work, pin, prepare, signal);
    if (prepared === 'surplus') return await endSurplusTask(work, hold, finish, signal);
    if ('outcome' in prepared) return prepared;
    let task = prepared;
    folder = task.folder;
    const held: { lock: TaskLock | null } = { lock: null };
    const exit = await withSlot(resources, (variables) =>
      withSpaceAndLock(resources, async (lock) => {
        held.lock = lock;
        const current = await refreshTask(work, prepared, pin, prepare, signal);
        if ('outcome' in current) return current;
        task = current;
        folder = task.folder;
        return task.complete(async (launcher) => {
          await resources.attempt.confirmStart();
          times = { startedAt: clock.wall(), startedAtMonotonic: clock.now() };
          return runProcess(work, { ...task, launcher, lock, variables, hold }, execute, signal);
        });
      }),
    );
    const reporting = reportReads(work, task, finish);
    const end = await finishAttempt(work, { ...task, ...times, exit, hold }, finish, signal);
    await reporting;
    return held.lock === null ? end : keepingLock(resources, held.lock, end);
  } catch (error) {
    if (signal.aborted) return broken(msg('run.attemptStopped', { reason: String(signal.reason) }), true);
    return await endAfterError(work, error, times.startedAtMonotonic, finish);
  } finally {
    folder?.release();
    hold.release();
    pin.release();
  }
}
