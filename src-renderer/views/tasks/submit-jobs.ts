import { asList } from '../../../shared/domain/as-list.ts';
import { failureOf, type SkeinClient } from '../../../shared/contract/client.ts';
import { withLatestStep } from '../../../shared/contract/latest-step.ts';
import { namingPlan, submitJob } from '../../../shared/contract/submit-job.ts';
import { isWorkflow, type JobSchedule } from '../../../shared/domain/plan.ts';
import { formatBytes } from '../../format/bytes.ts';
import { formatNameSummary } from '../../format/names.ts';
import { formatMoment } from '../../format/time.ts';
import type { App } from '../../state/app.svelte.ts';
import { t, translated } from '../../../shared/language/i18n.ts';
import type { Submission } from '../../../shared/contract/submission.ts';
import { rememberPage } from '../../state/remember-page.ts';
import type { SubmitDraft } from '../../state/submit-draft.svelte.ts';

const defaults = { awaitsWriters: true, mayReadInPlace: true, canAsk: true };

/** One job or several steps, with an optional schedule, as `jobFiles.read` returns them. */
export interface JobsToSubmit {
  readonly name: string;
  readonly steps: Parameters<SkeinClient['plans']['follow']>[0]['steps'];
  readonly later?: JobSchedule | null | undefined;
}

/** Submits a job, a schedule or a workflow, shows a confirmation, and navigates to it unless the user has moved on. */
export async function submitJobs(
  { client, notices, router }: Pick<App, 'client' | 'notices' | 'router'>,
  { name, later, ...wanted }: JobsToSubmit,
  filters: Readonly<Record<string, string>> = {},
): Promise<void> {
  const isOnSamePage = rememberPage(router);
  const steps = await Promise.all(
    wanted.steps.map(async (step) => ({
      ...step,
      submission: await withLatestStep(client.plans, { ...step.submission, ...defaults }),
    })),
  );
  const [first] = steps;
  if (first === undefined) return;
  const { submission } = first;
  if (later) {
    await addPlan({ client, notices }, submission, later, first.name === '' ? undefined : { name, steps });
    if (isOnSamePage()) router.go('tasks');
    return;
  }
  const submitted = isWorkflow(steps) ? null : await submitJob(client.tasks, submission).catch(nullIfTooEarly);
  if (submitted === null) {
    const { going, warnings } = await client.plans.follow({ name, steps }).catch(namingPlan(name || first.name));
    notices.good(
      going ? t('newJob.stepsAlreadyRunning') : t('newJob.stepsSubmitted'),
      warnings.map(translated).join(' '),
    );
    if (isOnSamePage()) router.go('tasks');
  } else {
    const { job, taskCount, inputBytes, warnings } = submitted;
    notices.good(
      t('newJob.submitted', { job, tasks: taskCount }),
      [
        ...(inputBytes > 0 ? [t('newJob.submittedInputSize', { size: formatBytes(inputBytes) })] : []),
        ...warnings,
      ].join(' '),
    );
    if (isOnSamePage()) router.go('tasks', String(job), filters);
  }
}

/** A job whose files an earlier job may still change becomes a step. */
function nullIfTooEarly(error: unknown): null {
  if (failureOf(error).code !== 'results-pending') throw error;
  return null;
}

/** Leaves the machines that lack its shell out of a line for all machines. For other jobs, the node skips them itself. */
export async function withoutShellLess(
  { client, notices }: Pick<App, 'client' | 'notices'>,
  { shell }: Pick<SubmitDraft, 'shell'>,
  submission: Submission,
): Promise<Submission> {
  if (shell === 'none' || submission.each?.type !== 'machines') return submission;
  const { machines } = await client.tasks.preview(submission);
  const lacking = machines.flatMap(({ node, missing }) => (missing?.includes(shell) === true ? node : []));
  if (lacking.length === 0) return submission;
  notices.good(t('newJob.lacksShell', { shell, names: formatNameSummary(lacking.map(({ name }) => name)) }));
  return { ...submission, notOn: [...asList(submission.notOn), ...lacking.map(({ id }) => id)] };
}

/** Adds a schedule or a watched folder, and shows a confirmation. */
export async function addPlan(
  { client, notices }: Pick<App, 'client' | 'notices'>,
  submission: Submission,
  later: JobSchedule,
  workflow?: Pick<JobsToSubmit, 'name' | 'steps'>,
): Promise<void> {
  const when = { ...later.when, timeZone: Intl.DateTimeFormat().resolvedOptions().timeZone };
  const adding = workflow
    ? client.plans.addWorkflow({ ...later, ...workflow, when })
    : client.plans.add({ ...later, submission: { ...submission, ...defaults }, when });
  const { plan, warnings } = await adding.catch(namingPlan(submission.name || submission.argv.join(' ')));
  const next =
    plan.nextAt === null ? t('newJob.itIsPlanned') : t('newJob.nextRunAt', { time: formatMoment(plan.nextAt) });
  notices.good(when.type === 'watch' ? t('newJob.watching', { folder: plan.folder }) : next, warnings.join(' '));
}
