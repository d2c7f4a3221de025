import type { Job } from '../../../shared/contract/job-views.ts';
import type { HostedTask } from '../../../shared/contract/peers.ts';
import { t } from '../../../shared/language/i18n.ts';

export const jobsOfOthersOn = (self: string, jobs: readonly Job[]): Job[] =>
  jobs.filter((job) => job.submitter.id !== self && job.status.activeOn.includes(self));

/** One line for each set of rights among these tasks. Those of one job differ if the rules changed between their starts. */
export const describeRights = (tasks: readonly HostedTask[]): string[] =>
  [...Map.groupBy(tasks, ({ sandboxed, network }) => (sandboxed ? network : 'full'))].map(([rights, { length }]) =>
    t('settings.taskRights', { count: length, rights }),
  );
