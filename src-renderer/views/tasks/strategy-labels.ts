import { t } from '../../../shared/language/i18n.ts';

/** The ways to choose a machine, by the value of `policy` or `assign`. */
export const strategyLabels = (): Readonly<Record<string, string>> => ({
  fastest: t('newJob.strategyFastest'),
  'least-loaded': t('newJob.strategyLeastLoaded'),
  'round-robin': t('newJob.strategyRoundRobin'),
  spread: t('newJob.strategySpread'),
  pack: t('newJob.strategyPack'),
  decentralized: t('newJob.strategyDecentralized'),
  balanced: t('newJob.strategyBalanced'),
});
