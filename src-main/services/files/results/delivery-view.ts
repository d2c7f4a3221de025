/** What users are told about the delivery of a job's results. */
import { deferredMs } from '../../../../shared/domain/created-files.ts';
import { readableName } from '../../../../shared/domain/file-name-encoding.ts';
import { formatNameList } from '../../../../shared/domain/format-name-list.ts';
import type { NodeId } from '../../../../shared/domain/ids.ts';
import { storedText, type Text } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import type { Job, Task } from '../../../core/tasks/job.ts';
import type { TaskTableView } from '../../../core/tasks/task-table.ts';
import { mayHaveResults } from './attempt-names.ts';
import { describeChanges, describeNotice } from './change-notices.ts';
import { needsSettling } from './folder-changes.ts';
import type { DeliveryProblem, OwnJob } from './own-job.ts';
import { remarksMax } from './result-notices.ts';

export interface ResultDeliveryState {
  readonly delivered: number;
  readonly pending: number;
  readonly folder: string;
  readonly error: Text;
  /** Sentences for the user about where results were placed. */
  readonly remarks: Text[];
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

/** Read from the log, so that they go away with a retry. */
function joinFailures(tasks: TaskTableView, { id, record }: Pick<OwnJob, 'id' | 'record'>): readonly Text[] {
  if (tasks.job(id)?.counts.failed === 0) return [];
  return (record?.splits ?? []).flatMap(({ first }) => {
    const task = tasks.task(id, first);
    return task?.state === 'failed' && !mayHaveResults(task) ? storedText(task.reason) : [];
  });
}

/** A conflict must fail a job with `--apply`, even if the log has not taken the rejection of its tasks. */
function unrejectedConflict(job: Job | null, record: OwnJob['record']): Text | undefined {
  const conflict =
    // After a retry, the last settlement says nothing about the new attempts.
    record?.apply === true && job?.counts.failed === 0 && !needsSettling(job, record)
      ? record.settlement?.notices.find(({ kind }) => kind === 'conflict')
      : undefined;
  return conflict && msg('changes.taskConflicts', { names: formatNameList(conflict.names, conflict.count) });
}

function unwrittenResults({ id, record }: Pick<OwnJob, 'id' | 'record'>): Text | undefined {
  const notice = record?.settlement?.notices.find(({ kind }) => kind === 'not-written');
  return notice && describeNotice(id, notice);
}

export function describeDelivery(
  { id, spec, record, machine, waits }: OwnJob,
  deferred: readonly Task[],
  tasks: TaskTableView,
): ResultDeliveryState | null {
  const logged = tasks.job(id);
  const pending = machine.pending || Number(logged !== null && record !== null && needsSettling(logged, record));
  const delivered = record?.delivered.size ?? 0;
  const error =
    (machine.reasonFor('no-space') ?? machine.reasonFor('unwritable'))?.reason ??
    (machine.results.count('lost') > 0
      ? msg('results.lostWithMachine')
      : (unrejectedConflict(logged, record) ?? unwrittenResults({ id, record }) ?? waits));
  if (spec.createdFiles === true && delivered + pending + deferred.length === 0 && error === '') return null;
  return {
    delivered,
    pending,
    folder: record?.folder ?? '',
    error,
    remarks: [
      ...firstRemarks([...joinFailures(tasks, { id, record }), ...(record?.notices.shown ?? [])]),
      ...describeChanges(id, record?.settlement),
    ],
    ...(deferred.length === 0 ? {} : { deferred: summarizeDeferred(deferred) }),
  };
}

/** Why the job or its results wait for their folder; null if they do not. */
export function describeFolderWait(
  { machine, record }: OwnJob,
  { arranged, counts, endedAt }: Job,
): DeliveryProblem | null {
  const absence = machine.reasonFor('no-folder');
  if (absence !== undefined) return absence;
  const path = (): string => readableName(record?.folder ?? '');
  if (machine.reasonFor('no-space') !== undefined)
    return { reason: msg('results.diskFull', { path: path() }), hint: msg('files.freeSpace') };
  if (endedAt !== null) return machine.reasonFor('unwritable') ?? null;
  if (!machine.ownsHold || arranged?.held !== true || counts.waiting === 0) return null;
  return { reason: msg('results.backlog', { path: path() }), hint: machine.reasonFor('unwritable')?.reason ?? '' };
}

const firstRemarks = (remarks: Text[]): Text[] =>
  remarks.length < remarksMax
    ? remarks
    : [...remarks.slice(0, remarksMax), msg('results.moreRemarks', { max: remarksMax })];
