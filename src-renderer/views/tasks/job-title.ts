import type { Job, Task } from '../../../shared/contract/tasks.ts';
import { t } from '../../../shared/language/i18n.ts';
import { formatAge } from '../../format/time.ts';

/** Such as “Shrink photos · Holiday”. A job that is not from a recipe has its name. */
export function jobTitle({ name, source }: Pick<Job, 'name' | 'source'>): string {
  if (source?.recipe === undefined) return name;
  const { recipe, folder, firstFile, fileCount } = source;
  const files =
    fileCount === 1 ? firstFile : folder || t('jobs.fileAndMore', { name: firstFile, count: fileCount - 1 });
  return `${recipe} · ${files}`;
}

/** What ImageMagick, FFmpeg, Tesseract and qpdf say about a damaged input, or one of the wrong kind. */
const unreadable =
  /no images defined|no decode delegate|improper image header|not a jpeg|insufficient image data|corrupt|invalid data found|error opening input|moov atom|cannot be read|can't find startxref/i;

export const describeFileFailure = (name: string, lastError: string): string =>
  unreadable.test(lastError) ? t('jobs.fileUnreadable', { name }) : t('jobs.fileFailed', { name });

/** The node's status line counts tasks, which say nothing to someone whose film was cut into pieces. */
export function jobStatus(job: Job, now: number, tasks: readonly Task[] = []): string {
  const { source, state, counts, taskCount, reason, endsAt, unconfirmed, delivery } = job;
  if (source === undefined || source.fileCount === taskCount || unconfirmed) return reason;
  if (state === 'succeeded' && delivery?.error === '')
    return delivery.pending > 0 ? t('jobs.joiningPieces') : t('jobs.filesDone', { count: source.fileCount });
  if (counts.active === 0) return reason;
  const percents = tasks.reduce((sum, { progress }) => sum + (progress?.percent ?? 0), 100 * counts.succeeded);
  const done = t('jobs.percentDone', { percent: Math.floor(percents / taskCount) });
  return `${done}, ${endsAt === undefined ? t('jobs.estimating') : t('jobs.aboutLeft', { time: formatAge(Math.max(1_000, endsAt - now)) })}`;
}
