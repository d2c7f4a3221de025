/** Replaces a swarm that has lost its last admin with a new one. */
import { FailureError, failureError } from '../../../shared/domain/failure.ts';
import { formatNameList } from '../../../shared/domain/format-name-list.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import { listedJobs } from '../common/name-resolution.ts';
import { type PeerHolder, requirePeer } from '../common/peer-holder.ts';
import type { ResultDelivery } from '../files/results/result-delivery.ts';
import { savedJobKey } from '../job-files/saved-jobs.ts';
import { type MembershipControl, refuseIfLastAdmin } from './swarm-service.ts';
import type { SkeinServices } from '../../api/service-interfaces.ts';
import type { Replica } from '../replica/replica.ts';
import type { Clock } from '../../ports/clock.ts';
import { handOverForGood, type HandoverParts } from '../jobs/handover.ts';

interface StartOverDependencies {
  readonly self: NodeId;
  readonly membership: MembershipSet;
  readonly replica: Replica;
  readonly delivery: ResultDelivery;
}

interface StartOverOptions {
  readonly holder: PeerHolder<StartOverDependencies & HandoverParts>;
  readonly membershipControl: MembershipControl;
  readonly clock: Clock;
}

export function createStartOver(
  { holder, membershipControl, clock }: StartOverOptions,
  { kv, plans, jobFiles }: Pick<SkeinServices, 'kv' | 'plans' | 'jobFiles'>,
): SkeinServices['swarm']['startOver'] {
  return async ({ name, force = false }, call) => {
    const peer = requirePeer(holder);
    refuseIfLastAdmin(peer);
    const unfinished = unfinishedJobs(peer);
    const steps = (await plans.list(call)).view.plans.filter(
      ({ when, state }) => when.type === 'after' && state !== 'over',
    );
    if (!force && unfinished.length + steps.length > 0) {
      const jobs = formatNameList([...unfinished.map(String), ...steps.map((step) => step.name)]);
      throw failureError('precondition-failed', msg('swarm.workWouldBeLost', { jobs }), msg('swarm.waitOrStartOver'));
    }
    const saved = (await jobFiles.saved(call)).jobs.filter(({ by }) => by !== null);
    if (peer.membership.members().length > 1) await handOverForGood(peer, clock, call.signal, force);
    await membershipControl.refound(name);
    // The old swarm is gone, so this must finish even if the caller does not wait.
    const unattended = { signal: new AbortController().signal };
    for (const job of saved)
      // Saving withholds secrets from the new members. A text that is no valid job is copied as it is.
      await jobFiles.save({ name: job.name, text: job.text, replace: true }, unattended).catch((error: unknown) => {
        if (!(error instanceof FailureError) || error.failure.code !== 'bad-input') throw error;
        return kv.put({ key: savedJobKey(job.name), value: job.text, withSession: false }, unattended);
      });
    const schedules = (await plans.list(unattended)).view.plans.length;
    return { id: requirePeer(holder).membership.swarm, name, schedules, savedJobs: saved.length };
  };
}

/** This machine's jobs that are running, or whose results have not all arrived. */
export const unfinishedJobs = ({ self, replica, delivery }: StartOverDependencies): readonly number[] =>
  listedJobs(replica.state())
    .filter(({ id, submitter, endedAt }) => submitter === self && (endedAt === null || delivery.undelivered(id) > 0))
    .map(({ id }) => id);
