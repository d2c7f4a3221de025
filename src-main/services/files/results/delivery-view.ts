/** Turns the delivery state of a job into what its status shows: counts of results, the current error, and remarks. */
import { deferredMs } from '../../../../shared/domain/created-files.ts';
import { readableName } from '../../../../shared/domain/file-name-encoding.ts';
import type { IgnorePattern } from '../../../../shared/domain/task.ts';
import type { NodeId } from '../../../../shared/domain/ids.ts';
import { storedText, type Text } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import type { Job, Task } from '../../../core/tasks/job.ts';
import type { TaskTableView } from '../../../core/tasks/task-table.ts';
import { mayHaveResults } from './records/attempt-names.ts';
import { describeChanges, describeNotice, describeUnfinished } from './change-notices.ts';
import { needsSettling, progressOf } from './folder-changes.ts';
import { unnoticedTasks, type DeliveryProblem, type OwnJob } from './own-job.ts';
import { remarksMax } from './records/result-notices.ts';

export interface ResultDeliveryState {
  readonly delivered: number;
  readonly pending: number;
  readonly folder: string;
  /** If results have gone to other folders: the first few that have got any. */
  readonly places?: string[];
  readonly error: Text;
  /** Sentences for the user about where results were placed. */
  readonly remarks: Text[];
  /** The commands have succeeded, and the job has failed because some of their changes are not made here. */
  readonly isUnfinished?: true;
  /** If the job has failed only because new ignored results wait for `skein apply`: the patterns that ignore them. */
  readonly heldPatterns?: IgnorePattern[];
  /** Large results that wait on their workers until they are fetched. */
  readonly deferred?: {
    readonly tasks: number;
    readonly files: number;
    readonly bytes: number;
    readonly workers: readonly NodeId[];
    readonly expiresAt: number;
  };
}

export const expiryOfDeferred = ({ attempts }: Task): number => (attempts.at(-1)?.endedAt ?? 0) + deferredMs;

const summarizeDeferred = (tasks: readonly Task[]): NonNullable<ResultDeliveryState['deferred']> => ({
  tasks: tasks.length,
  files: tasks.reduce((sum, { outputs }) => sum + (outputs?.fileCount ?? 0), 0),
  bytes: tasks.reduce((sum, { outputs }) => sum + (outputs?.bytes ?? 0), 0),
  workers: [...new Set(tasks.flatMap(({ attempts }) => attempts.at(-1)?.node ?? []))],
  expiresAt: tasks.reduce((first, task) => Math.min(first, expiryOfDeferred(task)), Infinity),
});

/**
 * Why the pieces of split files could not be joined. The reasons are read from the log, so that a retry clears them.
 */
function joinFailures(tasks: TaskTableView, { id, record }: Pick<OwnJob, 'id' | 'record'>): readonly Text[] {
  if (tasks.job(id)?.counts.failed === 0) return [];
  return (record?.splits ?? []).flatMap(({ first }) => {
    const task = tasks.task(id, first);
    return task?.state === 'failed' && !mayHaveResults(task) ? storedText(task.reason) : [];
  });
}

/** Changes that were not carried out must fail a job, even if the rejection of their tasks did not reach the log. */
function unrejectedChanges(job: Job | null, record: OwnJob['record']): Text | undefined {
  const unfinished = record?.settlement?.unfinished;
  if (record === null || unfinished === undefined || job?.state !== 'succeeded') return undefined;
  // After a retry, the last settlement says nothing about the new attempts.
  return needsSettling(job, record) ? undefined : describeUnfinished(job.id, unfinished);
}

function unwrittenResults({ id, record }: Pick<OwnJob, 'id' | 'record'>): Text | undefined {
  const notice = record?.settlement?.notices.find(({ kind }) => kind === 'not-written');
  return notice === undefined ? undefined : describeNotice(id, notice);
}

/** The results of a job that was undone are gone, until it is applied again or a retry delivers more. */
function resultRemarks(job: Job | null, record: OwnJob['record']): readonly Text[] {
  if (record === null) return [];
  const { settlement, notices } = record;
  const isUndone = settlement?.isUndone === true && (job === null || settlement.progress === progressOf(job, record));
  return isUndone ? [] : notices.shown;
}

/** The most serious problem with a job's results; empty if there is none. */
function deliveryError({ id, record, stateMachine, waitReason }: OwnJob, loggedJob: Job | null): Text {
  const blocked = stateMachine.reasonFor('no-space') ?? stateMachine.reasonFor('unwritable');
  if (blocked !== undefined) return blocked.reason;
  if (stateMachine.results.count('lost') > 0) return msg('results.lostWithMachine');
  return unrejectedChanges(loggedJob, record) ?? unwrittenResults({ id, record }) ?? waitReason;
}

/** An ended job that has not been settled counts as one pending result, so that `skein wait` waits for that too. */
function countPending(job: OwnJob, loggedJob: Job | null, tasks: TaskTableView): number {
  const { record, stateMachine } = job;
  if (stateMachine.pending > 0) return stateMachine.pending;
  if (unnoticedTasks(job, tasks).length > 0) return 1;
  return loggedJob !== null && record !== null && needsSettling(loggedJob, record) ? 1 : 0;
}

/** Returns null for a job that returns whatever files its tasks create, as long as there is nothing to show. */
export function describeDelivery(
  job: OwnJob,
  deferred: readonly Task[],
  tasks: TaskTableView,
): ResultDeliveryState | null {
  const { id, spec, record } = job;
  const loggedJob = tasks.job(id);
  const pending = countPending(job, loggedJob, tasks);
  const delivered = record?.delivered.size ?? 0;
  const error = deliveryError(job, loggedJob);
  const heldPatterns = record?.settlement?.unfinished?.heldPatterns;
  const remarks = resultRemarks(loggedJob, record);
  const isEmpty = delivered + pending + deferred.length + remarks.length === 0 && error === '';
  if (spec.createdFiles === true && isEmpty) return null;
  return {
    delivered,
    pending,
    folder: record?.folder ?? '',
    ...(record?.places.some((place) => place !== record.folder) && { places: [...record.places] }),
    error,
    remarks: [
      ...firstRemarks([...joinFailures(tasks, { id, record }), ...remarks]),
      ...describeChanges(id, record?.settlement),
    ],
    ...(record?.settlement?.unfinished && { isUnfinished: true }),
    ...(heldPatterns && { heldPatterns }),
    ...(deferred.length === 0 ? {} : { deferred: summarizeDeferred(deferred) }),
  };
}

/** Why the job or its results wait for their folder; null if they do not. */
export function describeFolderWait(
  { stateMachine, record }: OwnJob,
  { arranged, counts, endedAt }: Job,
): DeliveryProblem | null {
  const absence = stateMachine.reasonFor('no-folder');
  if (absence !== undefined) return absence;
  const path = (): string => readableName(record?.folder ?? '');
  if (stateMachine.reasonFor('no-space') !== undefined)
    return { reason: msg('results.diskFull', { path: path() }), hint: msg('files.freeSpace') };
  if (endedAt !== null) return stateMachine.reasonFor('unwritable') ?? null;
  if (!stateMachine.ownsHold || arranged?.held !== true || counts.waiting === 0) return null;
  return { reason: msg('results.backlog', { path: path() }), hint: stateMachine.reasonFor('unwritable')?.reason ?? '' };
}

const firstRemarks = (remarks: Text[]): Text[] =>
  remarks.length < remarksMax
    ? remarks
    : [...remarks.slice(0, remarksMax), msg('results.moreRemarks', { max: remarksMax })];
