import { fail, FailureError } from '../../../shared/domain/failure.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import { mayRead, type Job } from '../../core/tasks/job.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import { nodeRef } from './names.ts';

/** Throws `not-authorised` where this machine has no part in a private job. */
export function requireReadable(
  job: Job,
  { membership, self }: { readonly self: NodeId; readonly membership: MembershipSet },
): void {
  if (mayRead(job, self)) return;
  const { name } = nodeRef(membership, job.submitter);
  const message = `Job ${job.id} is private to ${name} and the machines that run it.`;
  throw new FailureError(fail('not-authorised', message, `Read it on ${name}.`).failure);
}
