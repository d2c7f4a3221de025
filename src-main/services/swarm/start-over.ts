/** Replaces a swarm that has lost its last admin with a new one. */
import { existsSync } from 'node:fs';
import { mkdir, rename } from 'node:fs/promises';
import { fail, FailureError } from '../../../shared/domain/failure.ts';
import { formatNameList } from '../../../shared/domain/format-name-list.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { StoredPlan } from '../../formats/job-records.ts';
import type { Logger } from '../../ports/logger.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import { listedJobs } from '../common/name-resolution.ts';
import { type PeerHolder, requirePeer } from '../common/peer-holder.ts';
import type { ResultDelivery } from '../files/results/result-delivery.ts';
import { listSavedJobs, savedJobKey } from '../job-files/saved-jobs.ts';
import { PlanStore } from '../plans/plan-store.ts';
import { type MembershipControl, refuseIfLastAdmin } from './swarm-service.ts';
import type { SkeinServices } from '../../api/service-interfaces.ts';
import type { Replica } from '../replica/replica.ts';
import { jobUploadsOf } from './swarm-home.ts';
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
  readonly logger: Logger;
  readonly clock: Clock;
}

export function createStartOver(
  { holder, membershipControl, logger, clock }: StartOverOptions,
  { kv, plans }: Pick<SkeinServices, 'kv' | 'plans'>,
): SkeinServices['swarm']['startOver'] {
  return async ({ name, force = false }, call) => {
    const peer = requirePeer(holder);
    refuseIfLastAdmin(peer);
    const unfinished = listedJobs(peer.replica.state())
      .filter(
        ({ id, submitter, endedAt }) =>
          submitter === peer.self && (endedAt === null || peer.delivery.undelivered(id) > 0),
      )
      .map(({ id }): number => id);
    const steps = (await plans.list(call)).view.plans.filter(
      ({ when, state }) => when.type === 'after' && state !== 'over',
    );
    if (!force && unfinished.length + steps.length > 0) {
      const jobs = formatNameList([...unfinished.map(String), ...steps.map((step) => step.name)]);
      throw new FailureError(
        fail('precondition-failed', msg('swarm.workWouldBeLost', { jobs }), msg('swarm.waitOrStartOver')).failure,
      );
    }
    const saved = (await listSavedJobs(peer)).filter(({ by }) => by !== null);
    if (peer.membership.members().length > 1) await handOverForGood(peer, clock, call.signal, force);
    let schedules = 0;
    await membershipControl.refound(name, async (from, to) => {
      const [before, after] = [await PlanStore.open(from.plans, logger), await PlanStore.open(to.plans, logger)];
      for (const plan of before.list())
        if (plan.shown.when.type !== 'after' && plan.shown.state !== 'over')
          await after.add(withoutJobs(plan, unfinished));
      schedules = after.list().length;
      if (existsSync(jobUploadsOf(from))) {
        await mkdir(to.sending, { recursive: true, mode: 0o700 });
        await rename(jobUploadsOf(from), jobUploadsOf(to));
      }
    });
    // The old swarm is gone, so this must finish even if the caller does not wait.
    const unattended = { signal: new AbortController().signal };
    for (const job of saved)
      await kv.put({ key: savedJobKey(job.name), value: job.text, withSession: false }, unattended);
    return { id: requirePeer(holder).membership.swarm, name, schedules, savedJobs: saved.length };
  };
}

/** The new swarm numbers its jobs from 1 again. Watched files that have no result yet count as new. */
function withoutJobs({ shown, submission, since, seen }: StoredPlan, unfinished: readonly number[]): StoredPlan {
  const failed = new Set(shown.watch?.failed.map(({ file }) => file));
  const done = Object.entries(seen ?? {}).filter(
    ([file, { job = 0 }]) => !failed.has(file) && !unfinished.includes(job),
  );
  return {
    shown: { ...shown, runs: [], watch: shown.watch && { ...shown.watch, failed: [] } },
    submission,
    since,
    manifest: null,
    seen: seen && Object.fromEntries(done.map(([file, { stamp }]) => [file, { stamp }])),
  };
}
