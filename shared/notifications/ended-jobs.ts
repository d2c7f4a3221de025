import type { SkeinClient } from '../contract/client.ts';
import type { JobSummary } from '../contract/summary.ts';
import type { SystemNotification } from '../domain/notification.ts';
import { t, translated } from '../language/i18n.ts';
import { storedText } from '../language/message.ts';
import { describeFileFailure, failureCause, isExplainedBy, jobTitle } from '../contract/job-title.ts';

type Client = Pick<SkeinClient, 'tasks'>;

const separateFailuresMax = 3;

export const hasFailed = ({ outcome }: JobSummary): boolean => outcome === 'failed' || outcome === 'timed-out';

/** Each of the first failures gets a notification of its own. The other jobs that ended together share one. */
export async function describeEndedJobs(jobs: readonly JobSummary[], client: Client): Promise<SystemNotification[]> {
  const failed = jobs.filter(hasFailed).slice(0, separateFailuresMax);
  const others = jobs.filter((job) => !failed.includes(job));
  const separate = await Promise.all((others.length > 1 ? failed : jobs).map((job) => describeJob(job, client)));
  if (others.length <= 1) return separate;
  const title = t('jobs.manyEnded', { count: others.length });
  return [...separate, { kind: 'jobs', title, body: others.map(jobTitle).join(', '), route: '#/tasks' }];
}

async function describeJob(job: JobSummary, client: Client): Promise<SystemNotification> {
  const { id, outcome, failed, taskCount, folder } = job;
  const name = jobTitle(job);
  const reason = (): string => translated(storedText(job.reason));
  const about = { kind: 'jobs', route: `#/tasks/${id}` } as const;
  if (hasFailed(job)) {
    const body = (await firstFailure(job, client).catch(() => null)) ?? reason();
    return { ...about, title: t('jobs.jobFailed', { name, failed, taskCount }), body };
  }
  const title = outcome === 'succeeded' ? t('jobs.jobSucceeded', { name }) : t('jobs.jobCancelled', { name });
  return { ...about, title, body: folder === null ? reason() : t('jobs.resultsLocation', { folder }) };
}

/** Names the first item that failed, with its last line of error output, or else with how it ended. */
async function firstFailure({ id, source, taskCount }: JobSummary, { tasks }: Client): Promise<string | null> {
  const selector = String(id);
  const [task] = (await tasks.show({ selector, failedFirst: true, limit: 1 })).view.tasks;
  if (task === undefined) return null;
  const errors = task.state === 'failed' ? (await tasks.lastErrors({ selector, tasks: [task.index] })).errors : [];
  const { text = '', isUnreadable } = errors[0] ?? {};
  const cause = failureCause(task, text);
  if (task.label === null || (taskCount === 1 && source === undefined)) return cause;
  return `${describeFileFailure(task.label, isExplainedBy(task, text) && isUnreadable)}\n${cause}`;
}
