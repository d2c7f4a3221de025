/**
 * Schedules, watches, workflow steps and the requests of jobs store a submission, in which an absent field means its default.
 * A version mark says which defaults those are. This is the only place that knows those of earlier releases.
 */
import type { Submission } from '../../shared/contract/submission.ts';
import type { StoredPlan } from './job-records.ts';

/** Releases up to 0.8 wrote no mark. */
export const submissionVersion = 1;

type Defaulted = Pick<Submission, 'apply' | 'namedFiles' | 'createdFiles' | 'project'>;

/** Spells out what an unmarked submission meant. */
function upgrade<Stored extends Defaulted>(submission: Stored): Stored {
  const { apply = false, namedFiles = false, createdFiles = false, project } = submission;
  const leftOutSecrets = typeof project === 'object' ? project.isFiltered === true : project === true;
  return {
    ...submission,
    apply,
    namedFiles,
    awaitsWriters: namedFiles,
    createdFiles: createdFiles || apply || Boolean(project),
    unasked: { sendsSecrets: !leftOutSecrets },
  };
}

export const upgradeRequest = (request: Record<string, unknown>): Record<string, unknown> =>
  request['version'] === undefined ? upgrade(request) : request;

export function upgradePlan(plan: StoredPlan): StoredPlan {
  if (plan.version !== undefined) return plan;
  const { submission, workflow, batch } = plan;
  const steps = workflow?.steps.map((step) => ({ ...step, submission: upgrade(step.submission) })) ?? [];
  return {
    ...plan,
    version: submissionVersion,
    submission: upgrade(submission),
    ...(workflow && { workflow: { ...workflow, steps } }),
    ...(batch && { batch: { ...batch, submission: upgrade(batch.submission) } }),
  };
}
