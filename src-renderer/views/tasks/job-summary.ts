/** How much a job's row and its header say. The node's whole sentence is for jobs that wait or have failed. */
import type { Job } from '../../../shared/contract/job-views.ts';
import type { TaskStatusKind } from '../../../shared/contract/task-status.ts';
import { formatApproximateDuration } from '../../../shared/domain/approximate-duration.ts';
import { t, translated } from '../../../shared/language/i18n.ts';
import { unbrokenPercents } from '../../format/bytes.ts';
import { formatAge } from '../../format/time.ts';
import { besideBadge } from '../../state/task-text.ts';

const selfExplanatory: ReadonlySet<TaskStatusKind> = new Set(['running', 'delivering', 'succeeded', 'cancelled']);

export function needsReason(job: Job): boolean {
  const { kind, counts } = job.status;
  const isHindered = job.hint !== undefined || job.held === true || counts.suspended + counts.unreachable > 0;
  return !selfExplanatory.has(kind) || (job.endedAt === null && isHindered);
}

/** The tasks of a job over files may be pieces, which only the node can count. */
const hasCountableTasks = ({ taskCount, source }: Job): boolean => taskCount > 1 && source === undefined;

/** Whether the header counts by itself. */
export const isAbridged = (job: Job): boolean =>
  job.status.kind === 'running' && !needsReason(job) && hasCountableTasks(job);

/** The text beside a job's badge. */
export function jobHeadline(job: Job, now: number): string {
  // The question itself is at the top of the window.
  if (job.question !== undefined) return t('jobs.needsAnswer');
  const reason = unbrokenPercents(besideBadge(job.status));
  const isOnlyHeld = job.status.kind === 'held' && reason === '' && hasCountableTasks(job);
  if (!isAbridged(job) && !isOnlyHeld) return reason;
  const { succeeded: done, failed } = job.counts;
  const leftMs = (job.endsAt ?? now) - now;
  return [
    t('jobs.doneOfTotal', { done, total: job.taskCount }),
    failed > 0 ? t('jobs.failedSuffix', { failed }) : '',
    leftMs >= 1_000 && !isOnlyHeld
      ? t('jobs.timeLeftSuffix', { duration: translated(formatApproximateDuration(leftMs)) })
      : '',
  ].join('');
}

const ageUnitsMs = [86_400_000, 3_600_000, 60_000];

/** An age in its largest unit only. */
export function formatRoughAge(ageMs: number): string {
  const unitMs = ageUnitsMs.find((each) => each <= ageMs) ?? 1_000;
  return formatAge(ageMs - (ageMs % unitMs));
}
