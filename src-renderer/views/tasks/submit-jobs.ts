import type { SkeinClient } from '../../../shared/contract/client.ts';
import { fileDefaults } from '../../../shared/domain/job-fields.ts';
import { areFollowing, type Later } from '../../../shared/domain/plan.ts';
import { formatBytes, formatCount } from '../../format/bytes.ts';
import { formatMoment } from '../../format/time.ts';
import type { App } from '../../state/app.svelte.ts';
import { t, translated } from '../../../shared/language/words.ts';

/** One job, or several steps, and when; as `jobFiles.read` answers. */
export interface WantedJobs {
  readonly name: string;
  readonly steps: Parameters<SkeinClient['plans']['follow']>[0]['steps'];
  readonly later?: Later | null | undefined;
}

/** Has this machine run them now, at their time, or one after the other; says so, and shows where they are. */
export async function submitJobs(
  { client, notices, router }: Pick<App, 'client' | 'notices' | 'router'>,
  { name, later, ...wanted }: WantedJobs,
): Promise<void> {
  const steps = wanted.steps.map((step) => ({ ...step, submission: { ...step.submission, ...fileDefaults } }));
  const [first] = steps;
  if (first === undefined) return;
  const { submission } = first;
  if (later) {
    const when = { ...later.when, timeZone: Intl.DateTimeFormat().resolvedOptions().timeZone };
    const { plan, warnings } = await client.plans.add({ ...later, submission, when });
    const next = plan.nextAt === null ? t`It is planned.` : t`It runs next on ${formatMoment(plan.nextAt)}.`;
    notices.good(next, warnings.map(translated).join(' '));
    router.go('tasks');
  } else if (areFollowing(steps)) {
    const { going, warnings } = await client.plans.follow({ name, steps });
    notices.good(
      going ? t`These steps are going already.` : t`The steps are on their way.`,
      warnings.map(translated).join(' '),
    );
    router.go('tasks');
  } else {
    const { job, taskCount, inputBytes, warnings = [] } = await client.tasks.submit(submission);
    notices.good(
      t`Job ${job} is on its way: ${formatCount(taskCount, 'task')}.`,
      [...(inputBytes > 0 ? [t`${formatBytes(inputBytes)} of input.`] : []), ...warnings.map(translated)].join(' '),
    );
    router.go('tasks', String(job));
  }
}
