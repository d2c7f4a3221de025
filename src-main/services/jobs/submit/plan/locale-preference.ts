import type { CheckedSubmission } from '../../../../../shared/contract/submission.ts';
import { localeIn, neededLocales } from '../../../../../shared/domain/locale.ts';
import type { JobSpec } from '../../../../../shared/domain/task.ts';
import { localesLevel } from '../../../../core/levels/feature-levels.ts';
import type { OutlookDependencies } from '../../views/executable-probe.ts';

/** Makes a job prefer the machines that have its locale. */
export function localePreference(
  { replica }: OutlookDependencies,
  { surroundings, env }: CheckedSubmission,
): Pick<JobSpec, 'locales'> {
  const locales = neededLocales(localeIn({ ...surroundings?.locale, ...env }));
  return locales.length > 0 && replica.state().levels.level >= localesLevel ? { locales } : {};
}
