import type { JobDetail } from '../../../../shared/contract/job-views.ts';
import { finalTaskStates, type TaskState } from '../../../../shared/domain/task.ts';
import { exitCodes } from '../exit-codes.ts';

/** Whether the selected job or task has reached a final state. */
export function isOver(detail: JobDetail, oneTask: boolean): boolean {
  return finalTaskStates.has(selectedState(detail, oneTask));
}

/** Whether result files are still being downloaded to this machine. */
export function isDelivering(detail: JobDetail): boolean {
  const { delivery } = detail.job;
  return delivery !== null && delivery.pending > 0 && delivery.error === '';
}

/** The state of the task selected, or of the whole job: one failed task fails a job. */
export function selectedState(detail: JobDetail, oneTask: boolean): TaskState {
  const { job, tasks } = detail;
  if (oneTask) return tasks[0]?.state ?? 'unknown';
  if (
    finalTaskStates.has(job.state) &&
    job.counts.failed > 0 &&
    job.state === 'succeeded' &&
    job.stopAfter === undefined
  )
    return 'failed';
  return job.state;
}

/** Whether the first task shown ended because its machine had lost it, so that it may have run. */
export const isLost = ({ tasks }: JobDetail): boolean => tasks[0]?.attempts.at(-1)?.state === 'lost';

/** The exit code of `wait` and `--wait`. */
export function outcomeExitCode(detail: JobDetail, oneTask: boolean): number {
  const state = selectedState(detail, oneTask);
  if (state === 'cancelled') return exitCodes.taskCancelled;
  if (state === 'failed' && (oneTask || detail.job.taskCount === 1) && isLost(detail)) return exitCodes.taskLost;
  if (state === 'failed' && detail.job.unanswered !== undefined) return exitCodes.usage;
  if (state !== 'succeeded') return exitCodes.taskFailed;
  return detail.job.delivery !== null && detail.job.delivery.error !== '' ? exitCodes.error : exitCodes.done;
}

/** `81.3` selects one task, `81` and `last` a job. */
export const selectsOneTask = (selector: string): boolean => /^(\d+|last)\.\d+$/.test(selector);

/** Those files arrive only after the job has ended, when the command may have exited. */
export const describePartialResults = (folder: string): string =>
  `Any files that a running task has written will arrive in a folder such as “${folder}”.`;
