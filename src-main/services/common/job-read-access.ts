import { failureError } from '../../../shared/domain/failure.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import { msg } from '../../../shared/language/msg.ts';
import { mayReadJob, type Job } from '../../core/tasks/job.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import { nodeRef } from './name-resolution.ts';

/** Throws `not-authorised` if the job is private and this machine neither submitted nor runs it. */
export function requireReadable(
  job: Job,
  { membership, self }: { readonly self: NodeId; readonly membership: MembershipSet },
): void {
  if (mayReadJob(job, self)) return;
  const { name } = nodeRef(membership, job.submitter);
  const message = msg('node.privateJob', { id: job.id, name });
  throw failureError('not-authorised', message, msg('node.readOnSubmitter', { name }));
}
