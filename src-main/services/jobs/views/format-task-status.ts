import { formatPackageNames } from '../../../../shared/domain/environment.ts';
import { joined, phrase, storedText, type Text } from '../../../../shared/language/message.ts';
import { describeDoubt } from '../../../core/tasks/describe-blame.ts';
import { pendingEnvironment } from '../../../core/tasks/job-requirements.ts';
import { transferText, type TaskTransferProgress } from '../../files/transfer/transfer-progress.ts';
import { assertNever } from '../../../../shared/assert.ts';
import type { NodeId } from '../../../../shared/domain/ids.ts';
import type { AttemptOutcome } from '../../../../shared/domain/task.ts';
import { msg } from '../../../../shared/language/msg.ts';
import type { Job, Task } from '../../../core/tasks/job.ts';
import { metStopCondition } from '../../../core/tasks/stop-condition.ts';
import type { ProgressReport } from '../output/task-progress.ts';
import { currentWording } from '../../../../shared/language/stored-text.ts';

const exitCodeMeanings: Readonly<Record<number, Text>> = {
  126: msg('status.exitNotExecutable'),
  127: msg('status.exitNotFound'),
  130: msg('term.interrupted'),
  137: msg('status.exitKilled'),
  139: msg('status.exitSegfault'),
  143: msg('status.exitTerminated'),
};

/** Describes how an attempt ended. */
export function formatAttemptOutcome(outcome: AttemptOutcome | null): Text {
  if (outcome === null) return '';
  switch (outcome.type) {
    case 'exited': {
      const meaning = exitCodeMeanings[outcome.exitCode];
      return outcome.exitCode === 0
        ? msg('status.exitZero')
        : msg('status.exitCode', {
            exitCode: outcome.exitCode,
            detail: meaning === undefined ? '' : phrase`: ${meaning}`,
          });
    }
    case 'signalled':
      return msg('status.signalled', { signal: outcome.signal });
    case 'timed-out':
      return msg('status.overTimeLimit');
    case 'cancelled':
      return msg('term.cancelled');
    case 'rejected':
      return msg('log.refused', { message: storedText(outcome.reason) });
    case 'lost':
      return msg('status.machineLost');
    case 'returned':
    case 'broken':
      return storedText(outcome.reason);
    default:
      return assertNever(outcome);
  }
}

export const stateName = ({ state }: Pick<Task | Task['attempts'][number], 'state'>): Text =>
  msg(state === 'timed-out' ? 'term.timedOut' : `term.${state}`);

/** Describes a task's state in one sentence; empty if the state needs no explanation. */
export function formatTaskStatus(
  job: Pick<Job, 'spec' | 'tallies'>,
  task: Task,
  name: (node: NodeId) => string,
  transfer: TaskTransferProgress | null,
  progress: ProgressReport | null,
): Text {
  const latest = task.attempts.at(-1);
  if (progress !== null && latest !== undefined && task.state === 'running') {
    const far = msg('status.runningWithProgress', { machine: name(latest.node), percent: progress.percent });
    return progress.text === '' ? far : phrase`${far}: ${progress.text}`;
  }
  if (transfer !== null && latest !== undefined && (task.state === 'fetching' || task.state === 'uploading'))
    return msg('status.stateOnMachine', {
      state: task.state,
      machine: name(latest.node),
      detail: transferText(transfer),
    });
  const environment = task.state === 'fetching' && latest && pendingEnvironment(job, latest.node);
  if (environment)
    return msg('packages.installing', { names: formatPackageNames(environment.packages), machine: name(latest.node) });
  switch (task.state) {
    case 'assigned':
    case 'fetching':
    case 'running':
    case 'uploading':
      return latest === undefined
        ? currentWording(task.reason)
        : msg('status.stateOnMachine', {
            state: task.state,
            machine: name(latest.node),
            detail: storedText(latest.reason),
          });
    case 'succeeded':
      return latest === undefined ? '' : msg('status.succeededOn', { machine: name(latest.node) });
    default:
      return (
        (describeDoubt(task, name) ?? currentWording(task.reason)) ||
        (task.state === 'waiting' ? msg('status.waitingForMachine') : formatAttemptOutcome(latest?.outcome ?? null))
      );
  }
}

/**
 * Describes a whole job in one sentence. `waiting` is why its waiting tasks wait, and `left` is the time left; both may
 * be empty.
 */
export function formatJobStatus(
  job: Job,
  waiting: Text,
  transfer: TaskTransferProgress | null,
  left: Text,
  unconfirmed = 0,
): Text {
  const { counts, taskCount } = job;
  const done = counts.succeeded + counts.failed + counts.cancelled + counts['timed-out'];
  if (job.endedAt !== null) {
    if (counts.succeeded === taskCount)
      return taskCount === 1 ? msg('term.succeeded') : msg('status.allSucceeded', { taskCount });
    const parts = [
      [counts.failed, msg('term.failed')],
      [counts['timed-out'], msg('status.timedOut')],
      [counts.cancelled, msg('term.cancelled')],
      [counts.succeeded, msg('term.succeeded')],
    ] as const;
    const isStopped = counts.cancelled > 0 && metStopCondition(job.spec, counts, taskCount) !== null;
    const ended = joined(
      parts.filter(([count]) => count > 0).map(([count, word]) => (taskCount === 1 ? word : phrase`${count} ${word}`)),
      ', ',
    );
    return isStopped
      ? msg('status.stoppedAfter', { condition: storedText(job.spec.stopAfter ?? ''), counts: ended })
      : ended;
  }
  const live = counts.assigned + counts.fetching + counts.running + counts.uploading - unconfirmed;
  if (live === 0 && counts.waiting > 0) return waiting || msg('status.waitingForMachine');
  const moving = transfer === null ? '' : phrase`, ${msg('status.transferring', { transfer: transferText(transfer) })}`;
  const soon = left === '' ? '' : phrase`, ${left}`;
  const progress =
    taskCount === 1
      ? stateName(job)
      : msg('status.jobProgress', { done, taskCount, live, timeLeft: soon, transfer: moving });
  return waiting === '' || counts.waiting === 0 ? progress : msg('status.othersWait', { progress, waiting });
}
