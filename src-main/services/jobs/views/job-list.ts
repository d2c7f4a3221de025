/**
 * Builds the rows of every list of jobs. A bug that concerns one job must not hide the others, nor keep the user from cancelling or
 * deleting that job. So whatever a view of several jobs computes for one of them goes through `isolated`.
 */
import * as z from 'zod/mini';
import { jobSchema, type Job as JobView } from '../../../../shared/contract/job-views.ts';
import { kindOfState } from '../../../../shared/contract/task-status.ts';
import { returnsFiles } from '../../../../shared/domain/created-files.ts';
import type { JobSpec } from '../../../../shared/domain/task.ts';
import { english, type Unrendered } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import type { Job } from '../../../core/tasks/job.ts';
import type { Logger } from '../../../ports/logger.ts';
import { listedJobs } from '../../common/name-resolution.ts';
import { countUnfinished } from './job-status.ts';
import { jobView, loggedFields, type JobViewDependencies } from './jobs-view.ts';
import { SharedJobFacts } from './shared-job-facts.ts';

export interface JobListDependencies extends JobViewDependencies {
  readonly logger: Logger;
}

/** The jobs whose error is in the node's log. Lists are rebuilt several times a second, and a job keeps its `spec` object. */
const reported = new WeakSet<JobSpec>();

/** Returns what `compute` returns for a job, or undefined if it throws. */
export function isolated<Value>({ logger }: JobListDependencies, job: Job, compute: () => Value): Value | undefined {
  try {
    return compute();
  } catch (error) {
    if (!reported.has(job.spec))
      logger.error('could not build the view of a job', { job: job.id, error: (error as Error).stack });
    reported.add(job.spec);
    return undefined;
  }
}

export function jobsView(peer: JobListDependencies): { jobs: Unrendered<JobView>[] } {
  const shared = new SharedJobFacts(peer);
  return { jobs: listedJobs(peer.replica.state()).map((job) => jobRow(peer, job, shared)) };
}

let compiledJobSchema: typeof jobSchema | undefined;

/** A job's view for a list. It is validated here, because the API would refuse the whole list for one invalid row. */
export function jobRow(peer: JobListDependencies, job: Job, shared = new SharedJobFacts(peer)): Unrendered<JobView> {
  const validView = (): Unrendered<JobView> => {
    const view = jobView(peer, job, shared);
    compiledJobSchema ??= z.compile(jobSchema);
    compiledJobSchema.parse(english(view));
    return view;
  };
  return isolated(peer, job, validView) ?? rowFromLog(peer, job);
}

/** Only what the job log says. Nothing is known about the job's results, so they do not count as delivered. */
function rowFromLog(peer: JobListDependencies, job: Job): Unrendered<JobView> {
  const reason = msg('status.unavailable');
  const hasResults = job.submitter === peer.self && returnsFiles(job.spec);
  const kind = hasResults && job.state === 'succeeded' ? 'undelivered' : kindOfState(job.state);
  return {
    ...loggedFields(peer, job),
    state: job.state,
    status: { kind, text: reason, counts: countUnfinished([job], []), runningOn: [], activeOn: [] },
    reason,
    hint: msg('input.reportLog'),
    delivery: hasResults ? { delivered: 0, pending: 0, folder: '', error: reason, remarks: [] } : null,
  };
}
