import { deferredDays } from '../../../../shared/domain/created-files.ts';
import { fail, FailureError } from '../../../../shared/domain/failure.ts';
import type { JobId } from '../../../../shared/domain/ids.ts';
import { msg } from '../../../../shared/language/msg.ts';
import type { MembershipSet } from '../../../swarm/membership-set.ts';
import { nodeRef } from '../../common/name-resolution.ts';
import type { ResultDelivery } from '../results/result-delivery.ts';
import type { ResultForwarder } from './result-forwarder.ts';

export interface FetchResultsDependencies {
  readonly membership: MembershipSet;
  readonly resultForwarder: ResultForwarder;
  readonly delivery: ResultDelivery;
}

/**
 * Asks the workers that hold a job's deferred results to send them. Resolves with the number of tasks once they have
 * agreed; the files then arrive like any other results. Throws if a worker is unreachable or has dropped the results,
 * after asking all the others.
 */
export async function fetchDeferredResults(
  { delivery, resultForwarder, membership }: FetchResultsDependencies,
  job: JobId,
  signal: AbortSignal,
): Promise<number> {
  const workers = delivery.stateOf(job)?.deferred?.workers ?? [];
  const answers = await Promise.all(
    workers.map(async (worker) => {
      const hasResults = await resultForwarder.request(worker, job, signal).catch(() => null);
      return { worker, hasResults, tasks: hasResults === true ? delivery.expectDeferredFrom(job, worker) : 0 };
    }),
  );
  const missing = answers.find(({ hasResults }) => hasResults !== true);
  if (missing === undefined) return answers.reduce((sum, { tasks }) => sum + tasks, 0);
  const { name } = nodeRef(membership, missing.worker);
  const { failure } =
    missing.hasResults === null && membership.isMember(missing.worker)
      ? fail('peer-unreachable', msg('results.holderUnreachable', { name }), msg('results.turnOnAndRetry', { name }))
      : fail('not-found', msg('results.expired', { name, days: deferredDays }), msg('results.runJobAgain', { job }));
  throw new FailureError(failure);
}
