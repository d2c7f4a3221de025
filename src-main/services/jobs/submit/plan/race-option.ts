import { msg } from '../../../../../shared/language/msg.ts';
import { canAt } from '../../../../core/levels/feature-levels.ts';
import { traitsOf } from '../../../../core/tasks/job-kinds.ts';
import type { SubmissionPlan } from './submission-plan.ts';

/** Turns `--race` off, with a remark, where it cannot apply. Refusing would break recipes, which have it by default. */
export function withRaceIfPossible(plan: SubmissionPlan, level: number): SubmissionPlan {
  const { race, ...spec } = plan.spec;
  const option = traitsOf(plan.spec).whyNoRace;
  if (race !== true || (option === null && canAt(level).races)) return plan;
  const remark = option === null ? msg('placement.raceNeedsUpdate') : msg('placement.raceOff', { option });
  return { ...plan, spec, remarks: [...plan.remarks, remark] };
}
