import type { SkeinClient } from '../../../shared/contract/client.ts';
import type { Job } from '../../../shared/contract/job-views.ts';
import { t } from '../../../shared/language/i18n.ts';
import type { Outcome } from '../parts/bulk-action.ts';

export interface JobAction {
  readonly label: string;
  readonly effect: string;
  readonly tone?: 'danger';
  /** `self` is this machine's id. */
  whyNot(job: Job, self: string): string | null;
  run(tasks: SkeinClient['tasks'], selector: string): Promise<string | Outcome>;
}

const ifEnded = ({ endedAt }: Job): string | null => (endedAt === null ? null : t('jobs.hasEnded'));
const skipped = (text: string): Outcome => ({ kind: 'skipped', text });

/** What can be done with several jobs at once. A job that needs a decision is left to its own page. */
export const jobActions: readonly JobAction[] = [
  {
    label: t('jobs.hold'),
    effect: t('jobs.holdJobsEffect'),
    whyNot: (job) => ifEnded(job) ?? (job.held === true ? t('jobs.isHeld') : null),
    run: (tasks, selector) =>
      tasks
        .arrange({ selector, held: true })
        .then((job) => (job.endedAt === null ? t('jobs.isHeld') : skipped(t('jobs.hasEnded')))),
  },
  {
    label: t('jobs.resumeJob'),
    effect: t('jobs.resumeJobsEffect'),
    whyNot: (job) => ifEnded(job) ?? (job.held === true ? null : t('jobs.isNotHeld')),
    run: (tasks, selector) => tasks.arrange({ selector, held: false }).then(() => t('jobs.wasResumed')),
  },
  {
    label: t('jobs.retry'),
    effect: t('jobs.retryJobsEffect'),
    whyNot: ({ counts }) => (counts.failed + counts.cancelled === 0 ? t('jobs.nothingToRetry') : null),
    async run(tasks, selector) {
      if ((await tasks.previewRetry({ selector })).changedInputs !== undefined)
        return skipped(t('jobs.retryOnItsPage'));
      const { retried } = await tasks.retry({ selector });
      return retried === 0 ? skipped(t('jobs.nothingToRetry')) : t('jobs.tasksRetried', { tasks: retried });
    },
  },
  {
    label: t('jobs.cancelJobs'),
    effect: t('jobs.cancelJobsEffect'),
    tone: 'danger',
    whyNot: ifEnded,
    async run(tasks, selector) {
      const { cancelled, mayStillRunOn = [] } = await tasks.cancel({ selector, reason: '' });
      if (cancelled === 0) return skipped(t('jobs.hasEnded'));
      return [
        t('jobs.cancelledCount', { tasks: cancelled }),
        ...mayStillRunOn.map(({ name }) => t('jobs.mayStillRunOn', { name })),
      ].join(' ');
    },
  },
  {
    label: t('common.remove'),
    effect: `${t('jobs.removeJobsEffect')} ${t('jobs.removeJobsLosesUndo')}`,
    tone: 'danger',
    whyNot({ submitter, endedAt, delivery }, self) {
      if (submitter.id !== self) return t('jobs.removeThere', { name: submitter.name });
      if (endedAt === null) return t('jobs.hasNotEnded');
      return delivery?.pending || delivery?.deferred ? t('jobs.removeOnItsPage') : null;
    },
    run: (tasks, selector) => tasks.remove({ selector }).then(() => t('jobs.wasRemoved')),
  },
];
