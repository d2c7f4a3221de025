import { failureError, type FailureError } from '../../../../shared/domain/failure.ts';
import { msg } from '../../../../shared/language/msg.ts';
import type { Job } from '../../../core/tasks/job.ts';
import { automaticHold, type AbsenceDependencies } from './unreachable-reason.ts';

/** The error for releasing a job that its submitter would hold again at once; null if it would not. */
export function releaseRefusal(peer: AbsenceDependencies, job: Job): FailureError | null {
  if (job.counts.waiting === 0) return null;
  const isSubmitterAway = job.submitter !== peer.self && !peer.jobs.view.isSubmitterPresent(job);
  if (isSubmitterAway) return null;
  const cause = peer.delivery.reasonOf(job.id) ?? peer.absentInputs.reasonOf(job) ?? automaticHold(peer, job);
  if (cause === null) return null;
  const message = msg('results.staysHeld', { id: job.id, reason: cause.reason });
  return failureError('precondition-failed', message, cause.hint);
}
