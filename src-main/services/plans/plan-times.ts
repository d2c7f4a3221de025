/** When a plan is due, and how often its submission is tried. */
import type { Plan, ScheduleTime } from '../../../shared/contract/plans.ts';
import type { CheckedSubmission } from '../../../shared/contract/submission.ts';
import { unwrapResult } from '../../../shared/domain/failure.ts';
import { wallTime } from '../../../shared/domain/ids.ts';
import type { MissedRunPolicy } from '../../../shared/domain/plan.ts';
import type { Text, Unrendered } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { StoredPlan } from '../../formats/job-records.ts';
import type { DueTimes } from './cron-times.ts';
import { parseSchedule } from './parse-schedule.ts';

export interface NewPlan {
  readonly submission: CheckedSubmission;
  readonly workflow?: StoredPlan['workflow'];
  readonly when: ScheduleTime;
  readonly missed: MissedRunPolicy;
  readonly overlap: boolean;
}

/** A run that starts later than this is assumed to have been due while the machine was off or asleep. */
export const lateMs = 60_000;
export const missedReason = msg('schedule.missedWhileOff');

/** Retries for about an hour, in which disk space may be freed or a drive attached. */
export const submitBackoff = { firstMs: 5_000, longestMs: 600_000, triesMax: 13 };

/** A watched folder is listed anew instead of retrying, since one of the files may be gone. */
export const triesOf = ({ when }: Unrendered<Plan>): number => (when.type === 'watch' ? 1 : submitBackoff.triesMax);

const never: DueTimes = { after: () => null };

/** Parsing is slow, and each check of the plans needs the times of all. A plan is replaced when it changes. */
const parsedTimes = new WeakMap<StoredPlan, DueTimes>();

export const timesOf = (plan: StoredPlan): DueTimes =>
  parsedTimes.getOrInsertComputed(plan, ({ shown, since, dayRules }) =>
    shown.when.type === 'after' || shown.when.type === 'watch'
      ? never
      : unwrapResult(parseSchedule(shown.when, since, dayRules ?? 'original')),
  );

/** Enough days with a run to reach a February that has no 29th. */
const daysCompared = 40;
const dayMs = 24 * 3_600_000;

/** Says so if a stored schedule runs on other days than it would if it were entered now. */
export function keptDaysWarnings(plan: StoredPlan): Text[] {
  if (plan.dayRules !== undefined || plan.shown.when.type !== 'every') return [];
  const kept = timesOf(plan);
  const current = timesOf({ ...plan, dayRules: 'current' });
  let time = plan.since;
  for (let day = 0; day < daysCompared; day++) {
    const next = kept.after(time);
    if (next !== current.after(time)) return [msg('schedule.keepsDays', { id: plan.shown.id })];
    if (next === null) break;
    time = wallTime(next + dayMs);
  }
  return [];
}
