import { t } from '../../../shared/language/i18n.ts';
import type { TimelineRow } from './timeline-rows.ts';

/** What a machine has done for a job. */
export function describeRow({ counts, lanes }: TimelineRow): string {
  const copying = lanes.filter((lane) => ['fetching', 'uploading'].includes(lane.at(-1)?.state ?? '')).length;
  const parts = [
    counts.busy > copying ? t('jobs.busyCount', { count: counts.busy - copying }) : '',
    copying > 0 ? t('jobs.copyingCount', { count: copying }) : '',
    counts.good > 0 ? t('jobs.doneCount', { count: counts.good }) : '',
    counts.bad > 0 ? t('jobs.testsFailedCount', { failed: counts.bad }) : '',
    counts.repeated > 0 ? t('jobs.repeatedCount', { count: counts.repeated }) : '',
    counts.moved > 0 ? t('jobs.movedCount', { moved: counts.moved }) : '',
  ];
  return (
    parts.filter((part) => part !== '').join(', ') || (counts.stopped > 0 ? t('jobs.cancelled') : t('jobs.nothingRan'))
  );
}
