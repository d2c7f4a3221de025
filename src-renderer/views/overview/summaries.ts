import type { Job } from '../../../shared/contract/job-views.ts';
import type { Lock } from '../../../shared/contract/locks.ts';
import type { Overview } from '../../../shared/contract/swarm.ts';
import { t } from '../../../shared/language/i18n.ts';
import { formatNameSummary } from '../../format/names.ts';

const failureFreshMs = 15 * 60_000;

/** Whether tasks have failed in a job that still runs or has only just ended. */
export const hasFreshFailure = (jobs: readonly Pick<Job, 'counts' | 'endedAt'>[], now: number): boolean =>
  jobs.some(({ counts, endedAt }) => counts.failed > 0 && (endedAt === null || now - endedAt < failureFreshMs));

/** The machines that hold a lock. This one is “you”, unless it only runs a task that holds it. */
export function holderNames(holders: readonly Pick<Lock['holders'][number], 'node' | 'job'>[], self: string): string {
  const names = holders.map(({ node, job }) => (node.id === self && job === undefined ? t('overview.you') : node.name));
  return formatNameSummary([...new Set(names)]);
}

/** Splits an entry into its line and what only its explanation adds. An election gives its reasons after a colon. */
export function splitEntry({ kind, text }: Pick<Overview['activity'][number], 'kind' | 'text'>): [string, string] {
  const colon = kind === 'coordinator' ? text.indexOf(': ') : -1;
  return colon < 0 ? [text, ''] : [text.slice(0, colon), text.slice(colon)];
}
