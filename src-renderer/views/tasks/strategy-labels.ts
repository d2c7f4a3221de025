import type { Job } from '../../../shared/contract/job-views.ts';
import type { PlacementPolicy } from '../../../shared/domain/task.ts';
import { t } from '../../../shared/language/i18n.ts';

export const assignerChoices = () =>
  [
    { value: 'coordinator', word: t('newJob.assignCoordinator'), about: t('newJob.assignCoordinatorAbout') },
    { value: 'decentralized', word: t('newJob.assignDecentralized'), about: t('newJob.assignDecentralizedAbout') },
    { value: 'balanced', word: t('newJob.assignBalanced'), about: t('newJob.assignBalancedAbout') },
  ] as const;

export const policyLabels = (): Readonly<Record<PlacementPolicy, string>> => ({
  fastest: t('newJob.strategyFastest'),
  'least-loaded': t('newJob.strategyLeastLoaded'),
  'round-robin': t('newJob.strategyRoundRobin'),
  spread: t('newJob.strategySpread'),
  pack: t('newJob.strategyPack'),
});

/** Who assigns a job's tasks, and by which policy. */
export const describeStrategy = ({ assign, policy, submitter: { name } }: Job): string =>
  assign === 'decentralized'
    ? t('jobs.assignedByEach')
    : assign === 'balanced'
      ? t('jobs.assignedBySubmitter', { name, policy: policyLabels()[policy] })
      : t('jobs.assignedByCoordinator', { policy: policyLabels()[policy] });
