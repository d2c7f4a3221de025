import { transferText, type TaskTransferProgress } from '../../files/transfer/transfer-progress.ts';
import { assertNever } from '../../../../shared/assert.ts';
import type { NodeId } from '../../../../shared/domain/ids.ts';
import type { AttemptOutcome } from '../../../../shared/domain/task.ts';
import type { Job, Task } from '../../../core/tasks/job.ts';
import { metStopCondition } from '../../../core/tasks/stop-condition.ts';
import type { ProgressReport } from '../output/task-progress.ts';

const exitCodeMeanings: Readonly<Record<number, string>> = {
  126: 'the program may not be executed',
  127: 'the shell found no such program',
  130: 'interrupted',
  137: 'killed, probably out of memory',
  139: 'crashed with a memory fault',
  143: 'asked to terminate',
};

/** Describes how an attempt ended. */
export function formatAttemptOutcome(outcome: AttemptOutcome | null): string {
  if (outcome === null) return '';
  switch (outcome.type) {
    case 'exited': {
      const meaning = exitCodeMeanings[outcome.exitCode];
      return outcome.exitCode === 0
        ? 'exit code 0'
        : `exit code ${outcome.exitCode}${meaning === undefined ? '' : `: ${meaning}`}`;
    }
    case 'signalled':
      return `ended by ${outcome.signal}`;
    case 'timed-out':
      return 'ran longer than its time limit';
    case 'cancelled':
      return 'cancelled';
    case 'rejected':
      return `refused: ${outcome.reason}`;
    case 'lost':
      return 'its machine was lost';
    case 'returned':
    case 'broken':
      return outcome.reason;
    default:
      return assertNever(outcome);
  }
}

/** Describes a task's state in one sentence; empty if the state needs no explanation. */
export function formatTaskStatus(
  task: Task,
  name: (node: NodeId) => string,
  transfer: TaskTransferProgress | null,
  progress: ProgressReport | null,
): string {
  const latest = task.attempts.at(-1);
  if (progress !== null && latest !== undefined && task.state === 'running') {
    const far = `running on ${name(latest.node)}, ${progress.percent} %`;
    return progress.text === '' ? far : `${far}: ${progress.text}`;
  }
  if (transfer !== null && latest !== undefined && (task.state === 'fetching' || task.state === 'uploading'))
    return `${task.state} on ${name(latest.node)}: ${transferText(transfer)}`;
  switch (task.state) {
    case 'assigned':
    case 'fetching':
    case 'running':
    case 'uploading':
      return latest === undefined ? task.reason : `${task.state} on ${name(latest.node)}: ${latest.reason}`;
    case 'succeeded':
      return latest === undefined ? '' : `succeeded on ${name(latest.node)}`;
    default:
      return (
        task.reason ||
        (task.state === 'waiting' ? 'waiting for a machine' : formatAttemptOutcome(latest?.outcome ?? null))
      );
  }
}

/**
 * Describes a whole job in one sentence. `waiting` is why its waiting tasks wait, and `left` is the time left; both may
 * be empty.
 */
export function formatJobStatus(
  job: Job,
  waiting: string,
  transfer: TaskTransferProgress | null,
  left: string,
): string {
  const { counts, taskCount } = job;
  const done = counts.succeeded + counts.failed + counts.cancelled + counts['timed-out'];
  if (job.endedAt !== null) {
    if (counts.succeeded === taskCount) return taskCount === 1 ? 'succeeded' : `all ${taskCount} tasks succeeded`;
    const parts = [
      [counts.failed, 'failed'],
      [counts['timed-out'], 'timed out'],
      [counts.cancelled, 'cancelled'],
      [counts.succeeded, 'succeeded'],
    ] as const;
    const isStopped = counts.cancelled > 0 && metStopCondition(job.spec, counts, taskCount) !== null;
    const ended = parts
      .filter(([count]) => count > 0)
      .map(([count, word]) => (taskCount === 1 ? word : `${count} ${word}`))
      .join(', ');
    return isStopped ? `stopped after ${job.spec.stopAfter ?? ''}: ${ended}` : ended;
  }
  const live = counts.assigned + counts.fetching + counts.running + counts.uploading;
  if (live === 0 && counts.waiting > 0) return waiting || 'waiting for a machine';
  const moving = transfer === null ? '' : `, files being transferred: ${transferText(transfer)}`;
  const soon = left === '' ? '' : `, ${left}`;
  const progress = taskCount === 1 ? job.state : `${done} of ${taskCount} done, ${live} running${soon}${moving}`;
  return waiting === '' || counts.waiting === 0 ? progress : `${progress}; the others wait: ${waiting}`;
}
