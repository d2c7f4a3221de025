import { join } from 'node:path';
import { isDeleted, type Job } from '../../core/tasks/job.ts';
import { unwrapResult, failureError } from '../../../shared/domain/failure.ts';
import type { JobId, NodeId } from '../../../shared/domain/ids.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { Logger } from '../../ports/logger.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import type { SwarmHome } from '../common/home-paths.ts';
import { nodeRef } from '../common/name-resolution.ts';
import type { ResultDelivery } from '../files/results/result-delivery.ts';
import type { Replica } from '../replica/replica.ts';
import { listOwn, removeTree } from '../../os/own-folders.ts';

interface DeleteDependencies {
  readonly self: NodeId;
  readonly membership: MembershipSet;
  readonly replica: Replica;
  readonly delivery: ResultDelivery;
}

/**
 * Deletes a job from its log. Only the submitter may do that, because only it knows whether the results have arrived.
 * Throws a FailureError.
 */
export async function deleteJob(
  peer: DeleteDependencies,
  { id, submitter, endedAt }: Job,
  force: boolean,
): Promise<void> {
  const { name } = nodeRef(peer.membership, submitter);
  if (submitter !== peer.self) throw failureError('not-authorised', msg('status.removeOnSubmitter', { id, name }));
  if (!force && endedAt !== null && peer.delivery.undelivered(id) > 0)
    throw failureError('precondition-failed', msg('status.resultsUndelivered', { id }), msg('status.removeWithForce'));
  unwrapResult(await peer.replica.propose({ type: 'job-deleted', job: id, submitter }, { isWithdrawable: true }));
}

interface CleanUpOptions extends Pick<DeleteDependencies, 'replica' | 'delivery'> {
  readonly home: SwarmHome;
  readonly logger: Logger;
}

async function removeOutput(home: SwarmHome, jobs: ReadonlySet<JobId>): Promise<void> {
  // The names in both folders start with the job's number.
  for (const folder of [home.attempts, home.tails])
    for (const name of await listOwn(folder))
      if (jobs.has(Number.parseInt(name, 10) as JobId)) await removeTree(join(folder, name));
}

/** Deletes this machine's copy of the output of deleted jobs, whenever it learns of one. Returns a function that stops it. */
export function cleanUpDeletedJobs({ replica, delivery, home, logger }: CleanUpOptions): () => void {
  let cleanedUp = new Set<JobId>();
  const cleanUp = async (): Promise<void> => {
    const deleted = replica
      .state()
      .tasks.jobs()
      .filter(isDeleted)
      .map(({ id }) => id);
    const newlyDeleted = new Set(deleted.filter((id) => !cleanedUp.has(id)));
    cleanedUp = new Set(deleted);
    if (newlyDeleted.size === 0) return;
    try {
      await Promise.all([...newlyDeleted].map((id) => delivery.discard(id))).finally(() =>
        removeOutput(home, newlyDeleted),
      );
    } catch (error) {
      // The next clean-up tries them again.
      for (const id of newlyDeleted) cleanedUp.delete(id);
      throw error;
    }
  };
  return replica.onJobEvent((event) => {
    if (event.type === 'state-replaced' || (event.type === 'applied' && event.request?.command.type === 'job-deleted'))
      cleanUp().catch((error: unknown) =>
        logger.warn('could not delete the output of a removed job', { reason: String(error) }),
      );
  });
}
